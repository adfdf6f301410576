package io.moldau.metadata.balance;

import java.util.List;

/// Plans moves: a pure function of the metadata, the load reports and the settings.
///
/// A move adds replicas, and the old ones leave only when all that stay are in sync, so no plan shrinks an ISR.
/// The goals run until none of them changes anything; therefore the plan that follows a plan is empty.
public final class BalancePlanner {

    /// Each goal only improves on its own measure, so a few passes are enough.
    private static final int MAX_PASSES = 30;

    /// Which goals a plan serves.
    public enum Scope {
        DRAINS,
        /// Drains and full disks, which cannot wait for the end of a pause.
        REPAIRS,
        /// Drains, and what needs no copy.
        LEADERS,
        ALL
    }

    private BalancePlanner() {}

    public static BalancePlan plan(PlanInput input, Scope scope) {
        var cluster = new ClusterModel(input);
        List<Goal> goals = goals(scope);
        int before = -1;
        for (int pass = 0; pass < MAX_PASSES && cluster.changes() > before; pass++) {
            before = cluster.changes();
            goals.forEach(goal -> goal.apply(cluster));
        }
        return cluster.plan();
    }

    /// Bytes come before leaders because a replica that moves for bytes can then lead without a second copy.
    private static List<Goal> goals(Scope scope) {
        return switch (scope) {
            case DRAINS -> List.of(new DrainGoal());
            case REPAIRS -> List.of(new DrainGoal(), new DiskGoal());
            case LEADERS -> List.of(new DrainGoal(), new LeaderGoal(false), new ThroughputGoal(false));
            case ALL ->
                List.of(
                        new DrainGoal(),
                        new RackGoal(),
                        new DiskGoal(),
                        new BytesGoal(),
                        new LeaderGoal(true),
                        new ThroughputGoal(true));
        };
    }
}
