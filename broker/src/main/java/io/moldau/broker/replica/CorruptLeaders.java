package io.moldau.broker.replica;

import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the leadership away from a replica with corrupt records that another one can serve but not repair.
///
/// The protocol has no request for that. The replica reports its log as lost (KIP-858) until another one leads, and
/// then rejoins the ISR with all its files. Used by one thread.
public final class CorruptLeaders {

    private static final Logger LOG = LoggerFactory.getLogger(CorruptLeaders.class);

    /// If every replica has such a range they take turns, so that consumers get past each.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LogDirs logs;
    private final PartitionRegistry partitions;
    private final DirectoryAssignments assignments;
    private final Time time;
    private final Set<TopicPartition> resigning = new HashSet<>();
    private final Map<TopicPartition, Long> resignedNanos = new HashMap<>();

    public CorruptLeaders(LogDirs logs, PartitionRegistry partitions, DirectoryAssignments assignments, Time time) {
        this.logs = logs;
        this.partitions = partitions;
        this.assignments = assignments;
        this.time = time;
    }

    /// To be called from time to time.
    public void check() {
        long now = time.nanoseconds();
        for (TopicPartition partition : Set.copyOf(resigning)) {
            if (!leadsAndHasSuccessor(partition)) {
                resigning.remove(partition);
                resignedNanos.put(partition, now);
                assignments.found(partition);
            }
        }
        resignedNanos.values().removeIf(at -> now - at >= PAUSE_NANOS);
        for (PartitionLog log : logs.watchedLogs()) {
            TopicPartition partition = log.topicPartition();
            if (log.isReadableOnlyElsewhere()
                    && !resignedNanos.containsKey(partition)
                    && leadsAndHasSuccessor(partition)
                    && resigning.add(partition)) {
                LOG.warn("Giving up the leadership, as corrupt records cannot be repaired yet partition={}", partition);
                assignments.lostLog(partition);
            }
        }
    }

    private boolean leadsAndHasSuccessor(TopicPartition partition) {
        PartitionRegistration registration = partitions.registration(partition);
        int localId = partitions.localId();
        return registration != null
                && registration.leader() == localId
                && registration.isr().stream()
                        .anyMatch(id ->
                                id != localId && partitions.image().cluster().isActive(id));
    }
}
