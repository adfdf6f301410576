package io.moldau.sim;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.space.SpaceLevel;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// While a client is not served, `moldau doctor` reports a problem that can be the cause. Before the first fault it
/// reports none.
///
/// This reads what `doctor` gets without `--node`: the metadata, and the directories and hazards of unfenced brokers.
/// A warning, a fenced follower or a hazard of a background job explains no outage.
final class DiagnosisChecker {

    private static final Set<Hazard> STOP_CLIENTS = EnumSet.of(
            Hazard.LOG_DIRECTORY_STALLED,
            Hazard.BROKER_LISTENER_UNREACHABLE,
            Hazard.BROKER_ISOLATED,
            Hazard.COORDINATOR_LOAD_FAILED,
            Hazard.QUEUE_STALLED,
            Hazard.DEAD_LETTERS_BLOCKED);

    private final SimulatedCluster cluster;

    DiagnosisChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void expectNoProblem() {
        if (Tiering.isIn(cluster.seed()) || Backups.isIn(cluster.seed())) {
            // These cause faults of their own from the start.
            return;
        }
        for (SimulatedNode node : cluster.nodes()) {
            if (node.process() instanceof SimulatedNode.Process process
                    && !process.hazards().all().isEmpty()) {
                cluster.fail(node + " raises " + process.hazards().all() + " before any fault", null);
            }
        }
    }

    /// @param partition the only one that the client needs; null if it needs coordinators too
    void expectProblem(String client, @Nullable TopicPartition partition) {
        MetadataImage image = cluster.checks().metadata().image();
        List<PartitionRegistration> needed = image.topics().topics().stream()
                .flatMap(topic -> topic.partitions().entrySet().stream()
                        .filter(it ->
                                partition == null || partition.equals(new TopicPartition(topic.name(), it.getKey())))
                        .map(it -> it.getValue()))
                .toList();
        if (cluster.quorum().leader() >= 0 && needed.stream().noneMatch(it -> hasProblem(image, it))) {
            cluster.fail(client + " is not served, and doctor reports no problem that explains it", null);
        }
    }

    private boolean hasProblem(MetadataImage image, PartitionRegistration partition) {
        return !image.cluster().isUnfenced(partition.leader())
                || partition.isr().size() < cluster.redundancy().minInSync()
                || partition.isr().stream()
                        .anyMatch(id -> image.cluster().isUnfenced(id) && hasProblem(cluster.node(id)));
    }

    private static boolean hasProblem(SimulatedNode node) {
        if (node.isPaused()
                || node.isDiskHanging()
                || !(node.process() instanceof SimulatedNode.Process process)
                || !(process.broker() instanceof SimulatedNode.Broker broker)) {
            // It does not respond to doctor either.
            return true;
        }
        return STOP_CLIENTS.stream().anyMatch(kind -> process.hazards().count(kind) > 0)
                || broker.view().logs().directories().stream().anyMatch(LogDirState.Offline.class::isInstance)
                || broker.view().logs().spaces().stream().anyMatch(space -> space.level() == SpaceLevel.FULL);
    }
}
