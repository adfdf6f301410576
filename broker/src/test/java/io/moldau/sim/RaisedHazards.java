package io.moldau.sim;

import io.moldau.common.hazard.Hazard;
import org.jspecify.annotations.Nullable;

/// Once the faults have ended and the cluster serves, hazards end by themselves.
final class RaisedHazards {

    private RaisedHazards() {}

    /// Null if none is raised that should have ended.
    static @Nullable String complaint(SimulatedCluster cluster) {
        for (SimulatedNode node : cluster.nodes()) {
            if (node.process() instanceof SimulatedNode.Process process) {
                for (var hazard : process.hazards().all()) {
                    if (!mayStay(cluster, hazard.kind())) {
                        return node + " still raises " + hazard;
                    }
                }
            }
        }
        return null;
    }

    private static boolean mayStay(SimulatedCluster cluster, Hazard kind) {
        return switch (kind) {
            // Until an operator removes the files.
            case STRAY_LOGS, COMMITTED_RECORDS_AT_RISK -> true;
            // These outlast the last refusal on purpose, by more than a run waits.
            case GROUP_STATE_REFUSED, TRANSACTIONAL_IDS_REFUSED -> Squeeze.isIn(cluster.seed());
            // No clock is set right again, so the newest backup can look more than an hour old.
            case BACKUP_STALLED -> cluster.log().kinds().contains("clock step");
            default -> false;
        };
    }
}
