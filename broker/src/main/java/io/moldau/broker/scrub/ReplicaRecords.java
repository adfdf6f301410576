package io.moldau.broker.scrub;

import io.moldau.broker.peer.FetchResult;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.peer.PartitionClient.CompactionState;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.log.PartitionLog;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The copies that other brokers have: asks the leader, then the other replicas in sync, as a consumer would (KIP-392
/// lets followers answer). So only committed records are got, and only what the other side has checked itself.
///
/// Waits for the network; belongs to one thread that may.
public final class ReplicaRecords implements SoundRecords {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecords.class);
    private static final int MOST_BYTES = 1 << 20;
    private static final int THROTTLED_ATTEMPTS = 100;

    /// A follower's high watermark trails the leader's by one fetch.
    private static final int WAIT_MS = 1_000;

    private final int localId;
    private final PartitionClient client;
    private final Supplier<MetadataImage> image;
    private final long timeoutMs;

    /// A large batch is lent from the response's buffer, since the heap may be smaller than it is.
    private @Nullable FetchResult lent;

    /// @param timeoutMs how long one broker may take to answer
    public ReplicaRecords(int localId, PartitionClient client, Supplier<MetadataImage> image, long timeoutMs) {
        this.localId = localId;
        this.client = client;
        this.image = image;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public @Nullable ByteBuffer fetch(SegmentedLog log, long offset, long upTo) {
        release();
        MetadataImage now = image.get();
        TopicImage topic = now.topics().topic(log.topicPartition().topic());
        PartitionRegistration partition =
                topic == null ? null : topic.partition(log.topicPartition().partition());
        if (topic == null || partition == null || !topic.id().equals(log.topicId())) {
            return null;
        }
        var brokers = new LinkedHashSet<Integer>();
        brokers.add(partition.leader());
        brokers.addAll(partition.isr());
        PartitionLog compacted =
                log instanceof PartitionLog local && local.config().compact() ? local : null;
        var unusable = new EnumMap<SourceCheck, Integer>(SourceCheck.class);
        for (int broker : brokers) {
            BrokerRegistration registration = now.cluster().broker(broker);
            if (broker == localId || registration == null || registration.fenced()) {
                continue;
            }
            // First, as the broker may compact between the two requests.
            SourceCheck check = compacted == null
                    ? SourceCheck.USABLE
                    : check(compacted, broker, partition.leaderEpoch(), offset, upTo);
            ByteBuffer batches = fetch(log, broker, offset, upTo);
            if (batches == null) {
                LOG.info(
                        "A replica cannot supply records to repair a corrupt segment partition={} broker={} offset={}",
                        log.topicPartition(),
                        broker,
                        offset);
            } else if (check == SourceCheck.USABLE) {
                return batches;
            } else {
                release();
                unusable.putIfAbsent(check, broker);
            }
        }
        if (compacted != null && !unusable.isEmpty()) {
            // Not null, with which readers would be advised to skip records that exist.
            var first = unusable.entrySet().iterator().next();
            throw new ApiException(Errors.KAFKA_STORAGE_ERROR, postpone(compacted, first.getKey(), first.getValue()));
        }
        return null;
    }

    private SourceCheck check(PartitionLog log, int broker, int leaderEpoch, long offset, long upTo) {
        var own = CompactionState.of(log);
        long needed = offset < own.expiredBelow() ? own.expiredBelow() : 0;
        CompactionState source = client.requestCompaction(broker, log.topicPartition(), leaderEpoch, needed)
                .completeOnTimeout(CompactionState.failed(Errors.REQUEST_TIMED_OUT), timeoutMs, TimeUnit.MILLISECONDS)
                .join();
        var check = SourceCheck.of(own, source, offset, upTo);
        if (check == SourceCheck.USABLE && offset < source.expiredBelow()) {
            // The repaired range lacks the tombstones that the source has dropped.
            log.raiseExpiredBelow(Math.min(source.expiredBelow(), own.compactedUpTo()));
        }
        return check;
    }

    /// @return the reason
    private static String postpone(PartitionLog log, SourceCheck check, int broker) {
        return switch (check) {
            case SOURCE_IS_BEHIND ->
                "broker " + broker + " may have deleted keys, and must first compact up to offset " + log.expiredBelow()
                        + ". If this persists, check its log cleaner and min.compaction.lag.ms";
            case LOG_IS_BEHIND -> {
                log.setOutdated(true);
                yield "broker " + broker + " has dropped tombstones that this log may need, so it is copied again";
            }
            case UNKNOWN, USABLE -> "the request for the compaction point of broker " + broker + " failed";
        };
    }

    @Override
    public void release() {
        if (lent != null) {
            lent.close();
            lent = null;
        }
    }

    private @Nullable ByteBuffer fetch(SegmentedLog log, int broker, long offset, long upTo) {
        var partition = new TopicIdPartition(log.topicId(), log.topicPartition());
        FetchResult fetched = await(() -> client.fetchStableFrom(broker, partition, offset, MOST_BYTES));
        if (!fetched.error().isFailure() && !fetched.batches().hasRemaining()) {
            // Nothing from the last stable offset on has been compacted, so the local transaction index is complete.
            fetched.close();
            fetched = await(() -> client.fetchFrom(broker, partition, offset, MOST_BYTES, WAIT_MS));
        }
        lent = fetched;
        if (fetched.error().isFailure()) {
            LOG.info(
                    "Fetching records to repair a corrupt segment failed partition={} error={}",
                    log.topicPartition(),
                    fetched.error());
        }
        ByteBuffer batches = fetched.logStartOffset() > offset ? null : wholeBatches(fetched.batches(), offset, upTo);
        if (batches != null && !fetched.abortedTransactions().isEmpty()) {
            batches = AbortedBatches.emptyUnlessIndexed(
                    batches, fetched.abortedTransactions(), batch -> isIndexedAsAborted(log, batch));
        }
        if (batches != null && batches.remaining() > MOST_BYTES) {
            return batches;
        }
        ByteBuffer copy = batches == null
                ? null
                : ByteBuffer.allocate(batches.remaining()).put(batches).flip();
        release();
        return copy;
    }

    private FetchResult await(Supplier<CompletableFuture<FetchResult>> fetch) {
        FetchResult fetched;
        int attempts = 0;
        do {
            // The broker delays the next request until the quota allows it.
            fetched = FetchResult.await(fetch.get(), timeoutMs);
        } while (fetched.error().error() == Errors.THROTTLING_QUOTA_EXCEEDED && ++attempts < THROTTLED_ATTEMPTS);
        return fetched;
    }

    private static boolean isIndexedAsAborted(SegmentedLog log, RecordBatch batch) {
        return log instanceof PartitionLog local
                && local.abortedTransactions(batch.baseOffset(), batch.nextOffset()).stream()
                        .anyMatch(it -> it.producerId() == batch.producerId());
    }

    /// The whole batches that fit between the two offsets; null if the bytes say nothing of what is there.
    private static @Nullable ByteBuffer wholeBatches(ByteBuffer bytes, long offset, long upTo) {
        if (!bytes.hasRemaining()) {
            return null;
        }
        int from = bytes.position();
        int end = from;
        long next = offset;
        var batches = new RecordBatches(bytes.duplicate());
        while (batches.tryNext() == RecordBatches.Step.BATCH) {
            var batch = batches.batch();
            if (batch.baseOffset() >= upTo) {
                break;
            }
            // The log start can lie within the first batch.
            if ((end > from ? batch.baseOffset() : batch.lastOffset()) < next
                    || batch.nextOffset() > upTo
                    || !batch.isCrcValid()) {
                // Cut into batches otherwise than here, which does not fit into the hole.
                return null;
            }
            next = batch.nextOffset();
            end = batches.nextPosition();
        }
        if (end == from && batches.nextPosition() == from) {
            return null;
        }
        return bytes.slice(from, end - from);
    }
}
