package io.moldau.broker.coordinator.runtime;

import io.moldau.common.TopicPartition;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt to read a partition's log into an empty shard. Owned by the thread that loads it.
final class ShardReplay {
    private static final Logger LOG = LoggerFactory.getLogger(ShardReplay.class);

    private static final int MOST_LOGGED_SKIPS = 100;

    /// A shard with fewer bytes of records always loads.
    static final int HEAP_CHECK_BYTES = 16 << 10;

    /// To continue would end the node, and then each broker that takes over its shards.
    static final class HeapFullException extends RuntimeException {
        private static final long serialVersionUID = 1;

        HeapFullException() {
            super("the heap is nearly full");
        }
    }

    private final CoordinatorShard shard;
    private final TopicPartition partition;
    private final int leaderEpoch;
    private final CoordinatorRuntime.Services services;

    private long replayed;
    private long skipped;
    private long loadOffset;
    private long uncheckedBytes;

    ShardReplay(
            CoordinatorShard shard, TopicPartition partition, int leaderEpoch, CoordinatorRuntime.Services services) {
        this.shard = shard;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.services = services;
    }

    long records() {
        return replayed;
    }

    /// Where it is, or where it failed.
    long offset() {
        return loadOffset;
    }

    /// @return the offset up to which the shard knows the log
    long run(BooleanSupplier wanted) {
        shard.timeline().writeAt(Timeline.COMMITTED);
        var range = services.log().range(partition, leaderEpoch);
        if (range == null) {
            throw new IllegalStateException("this node does not lead " + partition + " in epoch " + leaderEpoch);
        }
        long next = range.logStartOffset();
        while (wanted.getAsBoolean()) {
            // Markers of transactions may still be added meanwhile, so the end is looked up again.
            if (next >= range.logEndOffset()) {
                range = services.log().range(partition, leaderEpoch);
                if (range == null || next >= range.logEndOffset()) {
                    return next;
                }
            }
            loadOffset = next;
            var chunk = services.log().read(partition, leaderEpoch, next, services.loadBufferBytes());
            if (!chunk.hasRemaining()) {
                return next;
            }
            long after = replay(chunk, next);
            if (after == next) {
                throw new IllegalStateException("no whole batch can be read at offset " + next);
            }
            next = after;
        }
        return next;
    }

    private long replay(ByteBuffer chunk, long from) {
        long next = from;
        var batches = new RecordBatches(chunk);
        // What was read may end inside a batch, which the next read then begins with.
        while (batches.tryNext() == RecordBatches.Step.BATCH) {
            var batch = batches.batch();
            next = batch.lastOffset() + 1;
            loadOffset = batch.baseOffset();
            shard.onLoading(batch.partitionLeaderEpoch());
            for (var record : batch.records(DecompressionLimits.DEFAULT)) {
                if (record.offset() < from) {
                    continue;
                }
                loadOffset = record.offset();
                if (batch.isControl()) {
                    if (ControlRecord.parse(record) instanceof ControlRecord.EndTransaction end) {
                        shard.replayEndTransaction(batch.producerId(), batch.producerEpoch(), end.committed());
                    }
                    continue;
                }
                checkHeap(record.key(), record.value());
                var decoded = decode(record.key(), record.value());
                if (decoded != null) {
                    shard.replay(
                            batch.isTransactional() ? batch.producerId() : RecordBatch.NO_PRODUCER_ID,
                            batch.producerEpoch(),
                            decoded,
                            record.timestamp());
                }
                replayed++;
            }
            shard.onCommitted(Timeline.COMMITTED, batch.baseOffset());
        }
        return next;
    }

    private void checkHeap(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        uncheckedBytes += (key == null ? 0 : key.remaining()) + (value == null ? 0 : value.remaining());
        if (uncheckedBytes >= HEAP_CHECK_BYTES) {
            uncheckedBytes = 0;
            if (services.heapIsFull().getAsBoolean()) {
                throw new HeapFullException();
            }
        }
    }

    /// Null if its type is unknown, or an operator has given it up.
    private @Nullable CoordinatorRecord decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        try {
            if (key == null) {
                throw new MalformedMessageException("the record at offset " + loadOffset + " has no key");
            }
            return services.decoder().decode(key, value);
        } catch (MalformedMessageException e) {
            if (!services.skipsUndecodable().contains(partition.toString())) {
                throw e;
            }
            if (skipped++ < MOST_LOGGED_SKIPS) {
                LOG.warn(
                        "Skipping a record that cannot be decoded partition={} offset={} reason=\"{}\"",
                        partition,
                        loadOffset,
                        e.getMessage());
            }
            return null;
        }
    }
}
