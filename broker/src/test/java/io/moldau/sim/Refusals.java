package io.moldau.sim;

import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// What the cluster does not serve after an operator's faults. That is allowed only while the node that causes it
/// raises the hazard that names the cause; any other hazard, or one on another node, is silence.
final class Refusals {

    private record Refusal(String what, boolean explained) {}

    private final SimulatedCluster cluster;
    private boolean quorumWasReplaced;

    Refusals(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /// Until then no broker has a reason to refuse the metadata.
    void quorumIsReplaced() {
        quorumWasReplaced = true;
    }

    boolean isEmpty() {
        return all().isEmpty();
    }

    /// The first refusal that lacks its hazard, with the hazards that are raised instead.
    Optional<String> unexplained() {
        return all().stream().filter(it -> !it.explained()).findFirst().map(it -> it.what() + "; raised: " + raised());
    }

    private List<Refusal> all() {
        MetadataImage image = cluster.checks().metadata().image();
        List<Refusal> found = new ArrayList<>();
        List<Integer> absent = new ArrayList<>();
        for (SimulatedNode node : cluster.nodes()) {
            if (cluster.scenario().isBroker(node.id()) && !serves(node, image)) {
                absent.add(node.id());
                found.add(ofBroker(node, image));
            }
        }
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions()
                    .forEach((number, partition) -> ofPartition(topic.name() + "-" + number, partition, absent)
                            .ifPresent(found::add));
        }
        return found;
    }

    private boolean serves(SimulatedNode node, MetadataImage image) {
        var process = node.process();
        var broker = process == null ? null : process.broker();
        var registration = image.cluster().broker(node.id());
        return process != null
                && broker != null
                // One that refuses further metadata can stay registered, if the quorum has lost only no-ops.
                && !process.hazards().blocksReadiness()
                && registration != null
                && !registration.fenced()
                && registration.epoch() == broker.registrar().brokerEpoch()
                && registration.listeners().getFirst().host().equals(node.host());
    }

    private Refusal ofBroker(SimulatedNode node, MetadataImage image) {
        if (!quorumWasReplaced) {
            return new Refusal(node + " does not serve, though the quorum has all its metadata", false);
        }
        Hazard cause = incarnationSeenBy(node).equals(image.cluster().incarnation())
                ? Hazard.STALE_METADATA
                : Hazard.FOREIGN_METADATA;
        return new Refusal(node + " does not serve and does not raise " + cause, raises(node.id(), cause));
    }

    /// From its disk; a broker that has stored no position yet has only its image.
    private static Uuid incarnationSeenBy(SimulatedNode node) {
        var stored = SeenMetadata.read(node.disk(), List.of(SimulatedNode.DISK)).position();
        var process = node.process();
        var broker = process == null ? null : process.broker();
        return stored.isNone() && broker != null
                ? broker.cache().image().cluster().incarnation()
                : stored.incarnation();
    }

    /// @param absent brokers that do not serve, each of which must explain itself
    private Optional<Refusal> ofPartition(String name, PartitionRegistration partition, List<Integer> absent) {
        if (!partition.hasLeader()) {
            return Optional.of(new Refusal(
                    name + " has no leader, and no replica raises " + Hazard.NO_COMPLETE_REPLICA + ": " + partition,
                    partition.replicas().stream()
                            .anyMatch(id -> absent.contains(id) || raises(id, Hazard.NO_COMPLETE_REPLICA))));
        }
        if (absent.contains(partition.leader())) {
            return Optional.empty();
        }
        // Restored controllers lack later uploads, and the leader must not use their offsets again.
        if (quorumWasReplaced && partition.leaderRecoveryState() == LeaderRecoveryState.RECOVERING) {
            return Optional.of(new Refusal(
                    name + " stays in recovery, and its leader does not raise " + Hazard.TIER_STALLED + ": "
                            + partition,
                    raises(partition.leader(), Hazard.TIER_STALLED)));
        }
        // No simulated disk is full here, so a follower that serves has no reason to stay behind.
        return partition.replicas().stream()
                .filter(id -> !partition.isr().contains(id) && !absent.contains(id))
                .findFirst()
                .map(id -> new Refusal("broker " + id + " stays out of the ISR of " + name + ": " + partition, false));
    }

    private boolean raises(int node, Hazard kind) {
        var process = cluster.node(node).process();
        return process != null && process.hazards().count(kind) > 0;
    }

    private String raised() {
        return cluster.nodes().stream()
                .map(node -> node + " "
                        + Optional.ofNullable(node.process()).stream()
                                .flatMap(process -> process.hazards().all().stream())
                                .map(hazard -> hazard.kind().label())
                                .toList())
                .collect(Collectors.joining(", "));
    }
}
