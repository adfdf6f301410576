package io.moldau.broker.replica;

import io.moldau.broker.config.ThrottledReplica;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The partitions of a topic whose replicas on this node are throttled (KIP-73).
///
/// @param all every partition
public record ThrottledReplicas(boolean all, Set<Integer> partitions) {

    public static final ThrottledReplicas NONE = new ThrottledReplicas(false, Set.of());

    /// Reads `*`, or pairs of partition and broker.
    public static ThrottledReplicas of(List<String> pairs, int brokerId) {
        if (pairs.isEmpty()) {
            return NONE;
        }
        if (pairs.equals(List.of("*"))) {
            return new ThrottledReplicas(true, Set.of());
        }
        var partitions = new HashSet<Integer>();
        for (String pair : pairs) {
            ThrottledReplica replica = ThrottledReplica.parse(pair);
            if (replica != null && replica.broker() == brokerId) {
                partitions.add(replica.partition());
            }
        }
        return new ThrottledReplicas(false, Set.copyOf(partitions));
    }

    boolean contains(int partition) {
        return all || partitions.contains(partition);
    }
}
