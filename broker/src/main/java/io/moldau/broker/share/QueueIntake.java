package io.moldau.broker.share;

import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.QueueRecords.Now;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Decides when the records of a work queue enter its [QueueWindow]: as the log is read ahead, when they are due, or
/// when their parked key needs them. Pure; owned by [QueueRecords].
final class QueueIntake {

    /// With the finished ranges between them, so many fit one record of the share coordinator.
    static final int MAX_UNFINISHED = 10_000;

    private static final int MIN_UNFINISHED = WindowMemory.MIN_RECORDS;

    /// The same for an idle partition: enough for expiry and the age of the oldest record, and little for many of them.
    private static final int MIN_IDLE_UNFINISHED = 8;

    /// The log is read, and due records are fetched, until so many of each are ready.
    private static final int READ_AHEAD = 1_000;

    private static final int MAX_SCAN = 2_048;

    /// Between two searches of a full window for failing or slow keys.
    private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final QueueSettings settings;
    private final WindowMemory memory;
    private final QueueWindow window;
    private final ParkedKeys parked;
    private final ParkingSurvey survey;
    private final SlowKeys slowKeys;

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

    /// The places that are counted for a scan whose records have not come yet.
    private int reserved;

    private boolean closed;
    private @Nullable Now lastSearch;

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
        QueueState.Parked storedKeys = loaded.state().parked();
        this.parked = new ParkedKeys(storedKeys, start, logEnd, window);
        this.survey = new ParkingSurvey(window, parked);
        this.slowKeys = new SlowKeys(window);
        for (RecordRun run : storedKeys == null ? loaded.runs() : storedKeys.runs()) {
            if (run.last() >= start && run.first() < logEnd) {
                restored.put(run.first(), run.between(run.first(), Math.min(run.last(), logEnd - 1)));
            }
        }
        QueueState.Delays stored = loaded.state().delays();
        if (stored == null && settings.headers()) {
            stored = DelayedRecords.beginningAt(restoredEnd());
        }
        this.delays = known != null || stored == null
                ? known
                : new DelayedRecords(stored, start, logEnd, services.delayMemory());
        skipFinished();
        memory.setActive(true);
    }

    /// Records that wait when `moldau.queue.headers` is switched off keep their due times, and so the headers count
    /// until none is left.
    boolean readsHeaders() {
        return delays != null;
    }

    /// Parked records are found by their keys, also after key order is switched off.
    boolean readsKeys() {
        return settings.keyOrder() || !parked.isEmpty();
    }

    private RecordFacts inOrder(RecordFacts record) {
        return settings.keyOrder() ? record : record.withoutKey();
    }

    long position() {
        return position;
    }

    /// The position, or the end of the loaded ranges that it has still to pass.
    long restoredEnd() {
        return restored.isEmpty() ? position : restored.lastEntry().getValue().last() + 1;
    }

    /// No record from here on has been read, in this instance or an earlier one.
    private long knownEnd() {
        return Math.max(restoredEnd(), delays == null ? 0 : delays.storedEnd());
    }

    /// How many records the next scan may bring; 0 if there is to be none.
    int scanBudget() {
        int room = room(scanLimit());
        boolean worthIt = window.readyCount() == 0 || (window.readyCount() < READ_AHEAD && room >= MIN_UNFINISHED);
        if (awaitsDueRecords()) {
            return 0;
        }
        if (idle && room > 0) {
            // Delayed and filtered records need no place in the window, and very short scans would pass them slowly.
            room = Math.max(room, MIN_UNFINISHED);
        }
        return worthIt || (restoresOrder() && room > 0) ? Math.clamp(room, 0, MAX_SCAN) : 0;
    }

    /// Whether a record could pass a due one with its key that is not in the window yet.
    private boolean awaitsDueRecords() {
        return settings.keyOrder() && delays != null && (delays.isReopening() || delays.earliestDueMs() <= turnMs);
    }

    /// Counts the [#scanBudget] as used until [#endScan], so that queues which read at the same time do not all plan
    /// with the same free memory.
    ///
    /// @param offsets how many there are to read
    /// @return how many records the scan may bring
    int beginScan(long offsets) {
        reserved = (int) Math.min(scanBudget(), offsets);
        countMemory();
        return reserved;
    }

    /// Also if it has failed.
    void endScan() {
        reserved = 0;
        countMemory();
    }

    /// The other places are for due records.
    private int scanLimit() {
        return MAX_UNFINISHED - (delays == null ? 0 : READ_AHEAD);
    }

    /// The limit at which failing records keep others from the members; null if they do not. A window that is full of
    /// locked records, or of those behind them, is only a backlog.
    WindowStall.@Nullable Limit stalledAt(long readableEnd, long nowMs) {
        boolean unread = keepsOutUnread(readableEnd);
        boolean due = keepsOutDue(nowMs);
        // Each record that is given up lets another one in, so a few may be healthy.
        if (idle || window.readyCount() > 0 || !(unread || due) || window.countFailing() * 10 < window.size() * 9) {
            return null;
        }
        int limit = unread ? scanLimit() : MAX_UNFINISHED;
        return window.size() >= limit - placesForParked(limit) ? WindowStall.Limit.RECORDS : WindowStall.Limit.MEMORY;
    }

    private boolean keepsOutUnread(long readableEnd) {
        return (position < readableEnd || parkedRead() != null) && room(scanLimit()) <= 0;
    }

    private boolean keepsOutDue(long nowMs) {
        return delays != null && delays.firstDueMs() <= nowMs && dueBudget() <= 0;
    }

    /// After a load, a due record would pass an unfinished one with its key that has not been read again.
    private boolean restoresOrder() {
        return settings.keyOrder() && delays != null && position < delays.storedEnd();
    }

    /// For records that are new or due.
    private int room(int most) {
        int places = places(most);
        return places - placesForParked(places) - window.size();
    }

    /// Only parked keys may fill these. Otherwise later records would take each place that they free, and those of
    /// failing jobs would never return.
    private int placesForParked(int places) {
        return parked.isEmpty() || idle || !settings.keyOrder() ? 0 : Math.min(ParkedKeys.ENOUGH_RECORDS, places / 8);
    }

    /// Only when consumers would get nothing else. Parked keys that refilled at any time would keep new records out.
    private boolean needsKeptPlaces() {
        return window.readyCount() == 0
                && room(scanLimit()) <= 0
                && roomForParked() > 0
                && !awaitsDueRecords()
                && !parked.holdAtLeast(placesForParked(places(scanLimit())));
    }

    /// With the kept places. Those for due records count only if these have filled the rest.
    private int roomForParked() {
        int places = places(MAX_UNFINISHED);
        int beyondDue = window.size() >= places - placesForParked(places) ? places : 0;
        return Math.max(places(scanLimit()), beyondDue) - window.size();
    }

    /// Idle queues read ahead within a quarter of the node's share, and others within three quarters. The rest, and
    /// then the reserve, is for those whose members would otherwise get nothing.
    private int places(int most) {
        long capacity = Math.max(minUnfinished(), memory.capacityWithin(idle && !expiring ? 1 : 3) - parked.size());
        if (!idle && window.readyCount() == 0) {
            capacity = Math.max(capacity, Math.min(window.size() + MIN_UNFINISHED, memory.capacity() - parked.size()));
        }
        return (int) Math.min(most, capacity);
    }

    private int minUnfinished() {
        return idle ? MIN_IDLE_UNFINISHED : MIN_UNFINISHED;
    }

    /// @return whether records were finished or began to wait
    boolean scanned(RecordFacts.Scan scan, Now now) {
        reserved = 0;
        if (scan.from() != position) {
            return false;
        }
        int before = window.size();
        expiring = false;
        long end = scan.end();
        for (RecordFacts read : scan.records()) {
            if (parked.covers(read)) {
                if (!isAccountedFor(read)) {
                    parked.count(read);
                }
                continue;
            }
            RecordFacts record = inOrder(read);
            expiring = record.expiresMs() <= now.ms() && !settings.deadLetterExpired();
            // Due records that go first may have filled the window.
            boolean inTurn = (delays != null && record.offset() < delays.storedEnd()) || hasItsTurn(record, now);
            if (!inTurn || window.size() >= MAX_UNFINISHED || (idle && room(MAX_UNFINISHED) <= 0)) {
                end = record.offset();
                break;
            }
            if (!isAccountedFor(record)) {
                RecordRun stored = restoredAt(record.offset());
                place(record, stored == null ? 0 : stored.deliveryCount(), now);
            }
        }
        boolean progress = window.size() - before != end - position;
        position = end;
        skipFinished();
        return progress;
    }

    /// Whether the loaded state has a record from the position on as finished, waiting for its due time, or parked.
    private boolean isAccountedFor(RecordFacts record) {
        if (delays != null && delays.governs(record)) {
            return record.offset() < delays.storedEnd();
        }
        RecordRun stored = restoredAt(record.offset());
        return stored != null && stored.state().isFinal();
    }

    /// @param deliveries unless it has a due time
    private void place(RecordFacts record, int deliveries, Now now) {
        if (delays == null || !delays.governs(record)) {
            admitInTurn(record, false, deliveries, now.nanos());
        } else if (!delays.add(record)) {
            admitInTurn(record, true, 0, now.nanos());
        }
    }

    /// Lets the delayed records go first that were due when a record with a key was written.
    ///
    /// @return false if the window cannot take them all now, or some may still have to be read again
    private boolean hasItsTurn(RecordFacts record, Now now) {
        if (delays == null || record.key() == 0 || record.isDelayed()) {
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
            List<RecordFacts> records = scan.records().stream()
                    .filter(it -> !parked.covers(it))
                    .map(this::inOrder)
                    .toList();
            delays.rescanned(new RecordFacts.Scan(scan.from(), scan.end(), records));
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

    // --- parked keys; none moves during a rescan, which would then miss its delayed records or add them twice ---

    /// Not to be changed.
    ParkedKeys parked() {
        return parked;
    }

    /// Begins a survey if failing records have half of a window that keeps others out, or it has [SlowKeys]. Other
    /// backlogs are left alone, because parked records are read up to three times and make every write larger.
    ///
    /// @return whether keys were parked
    boolean reviewParking(long readableEnd, Now now) {
        if (survey.isRunning()) {
            return parkSurveyed();
        }
        if (!settings.keyOrder() || idle || (lastSearch != null && now.nanos() - lastSearch.nanos() < SEARCH_NANOS)) {
            return false;
        }
        boolean full = keepsOutUnread(readableEnd) || keepsOutDue(now.ms());
        // A slow key frees places one by one, and while it has a ready record no scan fills so few.
        if (full || (position < readableEnd && room(scanLimit()) < MIN_UNFINISHED)) {
            lastSearch = now;
            var keys = new LinkedHashSet<>(slowKeys.sample(now.nanos()));
            if (full && window.countFailing() * 2 >= window.size()) {
                keys.addAll(window.failingKeys());
            }
            survey.begin(keys);
        }
        return false;
    }

    /// The offsets to read before keys can be parked; null if there are none.
    @Nullable
    Span survey() {
        return survey.isRunning() && rescan() == null ? survey.nextRead(knownEnd()) : null;
    }

    /// @return whether keys were parked
    boolean surveyed(RecordFacts.Scan scan) {
        if (rescan() == null) {
            survey.scanned(scan, knownEnd(), this::onlyWaits);
        }
        return parkSurveyed();
    }

    private boolean onlyWaits(RecordFacts record) {
        QueuedRecord entered = window.byOffset().get(record.offset());
        if (entered != null) {
            return entered.onlyWaits();
        }
        boolean unread = record.offset() >= position && !isAccountedFor(record);
        if (delays != null && delays.governs(record)) {
            return unread || delays.holds(record);
        }
        RecordRun stored = restoredAt(record.offset());
        return unread && (stored == null || stored.deliveryCount() == 0);
    }

    private boolean parkSurveyed() {
        Map<Integer, Long> starts = rescan() == null ? survey.takeResults(knownEnd()) : Map.of();
        var delayed = new HashMap<Integer, Integer>();
        if (delays != null && !starts.isEmpty()) {
            delays.removeIf((_, offset, key) -> {
                boolean parks = offset >= starts.getOrDefault(key, Long.MAX_VALUE);
                if (parks) {
                    delayed.merge(key, 1, Integer::sum);
                }
                return parks;
            });
        }
        starts.forEach((key, from) -> {
            List<QueuedRecord> waiting = window.waitingFrom(key, from);
            waiting.forEach(window::remove);
            parked.park(key, from, (long) waiting.size() + delayed.getOrDefault(key, 0));
            parked.setFloor(key, from);
        });
        return !starts.isEmpty();
    }

    /// After a load, the earlier records of a parked key enter first.
    private @Nullable Span parkedRead() {
        return parked.isEmpty()
                        || position < knownEnd()
                        || (delays != null && (delays.isRescanning() || delays.hasReopened()))
                ? null
                : parked.nextRead(position);
    }

    /// Whether a parked key needs records, even if there is no place for them.
    boolean owesParkedKey() {
        return parkedRead() != null;
    }

    /// The offsets to read for parked keys; null if there are none, or no place for their records.
    @Nullable
    Span resumption() {
        Span span = parkedRead();
        return span != null && (scanBudget() > 0 || needsKeptPlaces()) ? span : null;
    }

    void resumed(RecordFacts.Scan scan, Now now) {
        if (parkedRead() == null) {
            return;
        }
        boolean takesKept = needsKeptPlaces();
        parked.resume(scan, read -> {
            RecordFacts record = inOrder(read);
            if (!hasItsTurn(record, now) || (takesKept ? roomForParked() : room(scanLimit())) <= 0) {
                return false;
            }
            place(record, 0, now);
            return true;
        });
    }

    /// A record has left the window for good.
    void finished(RecordFacts record) {
        parked.finished(record);
        survey.finished(record);
    }

    /// The unfinished ranges from the position to the [#restoredEnd].
    List<RecordRun> unreadRuns() {
        var runs = new ArrayList<RecordRun>();
        long next = position;
        for (RecordRun run : restored.values()) {
            if (next < run.first()) {
                runs.add(RecordRun.settled(next, run.first() - 1, RecordState.AVAILABLE, 0));
            }
            if (!run.state().isFinal()) {
                runs.add(run.between(Math.max(next, run.first()), run.last()));
            }
            next = run.last() + 1;
        }
        return runs;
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
                || !parked.isEmpty()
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
        survey.advanceTo(logStart);
        return deleted + parked.advanceTo(logStart, knownEnd());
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
        memory.setActive(!idle && !closed);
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

    /// After the window has changed its size. A parked key counts as one record.
    void countMemory() {
        memory.count(closed ? 0 : window.size() + parked.size() + reserved);
    }

    void close() {
        closed = true;
        memory.setActive(false);
        countMemory();
        if (delays != null) {
            delays.close();
        }
    }
}
