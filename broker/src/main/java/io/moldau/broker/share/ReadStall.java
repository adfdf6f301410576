package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicPartition;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Since when a work queue's reads at one offset have failed. One writer at a time; any thread reads.
final class ReadStall {
    /// Longer than a download or a repair usually takes.
    static final long HAZARD_NANOS = TimeUnit.SECONDS.toNanos(15);

    private record Failure(long offset, String reason, long oversizedEnd, long sinceNanos, long lastNanos) {}

    private volatile @Nullable Failure first;

    /// The first reason stays, because each change of a hazard is logged.
    ///
    /// @param problem null if the read succeeded
    void update(long offset, @Nullable String problem, long nowNanos) {
        update(offset, problem, -1, nowNanos);
    }

    /// @param oversizedEnd the offset after a batch that this node cannot decompress; -1 for any other problem
    void update(long offset, @Nullable String problem, long oversizedEnd, long nowNanos) {
        Failure known = first;
        if (problem == null) {
            first = null;
        } else if (known == null || known.offset() != offset || known.oversizedEnd() < oversizedEnd) {
            first = new Failure(offset, problem, oversizedEnd, nowNanos, nowNanos);
        } else {
            first = new Failure(offset, known.reason(), known.oversizedEnd(), known.sinceNanos(), nowNanos);
        }
    }

    /// -1 if the last read succeeded.
    long offset() {
        Failure known = first;
        return known == null ? -1 : known.offset();
    }

    /// The text of a hazard; null if there is no cause for one.
    @Nullable
    String describe(String groupId, Partition partition) {
        Failure known = first;
        if (known == null || known.lastNanos() - known.sinceNanos() < HAZARD_NANOS) {
            return null;
        }
        TopicPartition name = partition.topicPartition();
        String cause = "The work queue '" + groupId + "' waits because it cannot read offset " + known.offset() + " of "
                + name + " (" + known.reason() + ").";
        if (known.oversizedEnd() >= 0) {
            return cause + " The queue needs the keys or headers of that batch. Give this broker a larger heap, or move"
                    + " the leadership to one that has it. If neither helps, " + deletion(name, known.oversizedEnd());
        }
        String lastResort = partition.log().damages().stream()
                .filter(range -> range.holds(known.offset()))
                .findFirst()
                .map(range -> " If no intact copy exists, " + deletion(name, range.toOffset()))
                .orElse("");
        return cause + " Bring the other replicas and tiered storage online; this broker's log has details."
                + lastResort;
    }

    private static String deletion(TopicPartition name, long end) {
        return "'moldau topics delete-records " + name.topic() + " -p " + name.partition() + " --before-offset " + end
                + " --execute' ends the wait. It deletes the intact records below that offset too, for all consumers.";
    }
}
