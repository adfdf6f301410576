package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Passes leadership between brokers that share no suitable partition, through brokers in between: each of those
/// takes one partition and gives another away.
final class LeaderChains {

    private final ClusterModel cluster;

    /// Brokers from which no chain leads to one with fewer leaders.
    private final BitSet exhausted = new BitSet();

    LeaderChains(ClusterModel cluster) {
        this.cluster = cluster;
    }

    /// Takes one leader from the broker by the shortest chain. Call it for the brokers with the most leaders first.
    ///
    /// @return false if no broker with at least two fewer can be reached
    boolean relieve(BrokerModel from, Function<BrokerModel, Why> why) {
        var reachedBy = new HashMap<Integer, PartitionModel>();
        var visited = (BitSet) exhausted.clone();
        var open = new ArrayDeque<>(List.of(from));
        visited.set(from.index);
        while (!open.isEmpty()) {
            BrokerModel giver = open.removeFirst();
            for (PartitionModel partition :
                    giver.partitions(it -> it.isLedBy(giver) && it.freedom.allows(Freedom.LEADER))) {
                for (BrokerModel taker : partition.replicas) {
                    if (!taker.leads || visited.get(taker.index)) {
                        continue;
                    }
                    visited.set(taker.index);
                    reachedBy.put(taker.id, partition);
                    open.add(taker);
                    if (from.leaders - taker.leaders >= 2) {
                        pass(taker, reachedBy, why.apply(taker));
                        return true;
                    }
                }
            }
        }
        exhausted.or(visited);
        return false;
    }

    private void pass(BrokerModel last, Map<Integer, PartitionModel> reachedBy, Why why) {
        BrokerModel taker = last;
        for (PartitionModel link = reachedBy.get(taker.id); link != null; link = reachedBy.get(taker.id)) {
            BrokerModel giver = link.leader();
            cluster.lead(link, taker, why);
            taker = giver;
        }
    }
}
