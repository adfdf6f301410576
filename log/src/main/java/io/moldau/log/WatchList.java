package io.moldau.log;

import io.moldau.common.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The few logs that [need watching][PartitionLog#needsWatching], so that a node at rest does not ask all of them
/// several times a second. Thread-safe.
public final class WatchList {

    private final Set<TopicPartition> listed = ConcurrentHashMap.newKeySet();

    /// To be called after a change by which the log may have come to need it.
    public void add(TopicPartition partition) {
        listed.add(partition);
    }

    /// Those that need it now. The others leave the list.
    ///
    /// @param logs finds a partition's log, if it has one
    public synchronized List<PartitionLog> current(Function<TopicPartition, @Nullable PartitionLog> logs) {
        if (listed.isEmpty()) {
            return List.of();
        }
        List<PartitionLog> watched = new ArrayList<>();
        for (TopicPartition partition : List.copyOf(listed)) {
            // Before the look, so that a change which the look misses lists the log again.
            listed.remove(partition);
            PartitionLog log = logs.apply(partition);
            if (log != null && log.needsWatching()) {
                listed.add(partition);
                watched.add(log);
            }
        }
        return watched;
    }
}
