package io.moldau.metadata.controller.op;

import io.moldau.metadata.balance.BalanceMode;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.balance.Move;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.LeaderElector;
import io.moldau.metadata.partition.PartitionChange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.partition.Placed;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PlacedRecord;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Writes what the balancer has decided. It decided on an older image, so each step is checked again here, and
/// dropped if it no longer holds.
public final class ApplyMoves {

    /// @param elect partitions whose preferred leader should take over
    /// @param slow the new flag `slow` of brokers
    /// @param restore brokers that get back the partitions that prefer them
    public record Work(
            List<Move> start,
            Set<PartitionKey> cancel,
            List<PartitionKey> elect,
            Map<Integer, Boolean> slow,
            Set<Integer> restore) {

        public boolean isEmpty() {
            return start.isEmpty() && cancel.isEmpty() && elect.isEmpty() && slow.isEmpty() && restore.isEmpty();
        }
    }

    /// @param restored whether no partition is left to give back
    public record Done(List<Move> started, List<PartitionKey> cancelled, boolean restored) {}

    private final MetadataImage image;
    private final ClusterImage cluster;
    private final TopicRules rules;
    private final BalanceSettings settings;
    private final long nowMs;
    private final List<MetadataRecord> records = new ArrayList<>();

    /// Each record is computed on the same image, so a partition gets at most one.
    private final Set<PartitionKey> changed = new HashSet<>();

    private ApplyMoves(
            MetadataImage image, ControllerSettings controller, DisconnectedFollowers disconnected, long nowMs) {
        this.image = image;
        this.cluster = image.cluster();
        this.rules = new TopicRules(image, controller, disconnected);
        this.settings = controller.balance().balancer().in(image);
        this.nowMs = nowMs;
    }

    /// @param nowMs the wall clock
    public static ControllerResult<Done> plan(
            MetadataImage image,
            ControllerSettings settings,
            Work work,
            DisconnectedFollowers disconnected,
            long nowMs) {
        return new ApplyMoves(image, settings, disconnected, nowMs).apply(work);
    }

    private ControllerResult<Done> apply(Work work) {
        var cancelled = new ArrayList<PartitionKey>();
        for (PartitionKey key : work.cancel()) {
            if (change(key, this::cancel)) {
                cancelled.add(key);
            }
        }
        var started = new ArrayList<Move>();
        for (Move move : work.start()) {
            if (change(move.key(), (partition, change, _) -> start(move, partition, change))) {
                started.add(move);
            }
        }
        work.elect().forEach(key -> change(key, this::elect));
        boolean restored = restore(work.restore());
        work.slow()
                .forEach((id, slow) ->
                        records.add(cluster.mode(id).withSlow(slow).toRecord(id)));
        return ControllerResult.of(records, new Done(started, cancelled, restored));
    }

    @FunctionalInterface
    private interface Step {
        Optional<MetadataRecord> of(PartitionRegistration partition, PartitionChange change, PartitionRules rules);
    }

    private boolean change(PartitionKey key, Step step) {
        TopicImage topic = image.topics().topic(key.topicId());
        PartitionRegistration partition = key.in(image);
        if (topic == null || partition == null || changed.contains(key) || !cluster.isActive(partition.leader())) {
            return false;
        }
        PartitionRules ofTopic = rules.of(topic.name());
        var change = new PartitionChange(partition, topic.id(), key.partition(), cluster::isActive, ofTopic);
        Optional<MetadataRecord> record = step.of(partition, change, ofTopic);
        record.ifPresent(records::add);
        return record.isPresent() && changed.add(key);
    }

    private Optional<MetadataRecord> start(Move move, PartitionRegistration partition, PartitionChange change) {
        if (!partition.targetReplicas().equals(move.from())
                || !move.added().stream().allMatch(this::takesReplicas)
                || !(move.cause() == Cause.DRAIN ? mayDrain(move, partition) : mayBalance(move, partition))) {
            return Optional.empty();
        }
        List<Integer> original = partition.originalReplicas();
        List<Integer> adding = without(move.to(), original);
        List<Integer> removing = without(original, move.to());
        List<Integer> replicas =
                Stream.concat(move.to().stream(), removing.stream()).toList();
        Optional<MetadataRecord> record = change.assign(
                        replicas, adding, removing, id -> Placement.onlyDirectory(cluster, id))
                .mode(move.copies() ? LeaderElector.Mode.ONLINE : LeaderElector.Mode.PREFERRED)
                .build();
        // A new order alone leaves the time of the last copy as it is.
        if (!move.copies() && move.cause() != Cause.THROUGHPUT) {
            return record;
        }
        PlacedRecord placed = new Placed(move.cause(), nowMs).toRecord();
        return record.map(it -> MetadataRecords.of(
                it.getPartitionChange().toBuilder().setPlaced(placed).build()));
    }

    private boolean takesReplicas(int brokerId) {
        BrokerRegistration broker = cluster.broker(brokerId);
        return broker != null
                && broker.isActive()
                && broker.takesReplicas()
                && cluster.mode(brokerId).takesReplicas();
    }

    /// A drain may extend one of the balancer's moves, if it keeps the replicas that this is adding.
    private boolean mayDrain(Move move, PartitionRegistration partition) {
        return (!partition.isReassigning()
                        || (partition.isBalancing() && move.to().containsAll(partition.addingReplicas())))
                && without(move.from(), move.to()).stream()
                        .anyMatch(id -> !cluster.mode(id).takesReplicas());
    }

    private boolean mayBalance(Move move, PartitionRegistration partition) {
        return (move.copies()
                        ? settings.mode() == BalanceMode.ON
                        : settings.modeOrAdvise().acts())
                && !partition.isReassigning()
                && partition.isr().containsAll(partition.replicas())
                && !partition.placed().isHeld(nowMs, settings.manualHoldMs());
    }

    /// Not while the ISR needs the new replicas to reach `min.insync.replicas`.
    private Optional<MetadataRecord> cancel(
            PartitionRegistration partition, PartitionChange change, PartitionRules ofTopic) {
        var original = new ArrayList<>(partition.originalReplicas());
        int inSync = without(partition.isr(), partition.addingReplicas()).size();
        if (!partition.isBalancing()
                || (inSync < partition.isr().size()
                        && inSync < Math.min(ofTopic.minInsyncReplicas(), original.size()))) {
            return Optional.empty();
        }
        // The move has overwritten the former order, and the leader is the best guess for its first place.
        original.sort(Comparator.comparing(id -> id != partition.leader()));
        return change.assign(original, List.of(), List.of(), id -> Placement.onlyDirectory(cluster, id))
                .build();
    }

    private Optional<MetadataRecord> elect(
            PartitionRegistration partition, PartitionChange change, PartitionRules unused) {
        return partition.leader() == partition.preferredReplica()
                ? Optional.empty()
                : change.mode(LeaderElector.Mode.PREFERRED).build();
    }

    private boolean restore(Set<Integer> brokers) {
        if (brokers.isEmpty()) {
            return true;
        }
        int elected = 0;
        for (TopicImage topic : image.topics().topics()) {
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                if (brokers.contains(entry.getValue().preferredReplica())
                        && change(new PartitionKey(topic.id(), entry.getKey()), this::elect)
                        && ++elected == BalanceLeaders.MAX_ELECTIONS) {
                    return false;
                }
            }
        }
        return true;
    }

    private static List<Integer> without(List<Integer> ids, List<Integer> excluded) {
        return ids.stream().filter(id -> !excluded.contains(id)).toList();
    }
}
