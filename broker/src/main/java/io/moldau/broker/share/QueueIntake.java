package io.moldau.broker.share;

import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.QueueRecords.Now;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Decides when the records of a work queue enter its [QueueWindow]: as the log is read ahead, or when they are due.
/// Pure; owned by [QueueRecords].
final class QueueIntake {

    /// With the finished ranges between them, so many fit one record of the share coordinator.
    static final int MAX_UNFINISHED = 10_000;

    private static final int MIN_UNFINISHED = WindowMemory.MIN_RECORDS;

    /// The same for an idle partition: enough for expiry and the age of the oldest record, and little for many of them.
    private static final int MIN_IDLE_UNFINISHED = 8;

    /// The log is read, and due records are fetched, until so many of each are ready.
    private static final int READ_AHEAD = 1_000;

    private static final int MAX_SCAN = 2_048;

    private final QueueSettings settings;
    private final WindowMemory memory;
    private final QueueWindow window;

    /// Adds a record to the window, at a time in nanoseconds.
    private final ObjLongConsumer<QueuedRecord> entry;

    /// What was stored of the records from `position` on, by first offset.
    private final TreeMap<Long, RecordRun> restored = new TreeMap<>();

    private @Nullable DelayedRecords delays;

    /// The next offset to read.
    private long position;

    /// With key order, the next record waits until those that were due by this time have entered; negative for none.
    private long turnMs = -1;

    private boolean idle;

    /// The last record read had expired and needs no dead letter. Such records leave the window at once, and each
    /// short scan would read a whole batch.
    private boolean expiring;

    private boolean closed;

    QueueIntake(
            String groupId,
            QueueSettings settings,
            QueuePartition.Services services,
            QueueRecords.Loaded loaded,
            @Nullable DelayedRecords known,
            QueueWindow window,
            ObjLongConsumer<QueuedRecord> entry) {
        this.settings = settings;
        this.memory = new WindowMemory(groupId, services.windowMemory(), services.reserve());
        this.window = window;
        this.entry = entry;
        long start = loaded.start();
        long logEnd = loaded.logEnd();
        this.position = start;
        for (RecordRun run : loaded.runs()) {
            if (run.last() >= start && run.first() < logEnd) {
                restored.put(run.first(), run.between(run.first(), Math.min(run.last(), logEnd - 1)));
            }
        }
        QueueState.Delays stored = loaded.state().delays();
        if (stored == null && settings.headers()) {
            stored = DelayedRecords.beginningAt(
                    restored.isEmpty() ? start : restored.lastEntry().getValue().last() + 1);
        }
        this.delays = known != null || stored == null
                ? known
                : new DelayedRecords(stored, start, logEnd, services.delayMemory());
        skipFinished();
    }

    /// Records that wait when `moldau.queue.headers` is switched off keep their due times, and so the headers count
    /// until none is left.
    boolean readsHeaders() {
        return delays != null;
    }

    long position() {
        return position;
    }

    /// How many records the next scan may bring; 0 if there is to be none.
    int scanBudget() {
        int room = room(scanLimit());
        boolean worthIt = window.readyCount() == 0 || (window.readyCount() < READ_AHEAD && room >= MIN_UNFINISHED);
        if (settings.keyOrder() && delays != null && (delays.isReopening() || delays.earliestDueMs() <= turnMs)) {
            // A record could pass a due one with its key that is not in the window yet.
            return 0;
        }
        if (idle && room > 0) {
            // Delayed and filtered records need no place in the window, and very short scans would pass them slowly.
            room = Math.max(room, MIN_UNFINISHED);
        }
        return worthIt || (restoresOrder() && room > 0) ? Math.clamp(room, 0, MAX_SCAN) : 0;
    }

    /// The other places are for due records.
    private int scanLimit() {
        return MAX_UNFINISHED - (delays == null ? 0 : READ_AHEAD);
    }

    /// The limit at which failing records keep others from the members; null if they do not. A window that is full of
    /// locked records, or of those behind them, is only a backlog.
    WindowStall.@Nullable Limit stalledAt(long readableEnd, long nowMs) {
        boolean unread = position < readableEnd && room(scanLimit()) <= 0;
        boolean due = delays != null && delays.firstDueMs() <= nowMs && dueBudget() <= 0;
        // Each record that is given up lets another one in, so a few may be healthy.
        if (idle || window.readyCount() > 0 || !(unread || due) || window.countFailing() * 10 < window.size() * 9) {
            return null;
        }
        return window.size() >= (unread ? scanLimit() : MAX_UNFINISHED)
                ? WindowStall.Limit.RECORDS
                : WindowStall.Limit.MEMORY;
    }

    /// After a load, a due record would pass an unfinished one with its key that has not been read again.
    private boolean restoresOrder() {
        return settings.keyOrder() && delays != null && position < delays.storedEnd();
    }

    /// Idle queues read ahead within a quarter of the node's share, and others within three quarters. The rest, and
    /// then the reserve, is for those whose members would otherwise get nothing.
    private int room(int most) {
        long capacity = Math.max(minUnfinished(), memory.capacityWithin(idle && !expiring ? 1 : 3));
        if (!idle && window.readyCount() == 0) {
            capacity = Math.max(capacity, Math.min(window.size() + MIN_UNFINISHED, memory.capacity()));
        }
        return (int) (Math.min(most, capacity) - window.size());
    }

    private int minUnfinished() {
        return idle ? MIN_IDLE_UNFINISHED : MIN_UNFINISHED;
    }

    /// @return whether records were finished or began to wait
    boolean scanned(RecordFacts.Scan scan, Now now) {
        if (scan.from() != position) {
            return false;
        }
        int before = window.size();
        expiring = false;
        long end = scan.end();
        for (RecordFacts record : scan.records()) {
            expiring = record.expiresMs() <= now.ms() && !settings.deadLetterExpired();
            // Due records that go first may have filled the window.
            if (!hasItsTurn(record, now) || window.size() >= MAX_UNFINISHED || (idle && room(MAX_UNFINISHED) <= 0)) {
                end = record.offset();
                break;
            }
            if (delays != null && delays.governs(record)) {
                if (record.offset() >= delays.storedEnd() && !delays.add(record)) {
                    admitInTurn(record, true, 0, now.nanos());
                }
                continue;
            }

            RecordRun stored = restoredAt(record.offset());
            if (stored == null || !stored.state().isFinal()) {
                admitInTurn(record, false, stored == null ? 0 : stored.deliveryCount(), now.nanos());
            }
        }
        boolean progress = window.size() - before != end - position;
        position = end;
        skipFinished();
        return progress;
    }

    /// Lets the delayed records go first that were due when a record with a key was written.
    ///
    /// @return false if the window cannot take them all now, or some may still have to be read again
    private boolean hasItsTurn(RecordFacts record, Now now) {
        if (delays == null || record.key() == 0 || record.isDelayed() || record.offset() < delays.storedEnd()) {
            return true;
        }
        long writtenMs = Math.min(record.timestampMs(), now.ms());
        while (delays.earliestDueMs() <= writtenMs) {
            if (delays.firstDueMs() > writtenMs || dueBudget() <= 0) {
                turnMs = writtenMs;
                return false;
            }
            admitInTurn(delays.removeFirst(), true, 0, now.nanos());
        }
        return true;
    }

    private @Nullable RecordRun restoredAt(long offset) {
        var run = restored.isEmpty() ? null : restored.floorEntry(offset);
        return run != null && run.getValue().last() >= offset ? run.getValue() : null;
    }

    /// Beyond the stored end of the delays, a finished range may hide delayed records.
    private void skipFinished() {
        long limit = delays == null ? Long.MAX_VALUE : delays.storedEnd();
        for (RecordRun run = restoredAt(position);
                run != null && run.state().isFinal() && position < limit;
                run = restoredAt(position)) {
            position = Math.min(run.last() + 1, limit);
        }
        while (!restored.isEmpty() && restored.firstEntry().getValue().last() < position) {
            restored.pollFirstEntry();
        }
    }

    /// The offsets whose delayed records are to be read again; null if there are none.
    @Nullable
    Span rescan() {
        return delays != null && delays.isRescanning()
                ? new Span(delays.rescanPosition(), delays.rescanEnd() - 1)
                : null;
    }

    void rescanned(RecordFacts.Scan scan) {
        if (delays != null) {
            delays.rescanned(scan);
        }
    }

    private void admitInTurn(RecordFacts facts, boolean delayed, int deliveries, long nowNanos) {
        if (delays != null && deliveries == 0) {
            for (DelayedRecords.Reopened earlier : delays.takeReopenedBefore(facts)) {
                admit(earlier.facts(), true, earlier.deliveries(), nowNanos);
            }
        }
        admit(facts, delayed, deliveries, nowNanos);
    }

    private void admit(RecordFacts facts, boolean delayed, int deliveries, long nowNanos) {
        entry.accept(new QueuedRecord(facts, delayed, deliveries), nowNanos);
    }

    // --- due records ---

    /// Null unless the group follows due times. Not to be changed.
    @Nullable
    DelayedRecords delays() {
        return delays;
    }

    void admitDue(Now now) {
        DelayedRecords waiting = delays;
        if (waiting == null || restoresOrder()) {
            return;
        }
        waiting.takeReopened().forEach(it -> admit(it.facts(), true, it.deliveries(), now.nanos()));
        for (int room = dueBudget(); room > 0 && waiting.firstDueMs() <= now.ms(); room--) {
            admit(waiting.removeFirst(), true, 0, now.nanos());
        }
        // The clock may have gone back.
        turnMs = Math.min(turnMs, now.ms());
        waiting.refillIfEmpty(position);
    }

    /// How long until [#admitDue] has something to do; [Long#MAX_VALUE] for never.
    long nanosUntilDue(Now now) {
        if (delays == null || restoresOrder() || delays.isRescanning()) {
            return Long.MAX_VALUE;
        } else if (delays.hasReopened()) {
            return 0;
        }
        return delays.size() == 0
                ? Long.MAX_VALUE
                : now.nanosUntil(dueBudget() > 0 ? delays.firstDueMs() : Long.MAX_VALUE);
    }

    /// Each due record in the window is part of every write, so they enter only as consumers need them.
    private int dueBudget() {
        int wanted = READ_AHEAD - Math.min(window.readyCount(), window.delayed().size());
        return Math.min(
                wanted,
                Math.max(
                        room(MAX_UNFINISHED), minUnfinished() - window.delayed().size()));
    }

    /// To be called as soon as the last waiting record is finished, or the next record with a due time would keep the
    /// headers on.
    ///
    /// @return whether the group has stopped following due times
    boolean dropUnusedDelays() {
        if (delays == null
                || settings.headers()
                || !delays.isEmpty()
                || !window.delayed().isEmpty()
                || position < delays.storedEnd()) {
            return false;
        }
        delays = null;
        return true;
    }

    // --- the log and memory ---

    /// @return how many waiting records are known to have been deleted
    long advanceTo(long logStart) {
        long deleted = delays == null ? 0 : delays.advanceTo(logStart);
        position = Math.max(position, logStart);
        skipFinished();
        return deleted;
    }

    /// How many offsets below `end` have not been read, and are not known to be finished.
    long unread(long end) {
        long count = Math.max(0, end - position);
        for (RecordRun run : restored.values()) {
            count -= run.state().isFinal()
                    ? Math.max(0, Math.min(run.last() + 1, end) - Math.max(run.first(), position))
                    : 0;
        }
        return count;
    }

    /// Whether no member fetches the partition.
    boolean isIdle() {
        return idle;
    }

    void setIdle(boolean idle) {
        this.idle = idle;
    }

    /// What a reload as an idle queue would release while memory is short. Due records would all enter again.
    long reclaimableBytes() {
        // A reload restarts back-offs. If it did so repeatedly, workers that run only at times might never get these.
        if (settings.backoff().firstMs() > 0
                && window.byOffset().values().stream().anyMatch(QueuedRecord::awaitsRetrySinceLoad)) {
            return 0;
        }
        return (long) Math.max(0, window.size() - window.delayed().size() - MIN_IDLE_UNFINISHED)
                * WindowMemory.RECORD_BYTES;
    }

    /// After the window has changed its size.
    void countMemory() {
        memory.count(closed ? 0 : window.size());
    }

    void close() {
        closed = true;
        countMemory();
        if (delays != null) {
            delays.close();
        }
    }
}
