package io.moldau.ops.cli;

import io.moldau.metadata.controller.op.AlterRecovery;
import io.moldau.metadata.message.AlterRecoveryRequest;
import io.moldau.metadata.message.AlterRecoveryResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The part of `moldau quorum recover` that is sent to the recovered quorum.
record RunningRecovery(ToolContext context, Cluster cluster, boolean json) {
    private static final Duration PAUSE = Duration.ofMillis(250);
    /// Elections follow the brokers' heartbeats, which are seconds apart.
    private static final int MAX_PAUSES = 40;

    void alter(List<Integer> withoutBrokers, boolean finish) {
        AlterRecoveryRequest request = AlterRecoveryRequest.newBuilder()
                .addAllWithoutBrokers(withoutBrokers)
                .setFinish(finish)
                .build();
        AlterRecoveryResponse state = cluster.operate(AlterRecovery.CALL, request);
        for (int i = 0; i < MAX_PAUSES && state.getWaitingPartitions() > 0 && state.getAbsentBrokersCount() == 0; i++) {
            context.machine().pause(PAUSE);
            state = cluster.operate(AlterRecovery.CALL, request);
        }
        if (finish && state.getUnfinished()) {
            throw new ToolException(
                    "The recovery is not finished: " + waiting(state),
                    state.getAbsentBrokersCount() == 0
                            ? "Look for a failed log directory or a corrupt log with 'moldau doctor'."
                            : "Start those brokers. For one whose data is gone, add --without-broker ID --confirm.");
        }
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("unfinished", state.getUnfinished());
        value.put("waitingPartitions", state.getWaitingPartitions());
        value.put("absentBrokers", state.getAbsentBrokersList());
        context.print(
                json,
                value,
                state.getUnfinished()
                        ? "The recovery goes on without the brokers " + withoutBrokers + "; " + waiting(state)
                        : "No recovery is unfinished. Retention, compaction and the balancer run.");
    }

    private static String waiting(AlterRecoveryResponse state) {
        return state.getWaitingPartitions() + " partitions wait for their replicas"
                + (state.getAbsentBrokersCount() == 0 ? "." : " on the brokers " + state.getAbsentBrokersList() + ".");
    }
}
