package io.moldau.broker.share;

import io.moldau.broker.share.RecordRun.Lock;
import org.jspecify.annotations.Nullable;

/// An unfinished record in a [QueueWindow], which alone changes its stage and its links.
final class QueuedRecord {

    enum Stage {
        /// Behind an earlier record with its key.
        BLOCKED,
        /// Until `notBeforeNanos`.
        HELD,
        READY,
        LOCKED,
        /// Expired or exhausted without a lock; it ends when that is stored.
        ENDING
    }

    final RecordFacts facts;

    /// Whether its state is stored with the [DelayedRecords].
    final boolean delayed;

    private final int loadedDeliveries;

    Stage stage = Stage.BLOCKED;
    int deliveries;
    long notBeforeNanos;

    @Nullable
    Lock lock;

    /// What it becomes when a pending change is stored; null if there is none.
    @Nullable
    RecordState next;

    /// Whether that change may be stored already, and finishes the record.
    boolean finishing;

    @Nullable
    QueuedRecord earlierOfKey;

    @Nullable
    QueuedRecord laterOfKey;

    QueuedRecord(RecordFacts facts, boolean delayed, int deliveries) {
        this.facts = facts;
        this.delayed = delayed;
        this.deliveries = deliveries;
        this.loadedDeliveries = deliveries;
    }

    boolean awaitsRetrySinceLoad() {
        return deliveries > 0 && deliveries == loadedDeliveries && stage != Stage.ENDING;
    }

    /// Whether a delivery has failed, and the record waits for another or is in it.
    boolean isRetried() {
        return stage != Stage.ENDING
                && (next == null || next == RecordState.AVAILABLE)
                && deliveries > (stage == Stage.LOCKED ? 1 : 0);
    }

    /// Whether nothing has happened to it that reading it again would lose.
    boolean onlyWaits() {
        return stage == Stage.BLOCKED && deliveries == 0;
    }

    long offset() {
        return facts.offset();
    }
}
