package io.moldau.broker.share;

import io.moldau.common.TopicPartition;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Since when a work queue's reads at one offset have failed. Updated by its background step; any thread reads.
final class ReadStall {
    /// Longer than a download or a repair usually takes.
    private static final long HAZARD_NANOS = TimeUnit.SECONDS.toNanos(15);

    private record Failure(long offset, String reason, long sinceNanos) {}

    private volatile @Nullable Failure first;

    /// The first reason stays, because each change of a hazard is logged.
    ///
    /// @param problem null if the read succeeded
    void update(long offset, @Nullable String problem, long nowNanos) {
        Failure known = first;
        if (problem == null) {
            first = null;
        } else if (known == null || known.offset() != offset) {
            first = new Failure(offset, problem, nowNanos);
        }
    }

    /// The text of a hazard; null if there is no cause for one.
    ///
    /// @param position the next offset to read, which DeleteRecords can move too
    @Nullable
    String describe(String groupId, TopicPartition partition, long position, long nowNanos) {
        Failure known = first;
        if (known == null || known.offset() != position || nowNanos - known.sinceNanos() < HAZARD_NANOS) {
            return null;
        }
        return "The work queue '" + groupId + "' cannot read offset " + position + " of " + partition + " ("
                + known.reason()
                + "), so later records wait. Bring the other replicas and tiered storage online; this broker's log has"
                + " details. If no intact copy exists, stop the consumers and skip those records with 'moldau groups"
                + " reset-offsets', which also drops the group's unfinished records before them.";
    }
}
