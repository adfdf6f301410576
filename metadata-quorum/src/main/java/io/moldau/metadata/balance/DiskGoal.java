package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.List;

/// Takes a broker whose disks are over 85 % full down to 80 %, as far as others stay below that.
final class DiskGoal implements Goal {

    private static final double FULL = 0.85;

    @Override
    public void apply(ClusterModel cluster) {
        for (BrokerModel from : cluster.brokers(broker -> !broker.draining && broker.diskShare(0) > FULL)) {
            var why = new Why(
                    Cause.DISK,
                    "the disks of broker " + from.id + " are " + Math.round(100 * from.diskShare(0)) + " % full");
            // Where other files fill the disk, moving small replicas would empty the broker and free nothing.
            long smallest = Math.max(1, from.bytes < from.diskBytes / 20 ? from.diskBytes / 100 : 0);
            List<PartitionModel> candidates = Targets.largestFirst(
                    from.partitions(it -> it.freedom.allows(Freedom.REPAIR) && it.bytes >= smallest));
            // First those that are no larger than needed; then the smallest of the others.
            for (PartitionModel partition : candidates) {
                if (from.diskShare(-partition.bytes) >= BrokerModel.DISK_TARGET) {
                    move(cluster, partition, from, why);
                }
            }
            for (PartitionModel partition : candidates.reversed()) {
                if (from.diskShare(0) > FULL && partition.has(from)) {
                    move(cluster, partition, from, why);
                }
            }
        }
    }

    private static void move(ClusterModel cluster, PartitionModel partition, BrokerModel from, Why why) {
        BrokerModel to = Targets.best(
                cluster,
                partition,
                from,
                it -> cluster.input.reports().containsKey(it.id)
                        && it.diskShare(partition.bytes) <= BrokerModel.DISK_TARGET
                        && cluster.mayMove(partition, from, it));
        if (to != null) {
            cluster.move(partition, from, to, why);
        }
    }
}
