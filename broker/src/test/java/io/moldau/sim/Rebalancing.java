package io.moldau.sim;

import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.balance.BalancePlanner;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.balance.Move;
import io.moldau.metadata.balance.PlanInput;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Seeds in which the balancer acts within seconds, and an operator drains one of four brokers after the other,
/// while the [Nemesis] causes its faults.
final class Rebalancing {

    static final long FIRST_SEED = 300_000;
    static final int BROKERS = 4;
    static final BalanceSettings SETTINGS = new BalanceSettings(null, 1 << 16, 0, 0, 700, 2_000, 300);

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final long endNanos;
    private int draining = -1;

    Rebalancing(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.endNanos = cluster.scheduler().now()
                + TimeUnit.SECONDS.toNanos(cluster.scenario().faultSeconds());
    }

    static boolean isIn(long seed) {
        return SeedFamily.of(seed) == SeedFamily.REBALANCING;
    }

    void start() {
        cluster.scheduler()
                .after(TimeUnit.MILLISECONDS.toNanos(random.nextInt(1_000, 6_000)), null, "drain", this::next);
    }

    private void next() {
        if (cluster.scheduler().now() >= endNanos) {
            return;
        }
        List<BrokerRegistration> brokers =
                List.copyOf(cluster.checks().metadata().image().cluster().brokers());
        if (draining >= 0) {
            cluster.admin().changeBroker(draining, ChangeBrokerRequest.Action.UNDRAIN);
            draining = -1;
        } else if (brokers.size() == BROKERS) {
            draining = brokers.get(random.nextInt(BROKERS)).id();
            cluster.admin().changeBroker(draining, ChangeBrokerRequest.Action.DRAIN);
        }
        start();
    }

    /// The start, the end and the cancellation of a move leave `min.insync.replicas` in sync where so many were.
    static void check(
            SimulatedCluster cluster, TopicIdPartition id, PartitionRegistration before, PartitionRegistration now) {
        if (!now.placed().byBalancer() || before.isReassigning() == now.isReassigning()) {
            return;
        }
        // A batch can also hold a fencing or a leader's own change of the ISR.
        boolean onlyChange = now.partitionEpoch() == before.partitionEpoch() + 1;
        if (onlyChange && now.isr().size() < Math.min(before.isr().size(), Scenario.MIN_IN_SYNC)) {
            cluster.fail("a move has taken the ISR of " + id + " from " + before.isr() + " to " + now.isr(), null);
        }
        if (!now.isReassigning()) {
            boolean completed = now.replicas().containsAll(before.addingReplicas());
            String kind = now.placed().cause() == Cause.DRAIN ? "drain move" : "balance move";
            cluster.log()
                    .note(
                            null,
                            completed ? kind : "move cancelled",
                            id.topicPartition().toString());
        }
    }

    /// Null if every replica of a draining broker has left, or has a reason to stay.
    static @Nullable String complaint(MetadataImage image) {
        var input = new PlanInput(image, Map.of(), SETTINGS, 0, true, Set.of(), Set.of());
        List<Move> moves =
                BalancePlanner.plan(input, BalancePlanner.Scope.DRAINS).moves();
        return moves.isEmpty() ? null : "a drain has not moved " + moves.getFirst();
    }
}
