package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rolls the first copy of a compacted log so that the cleaner takes it at once. As one active segment it would wait
/// for days, hold back the other replicas' tombstones, and be ruled out for their repairs. Owned by the mailbox.
final class CompactedCopy {

    private static final Logger LOG = LoggerFactory.getLogger(CompactedCopy.class);

    private final PartitionLog log;
    private boolean reachedLag;
    private boolean rolledAtLag;

    CompactedCopy(PartitionLog log) {
        this.log = log;
    }

    /// Keeps batches within `min.compaction.lag.ms` out of the segment of the older ones.
    ///
    /// @return those to append now; the next fetch returns the others again
    ByteBuffer beforeAppend(ByteBuffer bytes, long nowMs) {
        long lagMs = log.config().minCompactionLagMs();
        if (rolledAtLag || lagMs == 0 || !applies()) {
            return bytes;
        }
        if (!reachedLag) {
            int oldEnd = endOfOld(bytes, nowMs - lagMs);
            if (oldEnd < 0) {
                return bytes;
            }
            // Remembered, as a steady producer always has more batches that have just become old.
            reachedLag = true;
            if (oldEnd > bytes.position()) {
                return bytes.duplicate().limit(oldEnd);
            }
        }
        rolledAtLag = true;
        roll();
        return bytes;
    }

    /// The position of the first batch after that time, -1 if there is none.
    private static int endOfOld(ByteBuffer bytes, long timeMs) {
        var batches = new RecordBatches(bytes.duplicate());
        int end = bytes.position();
        while (batches.tryNext() == RecordBatches.Step.BATCH) {
            if (batches.batch().maxTimestamp() > timeMs) {
                return end;
            }
            end = batches.nextPosition();
        }
        return -1;
    }

    void caughtUp() {
        reachedLag = false;
        rolledAtLag = false;
        if (applies()) {
            roll();
        }
    }

    private boolean applies() {
        return log.config().compact() && log.expiredBelow() > 0;
    }

    private void roll() {
        try {
            log.roll();
        } catch (ApiException e) {
            LOG.info("A copied log was not rolled partition={} reason={}", log.topicPartition(), e.getMessage());
        }
    }
}
