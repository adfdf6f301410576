package io.moldau.metadata.balance;

import static io.moldau.metadata.balance.LoadedCluster.GIB;
import static io.moldau.metadata.balance.LoadedCluster.MIB;
import static io.moldau.metadata.balance.LoadedCluster.NOW_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.balance.LoadedCluster.Load;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.Placed;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.PlacedRecord.Cause;
import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/// The long form plans 10,000 random clusters for each property.
class BalancePlannerPropertyTest {

    private static final int CLUSTERS_PER_SEED = Boolean.getBoolean("moldau.long") ? 1_000 : 40;

    @Seeds(count = 10)
    void constraintsHoldAndTheNextPlanIsEmpty(long seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < CLUSTERS_PER_SEED; i++) {
            LoadedCluster cluster = anyCluster(random.split());
            PlanInput before = cluster.input();

            BalancePlan plan = cluster.carryOut(cluster.plan());

            plan.moves().forEach(move -> check(move, before));
            assertThat(plan.moves()).extracting(Move::key).doesNotHaveDuplicates();
            checkDisks(before, cluster.input());
            checkDrains(cluster, plan);
            assertThat(cluster.plan().moves()).as("next plan of cluster %d", i).isEmpty();
        }
    }

    private static void check(Move move, PlanInput input) {
        ClusterImage cluster = input.image().cluster();
        PartitionRegistration partition = Objects.requireNonNull(move.key().in(input.image()));
        assertThat(move.to()).doesNotHaveDuplicates().hasSameSizeAs(move.from()).allMatch(cluster::isActive);
        assertThat(move.added()).allMatch(id -> cluster.mode(id).shouldLead());
        if (racks(cluster, List.copyOf(cluster.brokerMap().keySet())) > 1) {
            assertThat(racks(cluster, move.to())).isGreaterThanOrEqualTo(racks(cluster, move.from()));
        }
        assertThat(move.reason()).isNotBlank();
        assertThat(partition.isReassigning()).isFalse();
        if (move.from().stream().noneMatch(input::isDraining)) {
            assertThat(partition.placed().cause()).isNotEqualTo(Cause.MANUAL);
            assertThat(partition.isr()).containsAll(partition.replicas());
        }
    }

    private static long racks(ClusterImage cluster, List<Integer> replicas) {
        return replicas.stream()
                .map(id -> Objects.requireNonNull(cluster.broker(id)).rack())
                .filter(Objects::nonNull)
                .distinct()
                .count();
    }

    private static void checkDisks(PlanInput before, PlanInput after) {
        after.reports()
                .forEach((id, report) -> assertThat(report.getDiskFreeBytes())
                        .isGreaterThanOrEqualTo(Math.min(
                                0,
                                Objects.requireNonNull(before.reports().get(id)).getDiskFreeBytes()
                                        - leaving(before, id))));
    }

    /// The planner counts on the space that running reassignments will free.
    private static long leaving(PlanInput input, int brokerId) {
        var loads = new PartitionLoads(input.image(), input.reports().values());
        long bytes = 0;
        for (TopicImage topic : input.image().topics().topics()) {
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                bytes += entry.getValue().removingReplicas().contains(brokerId)
                        ? loads.bytes(topic.id(), entry.getKey())
                        : 0;
            }
        }
        return bytes;
    }

    private static void checkDrains(LoadedCluster cluster, BalancePlan plan) {
        var left = new ArrayList<String>();
        cluster.forEach((key, partition) -> partition.targetReplicas().stream()
                .filter(id -> !cluster.image().cluster().mode(id).takesReplicas())
                .forEach(id -> left.add(id + " "
                        + Objects.requireNonNull(cluster.image().topics().topic(key.topicId()))
                                .name() + "-"
                        + key.partition())));
        assertThat(plan.blockers().stream().map(blocker -> blocker.brokerId() + " " + blocker.partition()))
                .containsExactlyInAnyOrderElementsOf(left);
    }

    private static LoadedCluster anyCluster(SplittableRandom random) {
        var cluster = new LoadedCluster();
        int brokers = random.nextInt(2, 10);
        int racks = random.nextInt(4);
        for (int id = 0; id < brokers; id++) {
            boolean hasRack = racks > 0 && random.nextInt(20) > 0;
            cluster.broker(id, hasRack ? "r" + random.nextInt(racks + 1) : null, random.nextInt(15) == 0);
            switch (random.nextInt(20)) {
                case 0, 1 -> cluster.drain(id);
                case 2 -> cluster.replay(BrokerMode.DEFAULT.withSlow(true).toRecord(id));
                case 3, 4, 5 -> cluster.disk(id, random.nextLong(20, 200) * GIB);
                default -> {}
            }
        }
        if (random.nextInt(10) == 0) {
            cluster.withoutLeaderBalance();
        }
        for (int topic = random.nextInt(1, 7); topic > 0; topic--) {
            int spread = random.nextInt(1, brokers + 1);
            int factor = random.nextInt(1, Math.min(4, spread) + 1);
            long size = random.nextInt(4) == 0 ? 0 : 1L << random.nextInt(10, 33);
            long rate = random.nextBoolean() ? 0 : 1L << random.nextInt(10, 24);
            for (int i = random.nextInt(1, 30); i > 0; i--) {
                var load = new Load(size + random.nextLong(size + 1), random.nextLong(rate + 1));
                cluster.partition("t" + topic, load, pick(random, spread, factor), it -> anyState(random, it));
            }
        }
        return cluster;
    }

    private static PartitionRecord.Builder anyState(SplittableRandom random, PartitionRecord.Builder partition) {
        int last = partition.getReplicas(partition.getReplicasCount() - 1);
        return switch (random.nextInt(30)) {
            case 0 -> partition.setPlaced(new Placed(Cause.MANUAL, NOW_MS - 1).toRecord());
            case 1 -> partition.getReplicasCount() > 1 ? partition.addRemovingReplicas(last) : partition;
            case 2 ->
                partition.getLeader() < 0 ? partition : partition.clearIsr().addIsr(partition.getLeader());
            default -> partition;
        };
    }

    static List<Integer> pick(SplittableRandom random, int brokers, int count) {
        return random.ints(0, brokers).distinct().limit(count).boxed().toList();
    }

    /// The least possible is what the brokers have above the mean. Evenness needs partitions that are small beside a
    /// broker's share, so these clusters have at least 20 for each broker.
    @Seeds(count = 10)
    void aSkewedClusterBecomesEvenWithAtMostAThirdMoreBytesThanNeeded(long seed) {
        var missed = new ArrayList<Integer>();
        var random = new SplittableRandom(seed);
        for (int i = 0; i < CLUSTERS_PER_SEED; i++) {
            int brokers = random.nextInt(4, 9);
            var cluster = LoadedCluster.of(brokers);
            int partitions = 0;
            for (int topic = 0; partitions < 20 * brokers; topic++) {
                // The last broker is new, and older topics are on fewer of the others.
                int spread = random.nextInt(3, brokers);
                int factor = random.nextInt(1, 4);
                long size = random.nextLong(200, 2_000) * MIB;
                for (int left = random.nextInt(5, 40); left > 0; left--, partitions++) {
                    var load = new Load(size + random.nextLong(size / 2), 0);
                    cluster.partition("t" + topic, load, pick(random, spread, factor), it -> it);
                }
            }
            double mean = LongStream.of(cluster.bytes()).average().orElseThrow();
            double least = LongStream.of(cluster.bytes())
                    .mapToDouble(bytes -> Math.max(0, bytes - mean))
                    .sum();

            BalancePlan plan = cluster.carryOut(cluster.plan());

            double ratio = plan.moves().stream().mapToLong(Move::bytes).sum() / least;
            assertThat(ratio).as("bytes moved in cluster %d", i).isLessThan(1.4);
            assertThat(spread(cluster.bytes())).as("bytes of cluster %d", i).isLessThanOrEqualTo(0.15);
            if (ratio > 1.3 || spread(cluster.leaders()) > 0.1001) {
                missed.add(i);
            }
        }
        // Where large partitions have one replica, even leaders can be at odds with even bytes or few moves.
        assertThat(missed).hasSizeLessThanOrEqualTo(CLUSTERS_PER_SEED / 500);
    }

    /// The largest distance from the mean, as a share of it.
    private static double spread(long[] values) {
        double mean = LongStream.of(values).average().orElseThrow();
        return LongStream.of(values)
                .mapToDouble(value -> Math.abs(value / mean - 1))
                .max()
                .orElseThrow();
    }
}
