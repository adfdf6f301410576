package io.moldau.sim;

import io.moldau.broker.component.tier.TierManifest;
import io.moldau.broker.component.tier.TierNames;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicIdPartition;
import io.moldau.log.piece.Pieces;
import io.moldau.log.producer.ActiveProducer;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionRegistration;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What holds although unclean elections lose records: a partition has every record that was acknowledged since its
/// last one, unless a later request has deleted it, and at rest all its replicas agree.
final class AgreementChecker {

    /// A request that has failed can still take effect, and brokers apply the metadata after the quorum.
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// @param leaderEpoch at most that of the acknowledgement
    /// @param sentNanos of its first attempt
    record Acknowledged(TopicIdPartition id, long offset, long content, int leaderEpoch, long sentNanos) {}

    /// @param id null for all partitions
    /// @param untilNanos it cannot apply to records that were sent later
    private record Deletion(@Nullable TopicIdPartition id, long offset, long untilNanos) {
        boolean explains(Acknowledged record) {
            return (id == null || id.equals(record.id()))
                    && record.offset() < offset
                    && record.sentNanos() < untilNanos;
        }
    }

    private final SimulatedCluster cluster;
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final List<Deletion> deletions = new ArrayList<>();

    AgreementChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void acknowledged(Acknowledged record) {
        acknowledged.add(record);
    }

    /// @return to be run when the request has ended
    Runnable deleting(TopicIdPartition id, long offset) {
        int index = deletions.size();
        deletions.add(new Deletion(id, offset, Long.MAX_VALUE));
        return () -> deletions.set(
                index, new Deletion(id, offset, cluster.scheduler().now() + LATE_NANOS));
    }

    void tierSwitchedOff() {
        deletions.add(new Deletion(null, Long.MAX_VALUE, cluster.scheduler().now() + LATE_NANOS));
    }

    /// Whether the partition has had an unclean election after that leader epoch.
    boolean mayHaveLost(TopicIdPartition id, int leaderEpoch) {
        return leaderEpoch < registration(id).uncleanEpoch();
    }

    /// The high watermark of the partition's leader, 0 if it has none.
    long committedEnd(TopicIdPartition id) {
        return leader(id) instanceof Partition leader ? leader.highWatermark() : 0;
    }

    void checkAcknowledged() {
        for (TopicIdPartition id : Clients.partitions(image())) {
            if (leader(id) instanceof Partition leader && !leader.tier().isStartUnknown()) {
                checkAcknowledged(id, leader);
            }
        }
    }

    private void checkAcknowledged(TopicIdPartition id, Partition leader) {
        Map<Long, Long> contents = inTier(id, leader.tier().pointer());
        contents.putAll(local(leader, 0));
        for (Acknowledged record : acknowledged) {
            if (!record.id().equals(id) || mayHaveLost(id, record.leaderEpoch())) {
                continue;
            }
            boolean isLost = record.offset() < leader.logStartOffset()
                    ? deletions.stream().noneMatch(it -> it.explains(record))
                    : !Objects.equals(contents.get(record.offset()), record.content());
            if (isLost) {
                cluster.fail(
                        "the log from " + leader.logStartOffset() + " to " + leader.logEndOffset() + " lacks " + record
                                + ": " + registration(id),
                        null);
                return;
            }
        }
    }

    /// When all replicas are in sync and the producers have stopped.
    void finalLook() {
        checkAcknowledged();
        for (TopicIdPartition id : Clients.partitions(image())) {
            Partition leader = Objects.requireNonNull(leader(id));
            for (int broker : registration(id).replicas()) {
                compare(leader, Objects.requireNonNull(replica(broker, id)), broker);
            }
        }
    }

    private void compare(Partition leader, Partition follower, int broker) {
        String subject = follower.topicPartition() + " on broker " + broker;
        long from = Math.max(localStart(leader), localStart(follower));
        if (follower.logEndOffset() != leader.logEndOffset()
                || follower.logStartOffset() != leader.logStartOffset()
                || !local(follower, from).equals(local(leader, from))) {
            cluster.fail(
                    subject + " has other records from " + follower.logStartOffset() + " to " + follower.logEndOffset()
                            + " than its leader from " + leader.logStartOffset() + " to " + leader.logEndOffset(),
                    null);
        }
        // A replica may have forgotten a producer whose batches are deleted.
        for (ActiveProducer own : follower.log().activeProducers()) {
            for (ActiveProducer other : leader.log().activeProducers()) {
                if (own.producerId() == other.producerId()
                        && (own.producerEpoch() != other.producerEpoch()
                                || own.lastSequence() != other.lastSequence())) {
                    cluster.fail(subject + " has " + own + ", and its leader " + other, null);
                }
            }
        }
    }

    private static long localStart(Partition replica) {
        return replica.log().view().localLogStartOffset();
    }

    private static Map<Long, Long> local(Partition replica, long from) {
        var contents = new HashMap<Long, Long>();
        LogChecker.each(
                replica,
                Math.max(from, localStart(replica)),
                replica.logEndOffset(),
                it -> contents.put(it.offset(), it.content()));
        return contents;
    }

    private Map<Long, Long> inTier(TopicIdPartition id, TierPointer tier) {
        var contents = new HashMap<Long, Long>();
        if (!tier.hasRecords()) {
            return contents;
        }
        SimulatedStore store = cluster.store(Tiering.URL).snapshot();
        String prefix = TierNames.partition(image().tiers().storeId(), id.topicId(), id.partition());
        try {
            for (var piece : TierManifest.of(store, prefix, tier).pieces()) {
                byte[] batches = store.get(Pieces.recordsKey(prefix + piece.name()), Integer.MAX_VALUE);
                Records.each(ByteBuffer.wrap(batches), it -> contents.put(it.offset(), it.content()));
            }
        } catch (StoreException e) {
            cluster.fail(tier + " is unreadable", e);
        }
        return contents;
    }

    private @Nullable Partition leader(TopicIdPartition id) {
        PartitionRegistration now = registration(id);
        return now.hasLeader()
                        && replica(now.leader(), id) instanceof Partition replica
                        && replica.isLeader()
                        && replica.leaderEpoch() == now.leaderEpoch()
                ? replica
                : null;
    }

    private @Nullable Partition replica(int broker, TopicIdPartition id) {
        return cluster.node(broker).process() instanceof SimulatedNode.Process process
                        && process.broker() instanceof SimulatedNode.Broker running
                        && running.partitions().get(id.topicPartition()) instanceof HostedPartition.Online(Partition it)
                ? it
                : null;
    }

    private PartitionRegistration registration(TopicIdPartition id) {
        return Objects.requireNonNull(image().topics().partition(id.topicId(), id.partition()));
    }

    private MetadataImage image() {
        return cluster.checks().metadata().image();
    }
}
