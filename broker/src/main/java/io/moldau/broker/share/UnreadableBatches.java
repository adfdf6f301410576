package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.common.ApiException;
import io.moldau.log.BatchReader;
import io.moldau.log.scrub.Damage;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.DecompressionLimitException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves a plain share group past records that no consumer can read, since a share consumer cannot seek. Any thread.
public final class UnreadableBatches {

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableBatches.class);

    /// Before the portions of a batch that keeps failing begin to shrink.
    private static final int DELIVERIES_UNTIL_VERIFIED = 2;

    private final SharePartition share;

    /// The base offset of the batch that was last found readable.
    private volatile long verifiedBatch = -1;

    UnreadableBatches(SharePartition share) {
        this.share = share;
    }

    /// Whether the first batch that was read has to pass [#verifyOrPassOver] before it is delivered: its header is
    /// implausible, or it keeps coming back. An unreadable batch would otherwise be tried one offset at a time, for
    /// as many offsets as it claims.
    public boolean mustVerify(long readFrom, FetchedRecords read) {
        return read.batches().first() != verifiedBatch
                && (read.firstIsImplausible() || share.deliveryCount(readFrom) >= DELIVERIES_UNTIL_VERIFIED);
    }

    /// Reads the records of the first batch. If they are invalid, the group is done with them. Not on an event loop.
    ///
    /// @return whether the batch can be delivered
    /// @throws ApiException if there is no memory for it now
    public boolean verifyOrPassOver(long readFrom, FetchedRecords read) throws IOException {
        FetchedBatches.Batch first = read.batches().batches().getFirst();
        try {
            read.verifyFirst(
                    new BatchReader(share.partition().log().recordMemory().decompression()));
        } catch (DecompressionLimitException e) {
            // A consumer may have more memory than this node.
            LOG.debug(
                    "A batch is delivered unverified key={} offset={} reason={}",
                    share.key(),
                    first.first(),
                    e.getMessage());
        } catch (MalformedMessageException e) {
            LOG.warn(
                    "A share group skips an unreadable batch key={} offsets={}-{} reason={}",
                    share.key(),
                    first.first(),
                    first.last(),
                    e.getMessage());
            share.passOver(readFrom, first.last());
            return false;
        }
        verifiedBatch = first.first();
        return true;
    }

    /// Skips a corrupt range without an intact batch. Not on an event loop.
    ///
    /// @return whether there was one at that offset
    public boolean passOverLost(long readFrom) throws IOException {
        Partition partition = share.partition();
        Damage range = LostRecords.at(partition, readFrom);
        if (range == null) {
            return false;
        }
        long last = Math.min(range.toOffset(), partition.highWatermark()) - 1;
        LOG.error(
                "A share group skips corrupt records key={} offsets={}-{} reason={}",
                share.key(),
                readFrom,
                last,
                range.what());
        share.passOver(readFrom, last);
        return true;
    }
}
