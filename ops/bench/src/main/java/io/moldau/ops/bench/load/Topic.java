package io.moldau.ops.bench.load;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A topic and where its partitions are led.
///
/// @param leaders in the order of partitions
public record Topic(String name, List<InetSocketAddress> leaders) {

    public Topic {
        leaders = List.copyOf(leaders);
    }

    public int partitions() {
        return leaders.size();
    }

    /// The partitions each node leads.
    Map<InetSocketAddress, List<Integer>> byLeader() {
        Map<InetSocketAddress, List<Integer>> byLeader = new LinkedHashMap<>();
        for (int i = 0; i < leaders.size(); i++) {
            byLeader.computeIfAbsent(leaders.get(i), _ -> new ArrayList<>()).add(i);
        }
        return byLeader;
    }
}
