package io.moldau.broker.replica;

import io.moldau.log.AbortedTransaction;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampAndOffset;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.wire.protocol.BufferRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The part of the logs that lies in the object store, as partitions see it. Thread-safe. A fault of the store is an
/// [ApiException] with KAFKA_STORAGE_ERROR.
public interface RemoteLog {
    /// A larger [ReadMode#SCATTERED] read downloads an aligned range, which still serves a reader that returns for a
    /// slightly different one.
    int MAX_EXACT_BYTES = 128 << 10;

    /// Batches from the one that holds an offset on, and the aborted transactions among them. The caller releases them.
    record Batches(BufferRecords records, List<AbortedTransaction> aborted) {}

    /// Never waits.
    ///
    /// @return null while they are downloaded; the partition's watchers hear of the end of that. No bytes if
    ///     the tier ends with a gap that holds the offset
    @Nullable
    Batches read(Partition partition, TierPointer tier, long offset, int maxBytes, boolean atLeastOne, ReadMode mode);

    /// The first uploaded record from `fromOffset` on whose time is at or after `timestamp`. Waits for the store.
    @Nullable
    TimestampAndOffset find(Partition partition, TierPointer tier, long timestamp, long fromOffset);

    /// The greatest timestamp of the uploaded records, -1 if there is none. Waits for the store.
    long maxTimestamp(Partition partition, TierPointer tier);

    /// The threads that may wait for the store.
    Executor threads();

    /// Commits a log start offset, with retries while the replica leads in that epoch. Never waits.
    void deleteBefore(Partition partition, int leaderEpoch, long offset);

    /// Has the controller reset the pointer of a tier that is switched off. Needs no store, and never waits. A
    /// failure arrives after a pause, so that it can be retried at once.
    CompletableFuture<?> resetPointer(Partition partition, int leaderEpoch);

    /// Completes once the store is known to have the log's uploaded records, and fails if the log cannot be read. It
    /// retries and raises a hazard until then, or until it is cancelled.
    ///
    /// @param image if it is still being published
    CompletableFuture<Void> checkMovedLog(PartitionLog log, @Nullable MetadataImage image);

    /// What the store knows of the tier's end.
    ///
    /// @param batchesEnd the offset after the last batch. Up to 62373bb4 a tier could end in a gap after that
    /// @param producers the producer snapshot; empty if the leader had none
    record End(
            long batchesEnd, ByteBuffer producers, @Nullable Lost lost) {}

    /// From the first to the last piece with local records that is missing or corrupt; the end is exclusive.
    record Lost(long start, long end) {}

    /// Downloads it, and checks the store for the records that the local log would give up.
    CompletableFuture<End> end(Partition partition, TierPointer tier);
}
