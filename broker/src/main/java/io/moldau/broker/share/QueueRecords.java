package io.moldau.broker.share;

import io.moldau.broker.share.DeadRecords.Cause;
import io.moldau.broker.share.InFlightRecords.AcknowledgeTerms;
import io.moldau.broker.share.InFlightRecords.DeliveryTerms;
import io.moldau.broker.share.InFlightRecords.Snapshot;
import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.UnlockTerms;
import io.moldau.broker.share.InFlightRecords.Unlocked;
import io.moldau.broker.share.InFlightRecords.Verdict;
import io.moldau.broker.share.QueueChanges.Change;
import io.moldau.broker.share.QueuedRecord.Stage;
import io.moldau.broker.share.RecordRun.Lock;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.memory.MemoryShare;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides what becomes of each record of a partition in a share group that is a work queue. Pure; owned by a
/// [SharePartition], under its monitor.
///
/// The log is read ahead of the consumers. A record is then finished at once (it is not for the group), waits among
/// the [DelayedRecords], or enters the [QueueWindow]. Only unfinished records count against a limit, so one that
/// waits does not stop the partition.
final class QueueRecords implements RecordLedger {

    /// With the finished ranges between them, so many fit one record of the share coordinator.
    static final int MAX_UNFINISHED = 10_000;

    /// What a partition gets although the node's share is used up.
    private static final int MIN_UNFINISHED = 128;

    /// The log is read, and due records are fetched, until so many of each are ready.
    private static final int READ_AHEAD = 1_000;

    private static final int MAX_SCAN = 2_048;
    private static final int RECORD_BYTES = 240;

    /// All finished records are stored alike, so that they merge into one range.
    private static final int FINISHED_COUNT = Short.MAX_VALUE;

    /// Overtakes any write of an earlier instance that is still on its way.
    private static final long SEQUENCE_GAP = 1 << 20;

    /// The wall clock may jump, so no wait for it is longer.
    private static final long MAX_WAIT_MS = 1_000;

    private static final long MIN_WAIT_MS = 2;
    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// Both clocks.
    record Now(long ms, long nanos) {}

    /// Locked records, in the order of offsets. Only their facts may be read without the monitor.
    record Taken(List<QueuedRecord> records, Lock lock) {}

    private final QueueSettings settings;
    private final QueuePartition.Services services;
    private final QueueWindow window = new QueueWindow();
    private final QueueChanges changes;

    /// What was stored of the records from `position` on, by first offset.
    private final TreeMap<Long, RecordRun> restored = new TreeMap<>();

    private final List<QueuedRecord> ending = new ArrayList<>();
    private @Nullable DelayedRecords delays;

    /// The next offset to read.
    private long position;

    /// With key order, the next record waits until those that were due by this time have entered; negative for none.
    private long turnMs = -1;

    private long logStart;
    private long sequence;
    private long unsavedFrom;
    private boolean hasProgress;
    private long earliestExpiryMs = RecordFacts.NEVER;
    private long nextSweepNanos;
    private long nextEndNanos;
    private long countedBytes;
    private long exhausted;
    private boolean closed;

    /// @param start within the log
    QueueRecords(
            QueueSettings settings,
            QueuePartition.Services services,
            long start,
            List<RecordRun> runs,
            QueueState state,
            long logEnd,
            long nowNanos) {
        this.settings = settings;
        this.services = services;
        this.changes = new QueueChanges(state.dead(), state.expired());
        this.sequence = state.sequence() + SEQUENCE_GAP;
        this.position = start;
        this.unsavedFrom = start;
        this.nextSweepNanos = nowNanos;
        this.nextEndNanos = nowNanos;
        for (RecordRun run : runs) {
            if (run.last() >= start && run.first() < logEnd) {
                restored.put(run.first(), run.between(run.first(), Math.min(run.last(), logEnd - 1)));
            }
        }
        QueueState.Delays stored = state.delays();
        if (stored == null && settings.headers()) {
            stored = DelayedRecords.beginningAt(
                    restored.isEmpty() ? start : restored.lastEntry().getValue().last() + 1);
        }
        this.delays = stored == null ? null : new DelayedRecords(stored, start, logEnd, services.delayMemory());
        skipFinished();
    }

    /// Records that wait when `moldau.queue.headers` is switched off keep their due times, and so the headers count
    /// until none is left.
    boolean readsHeaders() {
        return delays != null;
    }

    // --- reading ahead ---

    long position() {
        return position;
    }

    /// How many records the next scan may bring; 0 if there is to be none.
    int scanBudget() {
        int room = room(MAX_UNFINISHED - (delays == null ? 0 : READ_AHEAD));
        boolean worthIt = window.readyCount() == 0 || (window.readyCount() < READ_AHEAD && room >= MIN_UNFINISHED);
        if (settings.keyOrder() && delays != null && (delays.isReopening() || delays.firstDueMs() <= turnMs)) {
            // A record could pass a due one with its key that is not in the window yet.
            return 0;
        }
        return worthIt || (restoresOrder() && room > 0) ? Math.clamp(room, 0, MAX_SCAN) : 0;
    }

    /// After a load, a due record would pass an unfinished one with its key that has not been read again.
    private boolean restoresOrder() {
        return settings.keyOrder() && delays != null && position < delays.storedEnd();
    }

    private int room(int most) {
        MemoryShare memory = services.windowMemory();
        long fits = Math.max(MIN_UNFINISHED - window.size(), (memory.limit() - memory.used()) / RECORD_BYTES);
        return (int) Math.min(most - window.size(), fits);
    }

    void scanned(RecordFacts.Scan scan, Now now) {
        if (scan.from() != position) {
            return;
        }
        int before = window.size();
        long end = scan.end();
        for (RecordFacts record : scan.records()) {
            // Due records that go first may have filled the window.
            if (!hasItsTurn(record, now) || window.size() >= MAX_UNFINISHED) {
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
        hasProgress |= window.size() - before != end - position;
        position = end;
        skipFinished();
        count();
    }

    /// Lets the delayed records go first that were due when a record with a key was written.
    ///
    /// @return false if the window cannot take them all now
    private boolean hasItsTurn(RecordFacts record, Now now) {
        if (delays == null || record.key() == 0 || record.isDelayed() || record.offset() < delays.storedEnd()) {
            return true;
        }
        long writtenMs = Math.min(record.timestampMs(), now.ms());
        while (delays.firstDueMs() <= writtenMs) {
            if (dueBudget() <= 0) {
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
        var record = new QueuedRecord(facts, delayed, deliveries);
        earliestExpiryMs = Math.min(earliestExpiryMs, facts.expiresMs());
        if (window.add(record)) {
            offer(record, nowNanos);
        }
    }

    /// The record is the first of its key, and not locked.
    private void offer(QueuedRecord record, long nowNanos) {
        if (record.deliveries > 0 && settings.backoff().firstMs() > 0) {
            window.hold(
                    record,
                    nowNanos
                            + settings.backoff()
                                    .nanos(record.deliveries, services.random().nextDouble()));
        } else {
            window.makeReady(record);
        }
    }

    // --- time ---

    /// Makes records ready whose time has come, and ends those that have expired.
    ///
    /// @return the change that ends them; null if there is none
    Verdict.@Nullable Accepted tick(UnlockTerms terms, Now now) {
        for (QueuedRecord held = window.firstHeld();
                held != null && held.notBeforeNanos - now.nanos() <= 0;
                held = window.firstHeld()) {
            window.makeReady(held);
        }
        if (delays != null && !restoresOrder()) {
            takeDue(delays, now);
        }
        if (earliestExpiryMs <= now.ms() && (nextSweepNanos - now.nanos() <= 0 || isFirstReadyExpired(now))) {
            sweep(now);
        }
        count();
        return ending.isEmpty() || nextEndNanos - now.nanos() > 0 ? null : endAll(terms, now);
    }

    private boolean isFirstReadyExpired(Now now) {
        QueuedRecord first = window.firstReady();
        return first != null && first.facts.expiresMs() <= now.ms();
    }

    private void takeDue(DelayedRecords waiting, Now now) {
        waiting.takeReopened().forEach(it -> admit(it.facts(), true, it.deliveries(), now.nanos()));
        for (int room = dueBudget(); room > 0 && waiting.firstDueMs() <= now.ms(); room--) {
            admit(waiting.removeFirst(), true, 0, now.nanos());
        }
        // The clock may have gone back.
        turnMs = Math.min(turnMs, now.ms());
        waiting.refillIfEmpty(position);
        dropUnusedDelays();
    }

    /// As soon as the last waiting record is finished, or the next record with a due time would keep the headers on.
    private void dropUnusedDelays() {
        if (delays != null
                && !settings.headers()
                && delays.isEmpty()
                && window.delayed().isEmpty()
                && position >= delays.storedEnd()) {
            delays = null;
            hasProgress = true;
        }
    }

    /// Each due record in the window is part of every write, so they enter only as consumers need them.
    private int dueBudget() {
        int wanted = READ_AHEAD - Math.min(window.readyCount(), window.delayed().size());
        return Math.min(
                wanted,
                Math.max(room(MAX_UNFINISHED), MIN_UNFINISHED - window.delayed().size()));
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

    private void end(QueuedRecord record) {
        window.end(record);
        ending.add(record);
    }

    private Verdict.Accepted endAll(UnlockTerms terms, Now now) {
        ending.sort(Comparator.comparingLong(QueuedRecord::offset));
        var change = new Change();
        for (QueuedRecord record : ending) {
            if (record.deliveries >= terms.deliveryLimit() && record.facts.expiresMs() > now.ms()) {
                exhaust(record, change, terms.letters());
            } else {
                change.giveUp(record, Cause.EXPIRED, terms.letters() && settings.deadLetterExpired());
                services.counters().expired(1);
            }
        }
        ending.clear();
        return changes.begin(change);
    }

    private void exhaust(QueuedRecord record, Change change, boolean letter) {
        change.giveUp(record, Cause.EXHAUSTED, letter);
        exhausted++;
    }

    /// How long until [#tick] has something to do; [Long#MAX_VALUE] for never.
    long nanosUntilTick(Now now) {
        if (isFirstReadyExpired(now) || (delays != null && delays.hasReopened() && !restoresOrder())) {
            return 0;
        }
        QueuedRecord held = window.firstHeld();
        long wait = held == null ? Long.MAX_VALUE : held.notBeforeNanos - now.nanos();
        if (!ending.isEmpty()) {
            wait = Math.min(wait, nextEndNanos - now.nanos());
        }
        if (delays != null && delays.size() > 0 && !delays.isRescanning() && !restoresOrder()) {
            wait = Math.min(wait, nanosUntil(dueBudget() > 0 ? delays.firstDueMs() : Long.MAX_VALUE, now));
        }
        if (earliestExpiryMs != RecordFacts.NEVER) {
            wait = Math.min(wait, Math.max(nanosUntil(earliestExpiryMs, now), nextSweepNanos - now.nanos()));
        }
        return Math.max(0, wait);
    }

    private static long nanosUntil(long wallMs, Now now) {
        return TimeUnit.MILLISECONDS.toNanos(Math.clamp(wallMs - now.ms(), MIN_WAIT_MS, MAX_WAIT_MS));
    }

    // --- delivery ---

    boolean hasReady(int maxLocks) {
        return window.readyCount() > 0 && window.locked().size() < maxLocks;
    }

    /// Locks ready records.
    ///
    /// @param maxBytes of the records whose size is known; a first one may be larger
    Taken take(String memberId, DeliveryTerms terms, int maxBytes, Now now) {
        var lock = new Lock(memberId, now.nanos() + terms.lockNanos());
        var taken = new ArrayList<QueuedRecord>();
        int most = Math.min(
                terms.maxRecords(), terms.maxInFlight() - window.locked().size());
        long bytes = 0;
        for (QueuedRecord record = window.firstReady();
                record != null && taken.size() < most;
                record = window.firstReady()) {
            if (record.facts.expiresMs() <= now.ms() || record.deliveries >= terms.deliveryLimit()) {
                end(record);
                continue;
            }
            if (record.facts.dueMs() > now.ms()) {
                // The clock went back, or the record was in flight before the topic had due times.
                window.hold(record, now.nanos() + nanosUntil(record.facts.dueMs(), now));
                continue;
            }
            // A last delivery is alone, so that a record which crashes consumers takes no others with it.
            boolean alone = InFlightRecords.isLastTry(record.deliveries, terms.deliveryLimit());
            bytes += record.facts.size();
            if (!taken.isEmpty() && (alone || bytes > maxBytes)) {
                break;
            }
            record.deliveries++;
            window.lock(record, lock);
            taken.add(record);
            most = alone ? 1 : most;
        }
        taken.sort(Comparator.comparingLong(QueuedRecord::offset));
        return new Taken(taken, lock);
    }

    /// Takes back what the log did not yield.
    ///
    /// @return the rest, for the response
    List<AcquiredRecords> sent(Taken taken, QueueReader.Delivery delivery, long nowNanos) {
        var acquired = new ArrayList<AcquiredRecords>();
        for (int i = taken.records().size() - 1; i >= 0; i--) {
            QueuedRecord record = taken.records().get(i);
            if (!taken.lock().equals(record.lock) || record.next != null) {
                continue;
            }
            if (i >= delivery.handled()) {
                record.deliveries--;
                if (i < delivery.handled() + delivery.paused()) {
                    window.hold(record, nowNanos + delivery.pauseNanos());
                } else {
                    window.makeNext(record);
                }
            } else if (delivery.missing().get(i)) {
                lose(record, nowNanos);
            } else {
                AcquiredRecords later = acquired.isEmpty() ? null : acquired.getLast();
                boolean joins = later != null
                        && later.first() == record.offset() + 1
                        && later.deliveryCount() == record.deliveries;
                long last = joins ? acquired.removeLast().last() : record.offset();
                acquired.add(new AcquiredRecords(record.offset(), last, record.deliveries));
            }
        }
        count();
        return acquired.reversed();
    }

    /// Retention or compaction has deleted it.
    private void lose(QueuedRecord record, long nowNanos) {
        services.counters().deleted(1);
        unsavedFrom = Math.min(unsavedFrom, record.offset());
        hasProgress = true;
        finish(record, nowNanos);
    }

    private void finish(QueuedRecord record, long nowNanos) {
        QueuedRecord unblocked = window.remove(record);
        if (unblocked != null) {
            offer(unblocked, nowNanos);
        }
    }

    // --- the end of deliveries ---

    @Override
    public Verdict acknowledge(String memberId, List<Acknowledgement> all, AcknowledgeTerms terms, long nowNanos) {
        for (Acknowledgement it : all) {
            Verdict.Refused refused = check(memberId, it, terms);
            if (refused != null) {
                return refused;
            }
        }
        var renewed = new Lock(memberId, nowNanos + terms.lockNanos());
        var change = new Change();
        for (Acknowledgement it : all) {
            for (QueuedRecord record : between(it.first(), it.last())) {
                if (record.offset() < logStart) {
                    // Only a change that is being written keeps a deleted record here.
                    continue;
                }
                switch (it.typeAt(record.offset())) {
                    case Acknowledgement.RENEW -> window.lock(record, renewed);
                    case Acknowledgement.REJECT -> change.giveUp(record, Cause.REJECTED, terms.letters());
                    case Acknowledgement.RELEASE -> {
                        if (record.deliveries < terms.deliveryLimit()) {
                            change.add(record, RecordState.AVAILABLE);
                        } else {
                            exhaust(record, change, terms.letters());
                        }
                    }
                    default -> change.add(record, RecordState.ACKNOWLEDGED);
                }
            }
        }
        return changes.begin(change);
    }

    private Collection<QueuedRecord> between(long first, long last) {
        return window.byOffset().subMap(first, true, last, true).values();
    }

    private Verdict.@Nullable Refused check(String memberId, Acknowledgement it, AcknowledgeTerms terms) {
        if (!terms.mayRenew() && it.types().contains(Acknowledgement.RENEW)) {
            return InFlightRecords.NO_RENEWAL;
        }
        long next = Math.max(it.first(), logStart);
        for (QueuedRecord record : between(it.first(), it.last())) {
            if (record.offset() < logStart) {
                continue;
            }
            if (record.offset() != next
                    || record.lock == null
                    || !record.lock.memberId().equals(memberId)
                    || record.next != null) {
                break;
            }
            next++;
        }
        return next > it.last()
                ? null
                : new Verdict.Refused(
                        Errors.INVALID_RECORD_STATE,
                        "offset " + next
                                + " is not locked by the member: its lock has expired, or it was acknowledged before");
    }

    @Override
    public void lettersWritten(Verdict.Accepted accepted) {
        changes.mayBeStored(accepted.change());
    }

    @Override
    public void complete(Verdict.Accepted accepted, boolean written, long nowNanos) {
        for (QueuedRecord record : changes.end(accepted.change(), written)) {
            boolean finishes = record.finishing;
            record.next = null;
            record.finishing = false;
            if (record.offset() < logStart || (written && finishes)) {
                finish(record, nowNanos);
            } else if (written) {
                offer(record, nowNanos);
            } else if (record.stage == Stage.ENDING) {
                ending.add(record);
                nextEndNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS);
            }
        }
        dropUnusedDelays();
        count();
    }

    @Override
    public Unlocked expire(UnlockTerms terms, long nowNanos) {
        return unlock(lock -> lock.isOver(nowNanos), terms, nowNanos);
    }

    @Override
    public Unlocked release(String memberId, UnlockTerms terms, long nowNanos) {
        return unlock(lock -> lock.memberId().equals(memberId), terms, nowNanos);
    }

    private Unlocked unlock(Predicate<Lock> which, UnlockTerms terms, long nowNanos) {
        List<QueuedRecord> unlocked = window.locked().stream()
                .filter(it -> it.next == null && which.test(Objects.requireNonNull(it.lock)))
                .sorted(Comparator.comparingLong(QueuedRecord::offset))
                .toList();
        var spans = new ArrayList<Span>();
        var change = new Change();
        for (QueuedRecord record : unlocked) {
            if (record.deliveries < terms.deliveryLimit()) {
                offer(record, nowNanos);
                long first = !spans.isEmpty() && spans.getLast().last() + 1 == record.offset()
                        ? spans.removeLast().first()
                        : record.offset();
                spans.add(new Span(first, record.offset()));
            } else {
                exhaust(record, change, terms.letters());
            }
        }
        return new Unlocked(spans, change.isEmpty() ? null : changes.begin(change));
    }

    @Override
    public @Nullable Lock nextToExpire() {
        Lock next = null;
        for (QueuedRecord record : window.locked()) {
            Lock lock = Objects.requireNonNull(record.lock);
            if (record.next == null && (next == null || lock.untilNanos() - next.untilNanos() < 0)) {
                next = lock;
            }
        }
        return next;
    }

    @Override
    public long takeExhausted() {
        long count = exhausted;
        exhausted = 0;
        return count;
    }

    @Override
    public void advanceTo(long newLogStart, long nowNanos) {
        if (newLogStart <= logStart) {
            return;
        }
        logStart = newLogStart;
        ending.removeIf(it -> it.offset() < newLogStart);
        for (QueuedRecord record :
                List.copyOf(window.byOffset().headMap(logStart).values())) {
            if (record.next == null) {
                lose(record, nowNanos);
            }
        }
        if (delays != null) {
            services.counters().deleted(delays.advanceTo(logStart));
        }
        position = Math.max(position, logStart);
        skipFinished();
        count();
    }

    // --- what is stored ---

    /// Whether records were finished or began to wait without an acknowledgement, and that is not stored.
    boolean hasProgress() {
        return hasProgress;
    }

    @Override
    public long startOffset() {
        long start = Math.min(position, delays == null ? Long.MAX_VALUE : delays.lowestOffset());
        for (QueuedRecord record : window.byOffset().headMap(start).values()) {
            if (!record.finishing) {
                return record.offset();
            }
        }
        return start;
    }

    @Override
    public long endOffset() {
        return position;
    }

    @Override
    public int runCount() {
        return window.size();
    }

    @Override
    public Snapshot wholeSnapshot() {
        unsavedFrom = 0;
        return snapshot(List.of());
    }

    @Override
    public Snapshot snapshot(List<Span> spans) {
        long start = startOffset();
        var runs = new ArrayList<RecordRun>();
        long scannedFrom = Math.max(unsavedFrom, start);
        for (Span span : spans) {
            long first = Math.max(span.first(), start);
            long last = Math.min(span.last(), scannedFrom - 1);
            if (first <= last && !between(first, last).stream().allMatch(it -> it.delayed)) {
                addRuns(first, last, runs);
            }
        }
        if (scannedFrom < position) {
            addRuns(scannedFrom, position - 1, runs);
        }
        unsavedFrom = position;
        hasProgress = false;
        var state = new QueueState(
                ++sequence, changes.dead(), changes.expired(), delays == null ? null : delays.state(position, open()));
        return new Snapshot(start, finishedFrom(start), runs, state.encode());
    }

    /// Records with a due time are finished as far as Kafka's state is concerned.
    private void addRuns(long first, long last, List<RecordRun> runs) {
        long from = first;
        for (QueuedRecord record : between(first, last)) {
            if (record.delayed || record.finishing) {
                continue;
            }
            long offset = record.offset();
            if (from < offset) {
                runs.add(RecordRun.settled(from, offset - 1, RecordState.ARCHIVED, FINISHED_COUNT));
            }
            if (record.deliveries > 0) {
                var run = RecordRun.settled(offset, offset, RecordState.AVAILABLE, record.deliveries);
                boolean joins = !runs.isEmpty()
                        && runs.getLast().last() + 1 == offset
                        && runs.getLast().isLike(run);
                runs.add(joins ? runs.removeLast().joinedWith(run) : run);
            }
            from = offset + 1;
        }
        if (from <= last) {
            runs.add(RecordRun.settled(from, last, RecordState.ARCHIVED, FINISHED_COUNT));
        }
    }

    private TreeMap<Long, Integer> open() {
        var open = new TreeMap<Long, Integer>();
        for (QueuedRecord record : window.delayed()) {
            if (!record.finishing) {
                open.put(record.offset(), record.deliveries);
            }
        }
        return open;
    }

    /// Never too many: the coordinator keeps the highest count for a start offset.
    private int finishedFrom(long start) {
        if (delays != null && (delays.isRescanning() || position < delays.storedEnd())) {
            return 0;
        }
        long unfinished = window.size() - changes.finishing() + (delays == null ? 0 : delays.size());
        return Math.clamp(position - start - unfinished, 0, Integer.MAX_VALUE);
    }

    /// @param readableEnd the end of the log for the group
    QueueFigures figures(String groupId, TopicPartition partition, long readableEnd, long nowMs) {
        long due = delays == null ? 0 : delays.countDue(nowMs);
        long delayed = delays == null ? 0 : delays.size() - due;
        long ready = due + Math.max(0, readableEnd - position);
        for (RecordRun run : restored.values()) {
            ready -= run.state().isFinal()
                    ? Math.max(0, Math.min(run.last() + 1, readableEnd) - Math.max(run.first(), position))
                    : 0;
        }
        long retrying = 0;
        long blocked = 0;
        long oldestMs = Math.min(nowMs, delays == null ? nowMs : delays.firstDueMs());
        for (QueuedRecord record : window.byOffset().values()) {
            long sinceMs = Math.max(record.facts.timestampMs(), record.facts.dueMs());
            oldestMs = sinceMs < 0 ? oldestMs : Math.min(oldestMs, sinceMs);
            if (record.stage == Stage.BLOCKED) {
                blocked++;
            } else if (record.facts.dueMs() > nowMs && record.stage != Stage.LOCKED) {
                delayed++;
            } else if (record.stage == Stage.HELD && record.deliveries > 0) {
                retrying++;
            } else if (record.stage == Stage.HELD || record.stage == Stage.READY) {
                ready++;
            }
        }
        return new QueueFigures(
                groupId,
                partition,
                ready,
                delayed,
                window.locked().size(),
                retrying,
                blocked,
                changes.dead(),
                changes.expired(),
                nowMs - oldestMs,
                rescan() == null);
    }

    private void count() {
        long bytes = closed ? 0 : (long) window.size() * RECORD_BYTES;
        services.windowMemory().reserve(bytes - countedBytes);
        countedBytes = bytes;
    }

    /// Releases its memory.
    void close() {
        closed = true;
        count();
        if (delays != null) {
            delays.close();
        }
    }
}
