package io.moldau.sim;

import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.balance.BalancePlanner;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.balance.Move;
import io.moldau.metadata.balance.PlanInput;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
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

    /// A throttle limits the average over this time, so it can pause for as long after a large fetch.
    private static final int THROTTLE_WINDOW_SECONDS = 11;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final long endNanos;
    private int draining = -1;

    Rebalancing(SimulatedCluster cluster, int seconds) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.endNanos = cluster.scheduler().now() + TimeUnit.SECONDS.toNanos(seconds);
    }

    static boolean isIn(long seed) {
        return SeedFamily.REBALANCING.isIn(seed);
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
        if (onlyChange
                && now.isr().size()
                        < Math.min(before.isr().size(), cluster.redundancy().minInSync())) {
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

    /// How long the throttle needs for what the moves in progress have still to copy, if one broker sends it all.
    static long secondsLeftToCopy(SimulatedCluster cluster) {
        long bytes = 0;
        for (TopicImage topic : cluster.checks().metadata().image().topics().topics()) {
            for (var entry : topic.partitions().entrySet()) {
                var partition = new TopicPartition(topic.name(), entry.getKey());
                PartitionRegistration move = entry.getValue();
                for (int target : move.hasLeader() ? move.addingReplicas() : List.<Integer>of()) {
                    bytes += Math.max(0, size(cluster, move.leader(), partition) - size(cluster, target, partition));
                }
            }
        }
        return bytes == 0 ? 0 : Math.ceilDiv(bytes, SETTINGS.maxBytesPerSecond()) + THROTTLE_WINDOW_SECONDS;
    }

    private static long size(SimulatedCluster cluster, int node, TopicPartition partition) {
        SimulatedNode.Process process = cluster.node(node).process();
        SimulatedNode.Broker broker = process == null ? null : process.broker();
        return broker != null && broker.partitions().get(partition) instanceof HostedPartition.Online(Partition it)
                ? it.log().view().sizeInBytes()
                : 0;
    }

    /// Null if every replica of a draining broker has left, or has a reason to stay.
    static @Nullable String complaint(MetadataImage image) {
        var input = new PlanInput(image, Map.of(), SETTINGS, 0, true, Set.of(), Set.of());
        List<Move> moves =
                BalancePlanner.plan(input, BalancePlanner.Scope.DRAINS).moves();
        return moves.isEmpty() ? null : "a drain has not moved " + moves.getFirst();
    }
}
