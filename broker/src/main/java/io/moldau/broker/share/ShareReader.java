package io.moldau.broker.share;

import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRead;
import io.moldau.broker.replica.ReadMode;
import io.moldau.common.Errors;
import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogSlice;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.RecordBytes;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads intact batches for share groups and work queues.
///
/// A group never gets the offsets of a gap again, nor a batch that its consumer rejects for the checksum. So batches
/// from a file are checked as they are loaded. In doubt the log verifies them: it ends the read before corrupt ones,
/// and has them repaired. The tail cache and the tier have verified theirs.
///
/// @param mayBlock false on an event loop
public record ShareReader(
        Partition partition, FileReads files, FetchIsolation isolation, boolean onlyAsLeader, boolean mayBlock) {

    /// The most of a partition that is in memory for one read. A larger batch stays in its file.
    public static final int READ_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ShareReader.class);

    /// The outcome of a read.
    public sealed interface Result {}

    /// @param records at least one batch, which the caller releases
    public record Loaded(FetchedRecords records, int bytes) implements Result {}

    /// The partition rejected the read.
    public record Failed(Errors error) implements Result {}

    /// Why a read that did not fail has no records.
    public enum NoRecords implements Result {
        /// They are not committed yet, are being downloaded, or exceed the size limit.
        NOT_NOW,
        DELETED,
        WOULD_BLOCK
    }

    /// @throws MalformedMessageException if the batches cannot be parsed although the log has verified them
    public Result read(long offset, int maxBytes, boolean atLeastOne) throws IOException {
        if (offset < partition.log().cleanedUpTo()) {
            // Gaps are likely, so a first attempt would be wasted.
            return readVerified(offset, maxBytes, atLeastOne);
        }
        PartitionRead located = locate(offset, maxBytes, atLeastOne, ReadMode.PLAIN);
        if (!(located instanceof PartitionRead.Data data
                && data.records() instanceof LogSlice slice
                && slice.sizeInBytes() > 0)) {
            return load(located);
        }
        try {
            if ((mayBlock || slice.sizeInBytes() <= READ_BYTES)
                    && loadIfIntact(slice, data.aborted()) instanceof Loaded intact) {
                return intact;
            }
        } catch (IOException | MalformedMessageException e) {
            LOG.debug("A read is repeated with verification partition={}", partition.topicPartition(), e);
        } finally {
            slice.release();
        }
        return readVerified(offset, maxBytes, atLeastOne);
    }

    /// As [#read], for records whose neighbours are not wanted next. Only if it may block.
    Result readScattered(long offset, int maxBytes) throws IOException {
        return partition.tier().isRemote(offset)
                ? load(locate(offset, maxBytes, true, ReadMode.SCATTERED))
                : read(offset, maxBytes, true);
    }

    private Result readVerified(long offset, int maxBytes, boolean atLeastOne) throws IOException {
        return mayBlock ? load(locate(offset, maxBytes, atLeastOne, ReadMode.VERIFIED)) : NoRecords.WOULD_BLOCK;
    }

    private PartitionRead locate(long offset, int maxBytes, boolean atLeastOne, ReadMode mode) {
        return partition.read(offset, maxBytes, atLeastOne, isolation, -1, -1, onlyAsLeader, mode);
    }

    private @Nullable Loaded loadIfIntact(LogSlice slice, @Nullable List<AbortedTransaction> aborted)
            throws IOException {
        Loaded loaded = load(slice.retain(), aborted);
        boolean intact = false;
        try {
            // The read itself has compared the first batch with its predecessor.
            FetchedRecords records = loaded.records();
            intact = records.batches().areContiguous()
                    && partition
                            .log()
                            .continuesAt(
                                    slice,
                                    records.batchBytes(),
                                    records.batches().last() + 1)
                    && records.hasValidChecksums();
            return intact ? loaded : null;
        } finally {
            if (!intact) {
                loaded.records().release();
            }
        }
    }

    private Result load(PartitionRead located) throws IOException {
        return switch (located) {
            case PartitionRead.Data data when data.records().sizeInBytes() > 0 -> load(data.records(), data.aborted());
            case PartitionRead.Failed failed -> new Failed(failed.error());
            case PartitionRead.OutOfRange _ -> NoRecords.DELETED;
            default -> NoRecords.NOT_NOW;
        };
    }

    /// Takes over the reference.
    private Loaded load(RecordBytes located, @Nullable List<AbortedTransaction> abortedOrNull) throws IOException {
        List<AbortedTransaction> aborted = abortedOrNull == null ? List.of() : abortedOrNull;
        RecordBytes bytes = located.sizeInBytes() > READ_BYTES ? located : files.inMemory(located);
        try {
            FetchedRecords records = bytes instanceof LogSlice large
                    ? FetchedRecords.ofLargeBatch(large, aborted)
                    : FetchedRecords.of(bytes, aborted);
            if (records.isEmpty()) {
                throw new IOException("the first batch of a read of " + partition.topicPartition() + " is incomplete");
            }
            return new Loaded(records, bytes.sizeInBytes());
        } catch (IOException | RuntimeException e) {
            FileReads.release(bytes);
            throw e;
        }
    }
}
