package io.moldau.broker.scrub;

import io.moldau.broker.peer.FetchResult;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.peer.PartitionClient.ListedOffset;
import io.moldau.broker.scrub.SourceCheck.Replica;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.log.PartitionLog;
import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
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

    /// These say nothing about the replica's records.
    private static final Set<Errors> NO_RESPONSE = Set.of(
            Errors.BROKER_NOT_AVAILABLE,
            Errors.NETWORK_EXCEPTION,
            Errors.REQUEST_TIMED_OUT,
            Errors.THROTTLING_QUOTA_EXCEEDED,
            Errors.UNKNOWN_SERVER_ERROR);

    /// A follower's high watermark trails the leader's by one fetch.
    private static final int WAIT_MS = 1_000;

    /// @param expiredBelow of their replica, 0 if they are not below it
    private record Batches(ByteBuffer bytes, long expiredBelow) {}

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
        ByteBuffer batches = fetchFromAny(now, log, offset, upTo);
        BrokerRegistration self = now.cluster().broker(localId);
        if (batches == null && (self == null || self.fenced())) {
            // Its metadata may be old, and the other brokers may be starting too.
            throw new ApiException(Errors.KAFKA_STORAGE_ERROR, "this broker has not joined the cluster yet");
        }
        return batches;
    }

    private @Nullable ByteBuffer fetchFromAny(MetadataImage now, SegmentedLog log, long offset, long upTo) {
        TopicImage topic = now.topics().topic(log.topicPartition().topic());
        PartitionRegistration partition =
                topic == null ? null : topic.partition(log.topicPartition().partition());
        if (topic == null || partition == null || !topic.id().equals(log.topicId())) {
            return null;
        }
        var brokers = new LinkedHashSet<Integer>();
        brokers.add(partition.leader());
        brokers.addAll(partition.isr());
        // Without compaction no tombstone deletes a key, and a new replica could never show that it has compacted.
        PartitionLog local = log instanceof PartitionLog it && it.config().compact() ? it : null;
        String unknown = null;
        boolean incompatible = false;
        for (int broker : brokers) {
            BrokerRegistration registration = now.cluster().broker(broker);
            if (broker == localId || registration == null || registration.fenced()) {
                continue;
            }
            // First, as the broker may compact between the two requests.
            OptionalLong point = local != null && offset < local.expiredBelow()
                    ? compactionPoint(log.topicPartition(), broker, partition.leaderEpoch())
                    : OptionalLong.of(Long.MAX_VALUE);
            if (point.isEmpty()) {
                unknown = "a replica did not report its compaction point";
                continue;
            }
            Batches batches = fetch(log, broker, offset, upTo);
            if (batches == null
                    && lent != null
                    && NO_RESPONSE.contains(lent.error().error())) {
                unknown = "broker " + broker + " may have them and did not respond";
            } else if (batches == null) {
                LOG.info(
                        "A replica cannot supply records to repair a corrupt segment partition={} broker={} offset={}",
                        log.topicPartition(),
                        broker,
                        offset);
            } else if (!partition.isr().contains(localId) && !hasLocalEpochs(log, batches.bytes())) {
                // Only a replica that has agreed with the leader can put a difference down to compaction.
                unknown = "this replica is not in sync, and broker " + broker + " has other leader epochs there";
            } else if (local == null || accept(local, new Replica(point.getAsLong(), batches.expiredBelow()), offset)) {
                return batches.bytes();
            } else {
                incompatible = true;
            }
            release();
        }
        // Not null in these cases, with which readers would be advised to skip records that exist.
        if (unknown != null) {
            throw new ApiException(Errors.KAFKA_STORAGE_ERROR, unknown);
        }
        if (incompatible && local != null) {
            // Waiting for the other's compaction could deadlock: it may need a coordinator that needs this repair.
            local.setOutdated(true);
            throw new ApiException(
                    Errors.KAFKA_STORAGE_ERROR, "a repair could bring deleted keys back, so the log is copied again");
        }
        for (int broker : partition.replicas()) {
            if (broker == localId || !(now.cluster().broker(broker) instanceof BrokerRegistration it)) {
                continue;
            }
            if (it.fenced()) {
                throw new ApiException(
                        Errors.KAFKA_STORAGE_ERROR,
                        "broker " + broker
                                + " may have them and is offline. Start it, or remove it from the partition's replicas");
            }
            if (!brokers.contains(broker) && mayCatchUp(log, broker, upTo)) {
                throw new ApiException(
                        Errors.KAFKA_STORAGE_ERROR, "broker " + broker + " may have them and is not in sync yet");
            }
        }
        return null;
    }

    private static boolean hasLocalEpochs(SegmentedLog log, ByteBuffer batches) {
        return log instanceof PartitionLog local
                && RecordBatches.toList(batches.duplicate()).stream().allMatch(batch -> {
                    int epoch = local.epochForOffset(batch.lastOffset());
                    return epoch < 0 || epoch == batch.partitionLeaderEpoch();
                });
    }

    /// For a replica outside the ISR, which is no source because it may have diverged. It cannot fetch past corrupt
    /// records, so a wait for it would never end unless it is past all of them.
    private boolean mayCatchUp(SegmentedLog log, int broker, long upTo) {
        List<Damage> ranges = log instanceof PartitionLog local ? local.damages() : List.of();
        long offset = ranges.stream()
                        .filter(Damage::ofRecords)
                        .mapToLong(Damage::toOffset)
                        .reduce(upTo, Math::max)
                - 1;
        var partition = new TopicIdPartition(log.topicId(), log.topicPartition());
        try (FetchResult fetched = await(() -> client.fetchFrom(broker, partition, offset, 1, WAIT_MS))) {
            return fetched.batches().hasRemaining()
                    || NO_RESPONSE.contains(fetched.error().error());
        }
    }

    /// Empty if the request failed. An earlier release cannot report it, and is used as it is.
    private OptionalLong compactionPoint(TopicPartition partition, int broker, int leaderEpoch) {
        ListedOffset listed = client.compactedUpTo(broker, Map.of(partition, leaderEpoch))
                .completeOnTimeout(Map.of(), timeoutMs, TimeUnit.MILLISECONDS)
                .join()
                .getOrDefault(partition, new ListedOffset(Errors.REQUEST_TIMED_OUT, -1));
        return switch (listed.error()) {
            case NONE -> OptionalLong.of(listed.offset());
            case UNSUPPORTED_VERSION -> OptionalLong.of(Long.MAX_VALUE);
            default -> OptionalLong.empty();
        };
    }

    private static boolean accept(PartitionLog log, Replica source, long offset) {
        var own = new Replica(Math.max(log.cleanedUpTo(), log.logStartOffset()), log.expiredBelow());
        boolean compatible = SourceCheck.isCompatible(own, source, offset);
        if (compatible) {
            // The repaired range lacks the tombstones that the source has dropped.
            log.raiseExpiredBelow(source.expiredBelow());
        }
        return compatible;
    }

    @Override
    public void release() {
        if (lent != null) {
            lent.close();
            lent = null;
        }
    }

    private @Nullable Batches fetch(SegmentedLog log, int broker, long offset, long upTo) {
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
        if (batches == null) {
            return null;
        }
        long expiredBelow = fetched.expiredBelow();
        if (batches.remaining() <= MOST_BYTES) {
            batches = ByteBuffer.allocate(batches.remaining()).put(batches).flip();
            release();
        }
        return new Batches(batches, expiredBelow);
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
