package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.ReplicaMoves;
import io.moldau.common.TopicPartition;
import io.moldau.log.FutureLog;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.ops.report.Finding;
import io.moldau.ops.report.ReplicaExplanation;
import io.moldau.ops.report.ReplicaExplanation.Move;
import io.moldau.ops.report.ReplicaExplanation.Place;
import java.util.ArrayList;
import java.util.List;

/// What is wrong with a replica of this node, or held up: what no other node can tell. Reads no disk. Thread-safe.
final class ReplicaAnswers {

    private final NodeView node;

    ReplicaAnswers(NodeView node) {
        this.node = node;
    }

    /// @return empty if all is well, or there is no replica here
    List<Finding> findings(TopicPartition partition) {
        NodeView.Broker broker = node.broker();
        if (broker == null) {
            return List.of();
        }
        int id = node.config().nodeId();
        PartitionLog log = broker.logs().get(partition);
        String reason = broker.partitions().get(partition) instanceof HostedPartition.Offline(String offline)
                ? offline
                : log == null ? null : log.refusal();
        if (reason != null) {
            PartitionRegistration registration = broker.partitions().registration(partition);
            boolean alone = registration == null || registration.replicas().size() == 1;
            return List.of(ReplicaExplanation.unusable(partition, id, reason, alone));
        }
        if (log == null) {
            return List.of();
        }
        if (broker.logs().recovery().isPending(partition)) {
            return List.of(ReplicaExplanation.recovering(partition, id));
        }
        List<Finding> findings = new ArrayList<>();
        long nowMs = node.time().milliseconds();
        var damages = log.damages();
        if (!damages.isEmpty()) {
            findings.add(ReplicaExplanation.damaged(
                    partition,
                    id,
                    damages.stream()
                            .map(it -> new Place(it.what(), it.fromOffset(), it.toOffset(), it.hopeless()))
                            .toList()));
        }
        var uncleanable = broker.logs().cleaner().uncleanable(partition);
        if (uncleanable != null) {
            findings.add(ReplicaExplanation.uncleanable(
                    partition, id, uncleanable.failures(), uncleanable.retryAtMs() - nowMs, uncleanable.reason()));
        }
        var held = log.heldRetention();
        if (held != null) {
            findings.add(
                    ReplicaExplanation.heldRetention(partition, id, held.file().toString(), held.newestMs(), nowMs));
        }
        FutureLog copy = broker.logs().moves().of(partition);
        if (copy != null) {
            findings.add(ReplicaExplanation.moving(partition, id, move(broker.moves(), log, copy)));
        }
        return findings;
    }

    private static Move move(ReplicaMoves moves, PartitionLog log, FutureLog copy) {
        ReplicaMoves.Waits waits = moves.waitsFor(copy);
        return new Move(
                log.logDir().toString(),
                copy.logDir().toString(),
                copy.sizeInBytes(),
                log.view().sizeInBytes(),
                waits == ReplicaMoves.Waits.THROTTLE ? moves.limit() : null,
                waits == ReplicaMoves.Waits.CONTROLLER);
    }
}
