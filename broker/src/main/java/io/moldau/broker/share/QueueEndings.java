package io.moldau.broker.share;

import io.moldau.broker.share.DeadRecords.Cause;
import io.moldau.broker.share.InFlightRecords.UnlockTerms;
import io.moldau.broker.share.QueueChanges.Change;
import io.moldau.broker.share.QueueRecords.Now;
import io.moldau.broker.share.QueuedRecord.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Ends the records of a work queue that have expired, reached the delivery limit, or were loaded as rejected. Pure;
/// owned by [QueueRecords].
final class QueueEndings {

    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final QueueWindow window;
    private final boolean lettersForExpired;
    private final ShareCounters counters;
    private final List<QueuedRecord> ending = new ArrayList<>();
    private long earliestExpiryMs = RecordFacts.NEVER;
    private long nextSweepNanos;
    private long nextEndNanos;
    private long exhausted;

    QueueEndings(QueueWindow window, QueueSettings settings, ShareCounters counters, long nowNanos) {
        this.window = window;
        this.lettersForExpired = settings.deadLetterExpired();
        this.counters = counters;
        this.nextSweepNanos = nowNanos;
        this.nextEndNanos = nowNanos;
    }

    /// For each record that enters the window.
    void watch(QueuedRecord record) {
        earliestExpiryMs = Math.min(earliestExpiryMs, record.facts.expiresMs());
    }

    /// It ends with the next [#tick].
    void end(QueuedRecord record) {
        window.end(record);
        ending.add(record);
    }

    /// The write of its end has failed, and is repeated without another dead letter or count.
    void retry(QueuedRecord record, long nowNanos) {
        ending.add(record);
        nextEndNanos = nowNanos + RETRY_NANOS;
    }

    void forgetBelow(long logStart) {
        ending.removeIf(it -> it.offset() < logStart && !it.finishing);
    }

    /// @return the change that ends records; null if there is none
    @Nullable
    Change tick(UnlockTerms terms, Now now) {
        if (earliestExpiryMs <= now.ms() && (nextSweepNanos - now.nanos() <= 0 || isFirstReadyExpired(now))) {
            sweep(now);
        }
        if (ending.isEmpty() || nextEndNanos - now.nanos() > 0) {
            return null;
        }
        ending.sort(Comparator.comparingLong(QueuedRecord::offset));
        var change = new Change();
        for (QueuedRecord record : ending) {
            if (record.finishing) {
                change.add(record, Objects.requireNonNull(record.next));
            } else if (RejectionMark.isSet(record.deliveries)) {
                change.giveUp(record, Cause.REJECTED, true);
            } else if (record.deliveries >= terms.deliveryLimit() && record.facts.expiresMs() > now.ms()) {
                exhaust(record, change, terms.letters());
            } else {
                change.giveUp(record, Cause.EXPIRED, terms.letters() && lettersForExpired);
                counters.expired(1);
            }
        }
        ending.clear();
        return change;
    }

    /// [Long#MAX_VALUE] for never.
    long nanosUntilTick(Now now) {
        if (isFirstReadyExpired(now)) {
            return 0;
        }
        long wait = ending.isEmpty() ? Long.MAX_VALUE : nextEndNanos - now.nanos();
        return earliestExpiryMs == RecordFacts.NEVER
                ? wait
                : Math.min(wait, Math.max(now.nanosUntil(earliestExpiryMs), nextSweepNanos - now.nanos()));
    }

    private boolean isFirstReadyExpired(Now now) {
        QueuedRecord first = window.firstReady();
        return first != null && first.facts.expiresMs() <= now.ms();
    }

    private void sweep(Now now) {
        nextSweepNanos = now.nanos() + SWEEP_NANOS;
        earliestExpiryMs = RecordFacts.NEVER;
        for (QueuedRecord record : window.byOffset().values()) {
            if (record.stage != Stage.LOCKED && record.stage != Stage.ENDING && record.facts.expiresMs() <= now.ms()) {
                end(record);
            } else if (record.stage != Stage.ENDING) {
                earliestExpiryMs = Math.min(earliestExpiryMs, record.facts.expiresMs());
            }
        }
    }

    void exhaust(QueuedRecord record, Change change, boolean letter) {
        change.giveUp(record, Cause.EXHAUSTED, letter);
        exhausted++;
    }

    long takeExhausted() {
        long count = exhausted;
        exhausted = 0;
        return count;
    }
}
