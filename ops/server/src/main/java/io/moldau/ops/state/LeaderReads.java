package io.moldau.ops.state;

import io.moldau.broker.NodeView;
import io.moldau.broker.peer.FetchResult;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.BatchReader;
import io.moldau.metadata.image.TopicImage;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatches;
import io.moldau.wire.record.RecordScan;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Asks the leaders of partitions, as a consumer would: where they begin and end, when a record was written, and for
/// records. Thread-safe.
public final class LeaderReads {

    private static final int HEAP_PARTS_PER_COPY = 16;
    private static final int LEAST_COPY_BYTES = 2 << 20;

    /// For a download from tiered storage; below the client's timeout.
    private static final int DOWNLOAD_WAIT_MS = 500;

    private static final int DOWNLOAD_WAITS = 6;

    private final NodeView node;
    private final PartitionClient client;

    public LeaderReads(NodeView node, BrokerCalls calls) {
        this.node = node;
        this.client = calls.partitions();
    }

    /// The high watermarks of those partitions that have a leader and it answers.
    public Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions) {
        return offsets(partitions, PartitionClient.LATEST);
    }

    /// Where they begin; the same.
    public Map<TopicPartition, Long> starts(Collection<TopicPartition> partitions) {
        return offsets(partitions, PartitionClient.EARLIEST);
    }

    /// The offset of the first record at or behind a time, -1 if there is none; null if nobody says.
    public @Nullable Long offsetAt(TopicPartition partition, long timestampMs) {
        return offsets(List.of(partition), Math.max(0, timestampMs)).get(partition);
    }

    private Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, long timestamp) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        client.listOffsets(partitions, timestamp)
                .completeOnTimeout(Map.of(), BrokerCalls.WAIT_MS, TimeUnit.MILLISECONDS)
                .join()
                .forEach((partition, listed) -> {
                    if (listed.error() == Errors.NONE) {
                        offsets.put(partition, listed.offset());
                    }
                });
        return offsets;
    }

    /// The id that the topic has now; zero if there is no such topic.
    Uuid topicId(String name) {
        TopicImage topic = node.image().get().topics().topic(name);
        return topic == null ? Uuid.ZERO : topic.id();
    }

    /// The first record at or behind an offset.
    ///
    /// @param timestamp -1 if it is not known
    /// @param transactional whether it is a record or the marker of a transaction
    record First(long timestamp, boolean transactional) {}

    /// Null if the leader does not respond, or has none.
    @Nullable
    First first(TopicPartition partition, long offset, BooleanSupplier mayWait) {
        Optional<First> first = fetch(partition, offset, 1, mayWait, bytes -> {
            var batches = new RecordBatches(bytes);
            return batches.tryNext() == RecordBatches.Step.BATCH
                    ? Optional.of(new First(firstTimestamp(bytes, offset), Backlog.isTransactional(batches.batch())))
                    : Optional.empty();
        });
        return first == null ? null : first.orElse(null);
    }

    /// Lends batches from the one that holds the offset on, without a copy; false if the leader does not respond.
    boolean lend(
            TopicPartition partition, long offset, int maxBytes, BooleanSupplier mayWait, Consumer<ByteBuffer> use) {
        return fetch(partition, offset, maxBytes, mayWait, batches -> {
                    use.accept(batches);
                    return true;
                })
                != null;
    }

    /// Batches from the one that holds the offset on, at least one if there is one below the high watermark; null if
    /// nobody answers, or the offset is none of the partition's.
    ///
    /// @throws ApiException as [#requireCopyable]
    public @Nullable ByteBuffer batches(TopicPartition partition, long offset, int maxBytes) {
        return fetch(partition, offset, maxBytes, () -> true, batches -> {
            requireCopyable(partition, offset, batches.remaining());
            return ByteBuffer.allocate(batches.remaining()).put(batches).flip();
        });
    }

    /// @throws ApiException `MESSAGE_TOO_LARGE` if a copy of that many bytes would take too much of the heap
    public static void requireCopyable(TopicPartition partition, long offset, int bytes) {
        long most = Math.max(LEAST_COPY_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PARTS_PER_COPY);
        if (bytes > most) {
            throw new ApiException(
                    Errors.MESSAGE_TOO_LARGE,
                    "the batch at offset " + offset + " of " + partition + " has " + bytes
                            + " bytes, and this node shows batches of up to " + most
                            + ". Read it with a consumer, or start after it");
        }
    }

    /// @param use is lent the batches in the response's buffer
    /// @param mayWait asked before each wait for tiered storage
    private <T> @Nullable T fetch(
            TopicPartition partition, long offset, int maxBytes, BooleanSupplier mayWait, Function<ByteBuffer, T> use) {
        for (int waits = 0; waits == 0 || (waits <= DOWNLOAD_WAITS && mayWait.getAsBoolean()); waits++) {
            var fetch = client.fetch(partition, offset, maxBytes, waits == 0 ? 0 : DOWNLOAD_WAIT_MS);
            try (FetchResult fetched = FetchResult.await(fetch, BrokerCalls.WAIT_MS)) {
                if (!fetched.isPending(offset)) {
                    return fetched.error().isFailure() ? null : use.apply(fetched.batches());
                }
            }
        }
        return null;
    }

    private long firstTimestamp(ByteBuffer bytes, long offset) {
        var batches = new RecordBatches(bytes);
        try (var reader = new BatchReader(
                Objects.requireNonNull(node.broker()).logs().recordMemory().decompression())) {
            while (batches.next()) {
                RecordScan records =
                        reader.open(batches.batch(), batches.batch().payload());
                while (records.next()) {
                    if (records.offset() >= offset) {
                        return records.timestamp();
                    }
                }
            }
            return -1;
        } catch (MalformedMessageException | ApiException e) {
            // What a leader sends is checked by those who live by it.
            return -1;
        }
    }
}
