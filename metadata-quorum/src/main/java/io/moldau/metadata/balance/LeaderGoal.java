package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Evens out the preferred leaders once a broker is more than 10 %, and more than two, from the mean. It reorders
/// replicas, which copies nothing. Where that is not enough, as for a new broker, it moves the smallest replicas.
///
/// @param copies whether replicas may move
record LeaderGoal(boolean copies) implements Goal {

    private static final double TOLERANCE = 0.10;
    private static final int SMALL_DIFFERENCE = 2;

    @Override
    public void apply(ClusterModel cluster) {
        List<BrokerModel> members = cluster.brokers(broker -> broker.leads);
        double mean =
                members.stream().mapToInt(broker -> broker.leaders).average().orElse(0);
        if (!cluster.input.movesLeaders() || members.stream().noneMatch(broker -> isUneven(broker, mean))) {
            return;
        }
        // Busy partitions last: their clients notice a new leader most, and they decide the throughput.
        List<PartitionModel> candidates = cluster.partitions.stream()
                .filter(partition -> partition.freedom.allows(Freedom.LEADER) && partition.leader().leads)
                .sorted(Comparator.comparingLong(partition -> partition.bytesPerSecond))
                .toList();
        reorder(
                cluster,
                candidates,
                mean,
                (partition, to) -> crossesMean(partition, to, mean)
                        && partition.topic.leadersOn(to) < partition.topic.leadersOn(partition.leader()));
        reorder(cluster, candidates, mean, (partition, to) -> crossesMean(partition, to, mean));
        reorder(cluster, candidates, mean, (_, _) -> true);
        var chains = new LeaderChains(cluster);
        for (BrokerModel from : members.stream()
                .sorted(Comparator.comparingInt(it -> -it.leaders))
                .toList()) {
            boolean relieved = true;
            while (relieved && from.leaders > mean * (1 + TOLERANCE / 2)) {
                relieved = chains.relieve(from, to -> why(from, to, mean));
            }
        }
        if (copies) {
            moveReplicas(cluster, candidates, members, mean);
        }
    }

    private static boolean isUneven(BrokerModel broker, double mean) {
        return Math.abs(broker.leaders - mean) > Math.max(mean * TOLERANCE, SMALL_DIFFERENCE);
    }

    private static boolean crossesMean(PartitionModel partition, BrokerModel to, double mean) {
        return partition.leader().leaders > mean && to.leaders < mean;
    }

    private static void reorder(
            ClusterModel cluster,
            List<PartitionModel> candidates,
            double mean,
            BiPredicate<PartitionModel, BrokerModel> wanted) {
        int before;
        do {
            before = cluster.changes();
            for (PartitionModel partition : candidates) {
                BrokerModel best = null;
                for (BrokerModel to : partition.replicas) {
                    if (to.leads
                            && partition.leader().leaders - to.leaders >= 2
                            && (best == null || to.leaders < best.leaders)
                            && wanted.test(partition, to)) {
                        best = to;
                    }
                }
                if (best != null) {
                    cluster.lead(partition, best, why(partition.leader(), best, mean));
                }
            }
        } while (cluster.changes() > before);
    }

    private static void moveReplicas(
            ClusterModel cluster, List<PartitionModel> candidates, List<BrokerModel> members, double mean) {
        var uneven = new BitSet();
        members.stream().filter(broker -> isUneven(broker, mean)).forEach(broker -> uneven.set(broker.index));
        if (uneven.isEmpty()) {
            return;
        }
        ByteBand band = ByteBand.of(cluster);
        List<PartitionModel> smallestFirst = candidates.stream()
                .filter(partition -> partition.freedom == Freedom.ALL)
                .sorted(Comparator.comparingLong(partition -> partition.bytes))
                .toList();
        for (boolean spreading : new boolean[] {true, false}) {
            List<BrokerModel> below =
                    members.stream().filter(broker -> broker.leaders < mean).toList();
            for (PartitionModel partition : smallestFirst) {
                BrokerModel from = partition.leader();
                if (!from.target || from.leaders <= mean) {
                    continue;
                }
                BrokerModel best = null;
                for (BrokerModel to : below) {
                    if ((uneven.get(from.index) || uneven.get(to.index))
                            && to.leaders < mean
                            && from.leaders - to.leaders >= 2
                            && (best == null || to.leaders < best.leaders)
                            && keepsBytes(band, partition, from, to)
                            && cluster.mayMove(partition, from, to)
                            && (!spreading || partition.topic.leadersOn(to) < partition.topic.leadersOn(from))) {
                        best = to;
                    }
                }
                if (best != null) {
                    cluster.move(partition, from, best, why(from, best, mean));
                }
            }
        }
        for (BrokerModel from : members) {
            for (BrokerModel to : members) {
                boolean moved = true;
                while (moved
                        && from.target
                        && from.leaders > mean
                        && to.leaders < mean
                        && (isUneven(from, mean) || isUneven(to, mean))) {
                    moved = exchange(cluster, band, from, to, why(from, to, mean));
                }
            }
        }
    }

    /// Where the bytes are in the way: moves the smallest leader, and a follower of about its size the other way.
    private static boolean exchange(ClusterModel cluster, ByteBand band, BrokerModel from, BrokerModel to, Why why) {
        PartitionModel leader = smallest(from, it -> it.isLedBy(from) && cluster.mayMove(it, from, to));
        if (leader == null) {
            return false;
        }
        PartitionModel follower = smallest(
                to,
                it -> !it.isLedBy(to)
                        && band.permits(from.bytes, from.bytes - leader.bytes + it.bytes)
                        && band.permits(to.bytes, to.bytes + leader.bytes - it.bytes)
                        && cluster.mayMove(it, to, from));
        if (follower == null) {
            return false;
        }
        cluster.move(leader, from, to, why);
        cluster.move(
                follower, to, from, new Why(why.cause(), "in exchange for " + leader.name() + ": " + why.reason()));
        return true;
    }

    private static @Nullable PartitionModel smallest(BrokerModel broker, Predicate<PartitionModel> wanted) {
        return broker.partitions(it -> it.freedom == Freedom.ALL && wanted.test(it)).stream()
                .min(Comparator.comparingLong(it -> it.bytes))
                .orElse(null);
    }

    private static boolean keepsBytes(ByteBand band, PartitionModel partition, BrokerModel from, BrokerModel to) {
        return partition.bytes <= band.negligible()
                || (band.permits(from.bytes, from.bytes - partition.bytes)
                        && band.permits(to.bytes, to.bytes + partition.bytes));
    }

    private static Why why(BrokerModel from, BrokerModel to, double mean) {
        return new Why(
                Cause.LEADERS,
                "broker " + from.id + " leads " + from.leaders + " partitions and broker " + to.id + " leads "
                        + to.leaders + "; the mean is " + Math.round(mean));
    }
}
