package io.moldau.metadata.balance;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses the broker for a replica that has to move.
final class Targets {

    /// Added to each replica's size, so that empty ones are spread too.
    private static final long NOMINAL_BYTES = 1 << 20;

    private Targets() {}

    /// Prefers, in this order: a broker that is not avoided, more racks, a disk that stays below its target, and the
    /// fewest bytes, where replicas of the same topic count twice.
    ///
    /// @return null if no broker is allowed
    static @Nullable BrokerModel best(
            ClusterModel cluster, PartitionModel partition, BrokerModel from, Predicate<BrokerModel> allowed) {
        BrokerModel best = null;
        int bestRank = Integer.MAX_VALUE;
        long bestLoad = Long.MAX_VALUE;
        for (BrokerModel to : cluster.brokers) {
            if (!allowed.test(to)) {
                continue;
            }
            int rank = (to.avoided ? 6 : 0)
                    + 2 * (1 - partition.rackGain(from, to))
                    + (to.diskShare(partition.bytes) <= BrokerModel.DISK_TARGET ? 0 : 1);
            long load = to.bytes
                    + to.replicas * NOMINAL_BYTES
                    + partition.topic.replicasOn(to) * (partition.bytes + NOMINAL_BYTES);
            if (rank < bestRank || (rank == bestRank && load < bestLoad)) {
                best = to;
                bestRank = rank;
                bestLoad = load;
            }
        }
        return best;
    }

    static List<PartitionModel> largestFirst(List<PartitionModel> partitions) {
        partitions.sort((a, b) -> Long.compare(b.bytes, a.bytes));
        return partitions;
    }
}
