package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evens out the brokers' bytes. It starts for a broker outside the [ByteBand] and goes on until that broker is
/// within 5 % of the mean. Bytes move only from above the mean to below it, which keeps their sum near the least
/// possible.
final class BytesGoal implements Goal {

    private static final double CLOSE = 0.05;

    /// How much more than the larger of surplus and deficit a replica may have, where no smaller one helps.
    private static final double OVERSHOOT = 1.25;

    private enum Round {
        /// No broker passes the mean, and the topic gets more even.
        SPREADING,
        /// No broker passes the mean.
        FITTING,
        OVERSHOOTING
    }

    @Override
    public void apply(ClusterModel cluster) {
        ByteBand band = ByteBand.of(cluster);
        var uneven = new BitSet();
        cluster.brokers(broker -> broker.target && band.excess(broker.bytes) > 0)
                .forEach(broker -> uneven.set(broker.index));
        if (uneven.isEmpty()) {
            return;
        }
        var run = new Run(cluster, band, uneven);
        for (Round round : Round.values()) {
            cluster.brokers(broker -> broker.target && broker.bytes > band.mean()).stream()
                    .sorted(Comparator.comparingLong(broker -> -broker.bytes))
                    .toList()
                    .forEach(from -> run.unload(from, round));
        }
    }

    /// @param uneven the brokers that were outside the band at the start, by index
    private record Run(ClusterModel cluster, ByteBand band, BitSet uneven) {

        void unload(BrokerModel from, Round round) {
            List<BrokerModel> targets =
                    cluster.brokers(to -> to.target && to.bytes < band.mean() && isWanted(from, to));
            if (targets.isEmpty()) {
                return;
            }
            List<PartitionModel> candidates = Targets.largestFirst(from.partitions(it ->
                    it.freedom == Freedom.ALL && it.bytes > band.negligible() && !cluster.isPinnedLeader(it, from)));
            long before = from.bytes;
            for (PartitionModel partition : round == Round.OVERSHOOTING ? candidates.reversed() : candidates) {
                BrokerModel to = emptiest(partition, from, targets, round);
                if (to != null) {
                    String reason = "broker " + from.id + " has " + Amounts.bytes(before) + " and broker " + to.id
                            + " has " + Amounts.bytes(to.bytes) + "; the mean is " + Amounts.bytes(band.mean());
                    cluster.move(partition, from, to, new Why(Cause.BYTES, reason));
                }
            }
        }

        private @Nullable BrokerModel emptiest(
                PartitionModel partition, BrokerModel from, List<BrokerModel> targets, Round round) {
            if (from.bytes - band.mean() < (round == Round.OVERSHOOTING ? 1 : partition.bytes)) {
                return null;
            }
            BrokerModel best = null;
            for (BrokerModel to : targets) {
                if ((best == null || to.bytes < best.bytes)
                        && helps(partition, from, to, round)
                        && cluster.mayMove(partition, from, to)) {
                    best = to;
                }
            }
            return best;
        }

        private boolean isWanted(BrokerModel from, BrokerModel to) {
            return isFar(from) || isFar(to);
        }

        private boolean isFar(BrokerModel broker) {
            return uneven.get(broker.index) && Math.abs(broker.bytes - band.mean()) > band.mean() * CLOSE;
        }

        private boolean helps(PartitionModel partition, BrokerModel from, BrokerModel to, Round round) {
            long size = partition.bytes;
            long deficit = band.mean() - to.bytes;
            if (round != Round.OVERSHOOTING) {
                return size <= deficit
                        && isWanted(from, to)
                        && (round == Round.FITTING
                                || partition.topic.replicasOn(to) < partition.topic.replicasOn(from));
            }
            long excess = band.excess(from.bytes) + band.excess(to.bytes);
            return deficit > 0
                    && size <= OVERSHOOT * Math.max(from.bytes - band.mean(), deficit)
                    && size <= 0.75 * (from.bytes - to.bytes)
                    && band.excess(from.bytes - size) + band.excess(to.bytes + size) < excess;
        }
    }
}
