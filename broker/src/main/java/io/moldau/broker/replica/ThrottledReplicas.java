package io.moldau.broker.replica;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
            Replica replica = Replica.parse(pair);
            if (replica != null && replica.broker() == brokerId) {
                partitions.add(replica.partition());
            }
        }
        return new ThrottledReplicas(false, Set.copyOf(partitions));
    }

    /// Whether [#of] can read every entry.
    public static boolean isValid(List<String> pairs) {
        return pairs.equals(List.of("*")) || pairs.stream().allMatch(pair -> Replica.parse(pair) != null);
    }

    private record Replica(int partition, int broker) {

        private static final Pattern PAIR = Pattern.compile("0*([0-9]{1,10}):0*([0-9]{1,10})");

        static @Nullable Replica parse(String pair) {
            Matcher numbers = PAIR.matcher(pair);
            if (!numbers.matches()) {
                return null;
            }
            long partition = Long.parseLong(numbers.group(1));
            long broker = Long.parseLong(numbers.group(2));
            return Math.max(partition, broker) > Integer.MAX_VALUE ? null : new Replica((int) partition, (int) broker);
        }
    }

    boolean contains(int partition) {
        return all || partitions.contains(partition);
    }
}
