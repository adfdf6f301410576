package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Relieves brokers whose network traffic is more than 25 % above the mean. A busy partition goes to a quiet
/// broker, and quiet partitions go the other way as far as leaders and bytes need it to stay even.
///
/// @param copies whether replicas may move
record ThroughputGoal(boolean copies) implements Goal {

    private static final double HOT = 1.25;
    private static final double CLOSE = 1.10;

    /// Bounds of the search for one exchange.
    private static final int PARTITIONS_TRIED = 32;

    private static final int BROKERS_TRIED = 4;
    private static final int RETURNED_REPLICAS = 8;

    @Override
    public void apply(ClusterModel cluster) {
        List<BrokerModel> members = cluster.brokers(broker -> broker.leads && broker.target);
        double mean =
                members.stream().mapToLong(broker -> broker.traffic).average().orElse(0);
        long least = cluster.input.settings().minBytesPerSecond();
        ByteBand band = ByteBand.of(cluster);
        for (BrokerModel from : members) {
            if (from.traffic > mean * HOT && from.traffic - mean > least) {
                String reason = "broker " + from.id + " has " + Amounts.bytes(from.traffic)
                        + "/s of traffic; the mean is " + Amounts.bytes((long) mean) + "/s";
                var exchange = new Exchange(cluster, band, from, new Why(Cause.THROUGHPUT, reason), copies);
                boolean relieved = true;
                while (relieved && from.traffic > mean * CLOSE) {
                    relieved = exchange.relieve(members);
                }
            }
        }
    }

    private record Exchange(ClusterModel cluster, ByteBand band, BrokerModel hot, Why why, boolean copies) {

        /// Makes one exchange, by preference one that copies nothing. Returns false if it finds none.
        boolean relieve(List<BrokerModel> members) {
            // A partition that is a tiny part of the load, or tiny beside the busiest, is not worth a move.
            long most = hot.partitions(_ -> true).stream()
                    .mapToLong(it -> it.traffic(it.isLedBy(hot)))
                    .max()
                    .orElse(0);
            long least = Math.max(1, Math.max(hot.traffic / 200, most / 10));
            List<PartitionModel> busiest =
                    hot.partitions(it -> it.traffic(true) >= least && it.freedom.allows(Freedom.LEADER));
            busiest.sort(Comparator.comparingLong(it -> -it.traffic(it.isLedBy(hot))));
            List<BrokerModel> quietest = members.stream()
                    .filter(broker -> broker.traffic < hot.traffic)
                    .sorted(Comparator.comparingLong(broker -> broker.traffic))
                    .toList();
            return attempt(busiest, quietest, false) || (copies && attempt(busiest, quietest, true));
        }

        private boolean attempt(List<PartitionModel> busiest, List<BrokerModel> quietest, boolean copy) {
            int tried = 0;
            for (PartitionModel partition : busiest) {
                long shifted = partition.traffic(partition.isLedBy(hot)) - (copy ? 0 : partition.traffic(false));
                if (tried == PARTITIONS_TRIED) {
                    return false;
                }
                List<BrokerModel> targets = quietest.stream()
                        .filter(to ->
                                to.traffic + shifted + shifted / 2 <= hot.traffic && isAllowed(partition, to, copy))
                        .limit(BROKERS_TRIED)
                        .toList();
                tried += targets.isEmpty() ? 0 : 1;
                for (BrokerModel to : targets) {
                    if (exchange(partition, to, copy, shifted)) {
                        return true;
                    }
                }
            }
            return false;
        }

        private boolean isAllowed(PartitionModel partition, BrokerModel to, boolean copy) {
            return copy
                    ? mayCopy(partition, hot, to)
                    : cluster.input.movesLeaders() && partition.isLedBy(hot) && partition.has(to);
        }

        private boolean mayCopy(PartitionModel partition, BrokerModel from, BrokerModel to) {
            return copies
                    && partition.freedom == Freedom.ALL
                    && !cluster.isPinnedLeader(partition, from)
                    && cluster.mayMove(partition, from, to);
        }

        private boolean exchange(PartitionModel partition, BrokerModel to, boolean copy, long shifted) {
            int start = cluster.changes();
            long traffic = hot.traffic;
            long hotBytes = hot.bytes;
            long otherBytes = to.bytes;
            int leaderGap = Math.abs(hot.leaders - to.leaders);
            BooleanSupplier bytesEven = () -> band.permits(hotBytes, hot.bytes) && band.permits(otherBytes, to.bytes);
            if (copy) {
                cluster.move(partition, hot, to, why);
            } else {
                cluster.lead(partition, to, why);
            }
            var back = new Why(Cause.THROUGHPUT, "in exchange for " + partition.name() + ": " + why.reason());
            if (Math.abs(hot.leaders - to.leaders) > leaderGap) {
                returnLeader(to, partition, back);
            }
            if (!bytesEven.getAsBoolean()) {
                returnBytes(to, partition, otherBytes, bytesEven, back);
            }
            if (Math.abs(hot.leaders - to.leaders) <= leaderGap
                    && bytesEven.getAsBoolean()
                    && Math.max(hot.traffic, to.traffic) <= traffic - Math.max(1, shifted / 4)) {
                return true;
            }
            cluster.undoTo(start);
            return false;
        }

        private void returnLeader(BrokerModel from, PartitionModel moved, Why back) {
            List<PartitionModel> led = from.partitions(it -> it.isLedBy(from)
                    && it.bytesPerSecond < moved.bytesPerSecond
                    && it.freedom.allows(Freedom.LEADER)
                    && (it.has(hot) || mayCopy(it, from, hot)));
            led.stream()
                    .min(Comparator.<PartitionModel, Boolean>comparing(
                                    it -> it.bytesPerSecond > moved.bytesPerSecond / 4)
                            .thenComparingLong(it -> it.has(hot) ? it.bytesPerSecond : Long.MAX_VALUE)
                            .thenComparingLong(it -> Math.abs(it.bytes - (moved.has(hot) ? 0 : moved.bytes))))
                    .ifPresent(it -> {
                        if (it.has(hot)) {
                            cluster.lead(it, hot, back);
                        } else {
                            cluster.move(it, from, hot, back);
                        }
                    });
        }

        private void returnBytes(BrokerModel from, PartitionModel moved, long had, BooleanSupplier even, Why back) {
            int returned = 0;
            for (PartitionModel partition : Targets.largestFirst(from.partitions(it -> !it.isLedBy(from)
                    && it.bytes > band.negligible()
                    && it.bytesPerSecond <= moved.bytesPerSecond / 4))) {
                if (returned == RETURNED_REPLICAS || even.getAsBoolean()) {
                    return;
                }
                if (partition.bytes <= from.bytes - had + band.tolerance() / 2 && mayCopy(partition, from, hot)) {
                    cluster.move(partition, from, hot, back);
                    returned++;
                }
            }
        }
    }
}
