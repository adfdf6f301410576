package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.Arrays;

/// Spreads each partition over as many racks as it can have.
final class RackGoal implements Goal {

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
        for (PartitionModel partition : cluster.partitions) {
            // Followers first, so that the leader stays.
            for (int i = partition.replicas.length - 1; i >= 0 && partition.freedom.allows(Freedom.REPAIR); i--) {
                BrokerModel from = partition.replicas[i];
                if (from.rack != null && !partition.isOnlyInRack(from, from) && racksOf(partition) < racks) {
                    spread(cluster, partition, from);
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

    private static void spread(ClusterModel cluster, PartitionModel partition, BrokerModel from) {
        BrokerModel to = Targets.best(
                cluster,
                partition,
                from,
                it -> partition.rackGain(from, it) > 0 && cluster.mayMove(partition, from, it));
        if (to != null && !cluster.isPinnedLeader(partition, from)) {
            cluster.move(partition, from, to, new Why(Cause.RACKS, "two replicas are in rack " + from.rack));
        }
    }
}
