package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.Arrays;

/// Spreads each partition over as many racks as it can have, without overloading a small rack.
final class RackGoal implements Goal {

    /// One broker in a new or misspelled rack would otherwise get a replica of every partition.
    private static final int MAX_TIMES_MEAN = 2;

    @Override
    public void apply(ClusterModel cluster) {
        long racks = cluster.brokers.stream()
                .filter(broker -> broker.target && broker.rack != null)
                .map(broker -> broker.rack)
                .distinct()
                .count();
        if (racks < 2) {
            return;
        }
        long replicas =
                cluster.brokers.stream().mapToLong(broker -> broker.replicas).sum();
        long maxReplicas = MAX_TIMES_MEAN
                * Math.ceilDiv(
                        replicas, cluster.brokers(broker -> broker.target).size());
        for (PartitionModel partition : cluster.partitions) {
            // Followers first, so that the leader stays.
            for (int i = partition.replicas.length - 1; i >= 0 && partition.freedom.allows(Freedom.REPAIR); i--) {
                BrokerModel from = partition.replicas[i];
                if (from.rack != null && !partition.isOnlyInRack(from, from) && racksOf(partition) < racks) {
                    spread(cluster, partition, from, maxReplicas);
                }
            }
        }
    }

    private static long racksOf(PartitionModel partition) {
        return Arrays.stream(partition.replicas)
                .filter(broker -> broker.target && broker.rack != null)
                .map(broker -> broker.rack)
                .distinct()
                .count();
    }

    private static void spread(ClusterModel cluster, PartitionModel partition, BrokerModel from, long maxReplicas) {
        BrokerModel to = Targets.best(
                cluster,
                partition,
                from,
                it -> it.replicas < maxReplicas
                        && partition.rackGain(from, it) > 0
                        && cluster.mayMove(partition, from, it));
        if (to != null && !cluster.isPinnedLeader(partition, from)) {
            cluster.move(partition, from, to, new Why(Cause.RACKS, "two replicas are in rack " + from.rack));
        }
    }
}
