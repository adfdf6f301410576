package io.moldau.sim;

import io.moldau.metadata.partition.PartitionRegistration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Sequences of faults around a late ISR proposal, which the [Nemesis] draws only once in hundreds of seeds. The seeds
/// from [#FIRST_SEED] on play one each, with every checker on.
final class Ambush {

    static final long FIRST_SEED = 500_000;
    static final long LATE_SHRINK = FIRST_SEED;
    static final long LATE_EXPANSION = FIRST_SEED + 1;

    /// The longest sequence has ended by then.
    static final int SECONDS = 20;

    private final SimulatedCluster cluster;
    private final SimulatedNetwork network;
    private final SplittableRandom random;

    Ambush(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.network = cluster.network();
        this.random = cluster.scheduler().split();
    }

    void start(long seed) {
        after(4_000, () -> {
            var topic = Objects.requireNonNull(
                    cluster.checks().metadata().image().topics().topic(SimulatedCluster.topic(0)));
            PartitionRegistration partition = Objects.requireNonNull(topic.partition(0));
            int leader = partition.leader();
            List<Integer> followers =
                    partition.replicas().stream().filter(it -> it != leader).toList();
            int first = random.nextInt(2);
            if (seed % 2 == LATE_SHRINK % 2) {
                lateShrink(leader, followers.get(first), followers.get(1 - first));
            } else {
                lateExpansion(leader, cluster.node(followers.get(first)));
            }
        });
    }

    /// The proposal that removes one follower arrives after its retry, and after the other follower was removed too.
    private void lateShrink(int leader, int first, int second) {
        cluster.log().note(null, "late shrink", "", leader, first, second);
        network.cut(first, leader);
        network.hold(leader, ControllerLink.ALTER_PARTITION, nanos(3_000), nanos(12_000));
        after(5_500, () -> network.cut(second, leader));
    }

    /// The proposal that adds a follower arrives after that follower has lost its power and registered again.
    private void lateExpansion(int leader, SimulatedNode follower) {
        cluster.log().note(null, "late expansion", "", leader, follower.id());
        network.cut(follower.id(), leader);
        after(3_500, () -> {
            network.hold(leader, ControllerLink.ALTER_PARTITION, nanos(9_000), nanos(9_000));
            network.heal(follower.id(), leader);
        });
        after(6_500, () -> {
            network.cut(follower.id(), leader);
            cluster.crash(follower, SimulatedNode.End.POWER_LOST_CLEAN);
            after(100, follower::start);
        });
    }

    private void after(int ms, Runnable step) {
        cluster.scheduler().after(nanos(ms + random.nextInt(300)), null, "ambush", step);
    }

    private static long nanos(int ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
