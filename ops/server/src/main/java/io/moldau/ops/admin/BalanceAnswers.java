package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.common.ApiException;
import io.moldau.metadata.controller.op.BalanceCalls;
import io.moldau.metadata.message.BalanceStatusRequest;
import io.moldau.metadata.message.BalanceStatusResponse;
import io.moldau.metadata.message.BrokerLoad;
import io.moldau.metadata.message.DrainBlocker;
import io.moldau.metadata.message.MoveStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `/api/v1/balance`: the balancer's status, from the active controller. The route needs DESCRIBE on the cluster,
/// as ListPartitionReassignments does.
record BalanceAnswers(NodeView node) {

    record Balance(
            String mode,
            String state,
            String pausedReason,
            long throttleBytesPerSecond,
            List<Load> brokers,
            int runningCount,
            long runningBytesLeft,
            List<Move> running,
            int plannedCount,
            long plannedBytes,
            List<Move> planned,
            List<Blocker> blockers) {}

    /// @param diskLatencyMs null if it has not been measured
    record Load(
            int id,
            String state,
            boolean slow,
            int leaders,
            int replicas,
            long bytes,
            long writeBytesPerSecond,
            @Nullable Double diskLatencyMs) {}

    record Move(
            String topic,
            int partition,
            List<Integer> from,
            List<Integer> to,
            String goal,
            String reason,
            long bytes,
            long copiedBytes) {}

    record Blocker(int broker, String kind, String reason, int replicas, List<String> partitions) {}

    Balance status() {
        BalanceStatusResponse status;
        try {
            status = new OwnOperations(node).call(BalanceCalls.STATUS, BalanceStatusRequest.getDefaultInstance());
        } catch (ApiException e) {
            throw new Refusal(503, "the balancer's status is not available: " + e.getMessage());
        }
        return new Balance(
                status.getMode(),
                status.getState(),
                status.getPausedReason(),
                status.getThrottleBytesPerSecond(),
                status.getBrokersList().stream().map(BalanceAnswers::load).toList(),
                status.getRunningCount(),
                status.getRunningBytesLeft(),
                status.getRunningMovesList().stream().map(BalanceAnswers::move).toList(),
                status.getPlannedCount(),
                status.getPlannedBytes(),
                status.getPlannedMovesList().stream().map(BalanceAnswers::move).toList(),
                status.getBlockersList().stream().map(BalanceAnswers::blocker).toList());
    }

    private static Load load(BrokerLoad it) {
        return new Load(
                it.getBrokerId(),
                it.getState(),
                it.getSlow(),
                it.getLeaders(),
                it.getReplicas(),
                it.getBytes(),
                it.getWriteBytesPerSecond(),
                it.getDiskLatencyMicros() == 0 ? null : it.getDiskLatencyMicros() / 1000.0);
    }

    private static Move move(MoveStatus it) {
        return new Move(
                it.getTopic(),
                it.getPartition(),
                it.getFromList(),
                it.getToList(),
                it.getGoal(),
                it.getReason(),
                it.getBytes(),
                it.getCopiedBytes());
    }

    private static Blocker blocker(DrainBlocker it) {
        return new Blocker(
                it.getBrokerId(), it.getKind(), it.getReason(), it.getReplicas(), List.copyOf(it.getPartitionsList()));
    }
}
