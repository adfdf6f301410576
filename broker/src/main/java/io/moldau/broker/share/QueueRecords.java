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
import io.moldau.broker.share.RecordRun.Lock;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides what becomes of each record of a partition in a share group that is a work queue. Pure; owned by a
/// [SharePartition], under its monitor.
///
/// The log is read ahead of the consumers. A record is then finished at once (it is not for the group), waits among
/// the [DelayedRecords], or enters the [QueueWindow]. Only unfinished records count against a limit, so one that
/// waits does not stop the partition. Those behind a failing key go back to the log when they fill the window
/// ([ParkedKeys]).
final class QueueRecords implements RecordLedger {

    /// Both clocks.
    record Now(long ms, long nanos) {
        private static final long MIN_WAIT_MS = 2;

        /// The wall clock may jump, so no wait for it is longer.
        private static final long MAX_WAIT_MS = 1_000;

        long nanosUntil(long wallMs) {
            return TimeUnit.MILLISECONDS.toNanos(Math.clamp(wallMs - ms, MIN_WAIT_MS, MAX_WAIT_MS));
        }
    }

    /// What the coordinator had stored.
    ///
    /// @param start within the log
    record Loaded(long start, List<RecordRun> runs, QueueState state, long logEnd) {}

    /// Locked records, in the order of offsets. Only their facts may be read without the monitor.
    record Taken(List<QueuedRecord> records, Lock lock) {}

    private final QueueSettings settings;
    private final QueuePartition.Services services;
    private final QueueWindow window = new QueueWindow();
    private final QueueChanges changes;
    private final QueueIntake intake;
    private final QueueEndings endings;
    private final QueueSnapshots snapshots;
    private long logStart;
    private boolean hasProgress;

    /// @param known the delayed records of the loaded state, from a [QueueStandby]; null if they are to be read
    QueueRecords(
            String groupId,
            QueueSettings settings,
            QueuePartition.Services services,
            Loaded loaded,
            @Nullable DelayedRecords known,
            long nowNanos) {
        this.settings = settings;
        this.services = services;
        this.changes = new QueueChanges(loaded.state().dead(), loaded.state().expired());
        this.endings = new QueueEndings(window, settings, services.counters(), nowNanos);
        this.intake = new QueueIntake(groupId, settings, services, loaded, known, window, this::enter);
        this.snapshots = new QueueSnapshots(loaded, window, intake, changes);
    }

    // --- reading ahead and time ---

    /// What is to be read next.
    QueueIntake intake() {
        return intake;
    }

    void scanned(RecordFacts.Scan scan, Now now) {
        hasProgress |= intake.scanned(scan, now);
        intake.countMemory();
    }

    void rescanned(RecordFacts.Scan scan) {
        intake.rescanned(scan);
        hasProgress |= intake.rescan() == null && hasUnsavedStart();
    }

    /// For the records of [QueueIntake#survey].
    void surveyed(RecordFacts.Scan scan) {
        hasProgress |= intake.surveyed(scan);
        intake.countMemory();
    }

    /// For the records of [QueueIntake#resumption].
    void resumed(RecordFacts.Scan scan, Now now) {
        long before = intake.parked().countRecords();
        intake.resumed(scan, now);
        hasProgress |= intake.parked().countRecords() != before;
        intake.countMemory();
    }

    /// Parks failing keys if they keep other records out of the window. Needs level 13.
    void reviewParking(long readableEnd, Now now) {
        hasProgress |= intake.reviewParking(readableEnd, now);
        intake.countMemory();
    }

    private void enter(QueuedRecord record, long nowNanos) {
        endings.watch(record);
        boolean firstOfKey = window.add(record);
        if (RejectionMark.isSet(record.deliveries)) {
            endings.end(record);
        } else if (firstOfKey) {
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

    /// Makes records ready whose time has come, and ends those that have expired.
    ///
    /// @return the change that ends them; null if there is none
    Verdict.@Nullable Accepted tick(UnlockTerms terms, Now now) {
        for (QueuedRecord held = window.firstHeld();
                held != null && held.notBeforeNanos - now.nanos() <= 0;
                held = window.firstHeld()) {
            window.makeReady(held);
        }
        intake.admitDue(now);
        hasProgress |= intake.dropUnusedDelays();
        intake.countMemory();
        Change ended = endings.tick(terms, now);
        return ended == null ? null : changes.begin(ended);
    }

    /// How long until [#tick] has something to do; [Long#MAX_VALUE] for never.
    long nanosUntilTick(Now now) {
        QueuedRecord held = window.firstHeld();
        long wait = held == null ? Long.MAX_VALUE : held.notBeforeNanos - now.nanos();
        return Math.max(0, Math.min(wait, Math.min(intake.nanosUntilDue(now), endings.nanosUntilTick(now))));
    }

    // --- delivery ---

    boolean hasReady(int maxLocks) {
        return window.readyCount() > 0 && window.locked().size() < maxLocks;
    }

    boolean isUnfinished(long offset) {
        return window.byOffset().containsKey(offset);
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
                endings.end(record);
                continue;
            }
            if (record.facts.dueMs() > now.ms()) {
                // The clock went back, or the record was in flight before the topic had due times.
                window.hold(record, now.nanos() + now.nanosUntil(record.facts.dueMs()));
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
        intake.countMemory();
        return acquired.reversed();
    }

    /// Retention or compaction has deleted it.
    private void lose(QueuedRecord record, long nowNanos) {
        services.counters().deleted(1);
        snapshots.includeFrom(record.offset());
        hasProgress = true;
        finish(record, nowNanos);
    }

    private void finish(QueuedRecord record, long nowNanos) {
        QueuedRecord unblocked = window.remove(record);
        intake.finished(record.facts);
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
            for (QueuedRecord record : window.between(it.first(), it.last())) {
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
                            endings.exhaust(record, change, terms.letters());
                        }
                    }
                    default -> change.add(record, RecordState.ACKNOWLEDGED);
                }
            }
        }
        return changes.begin(change);
    }

    private Verdict.@Nullable Refused check(String memberId, Acknowledgement it, AcknowledgeTerms terms) {
        if (!terms.mayRenew() && it.types().contains(Acknowledgement.RENEW)) {
            return InFlightRecords.NO_RENEWAL;
        }
        long next = Math.max(it.first(), logStart);
        for (QueuedRecord record : window.between(it.first(), it.last())) {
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
    public Verdict.Accepted archive(List<DeadRecords> dead) {
        var change = new Change();
        for (DeadRecords range : dead) {
            window.between(range.first(), range.last()).forEach(it -> change.giveUp(it, range.cause(), false));
        }
        return changes.begin(change);
    }

    @Override
    public void complete(Verdict.Accepted accepted, boolean written, long nowNanos) {
        for (QueuedRecord record : changes.end(accepted.change(), written)) {
            boolean finishes = record.finishing;
            if (finishes && !written) {
                // The coordinator may have stored the end, and never reopens a finished record.
                endings.retry(record, nowNanos);
                continue;
            }
            record.next = null;
            record.finishing = false;
            if (record.offset() < logStart || finishes) {
                finish(record, nowNanos);
            } else if (written) {
                offer(record, nowNanos);
            }
        }
        hasProgress |= intake.dropUnusedDelays();
        intake.countMemory();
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
                endings.exhaust(record, change, terms.letters());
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
        return endings.takeExhausted();
    }

    @Override
    public void advanceTo(long newLogStart, long nowNanos) {
        if (newLogStart <= logStart) {
            return;
        }
        logStart = newLogStart;
        endings.forgetBelow(logStart);
        for (QueuedRecord record :
                List.copyOf(window.byOffset().headMap(logStart).values())) {
            if (record.next == null) {
                lose(record, nowNanos);
            }
        }
        services.counters().deleted(intake.advanceTo(logStart));
        intake.countMemory();
    }

    // --- what is stored ---

    /// Whether records were finished or began to wait without an acknowledgement, and that is not stored.
    boolean hasProgress() {
        return hasProgress;
    }

    /// See [QueueSnapshots#hasUnsavedStart].
    boolean hasUnsavedStart() {
        return snapshots.hasUnsavedStart();
    }

    @Override
    public long startOffset() {
        return snapshots.startOffset();
    }

    @Override
    public long endOffset() {
        return intake.position();
    }

    @Override
    public int runCount() {
        return window.size();
    }

    @Override
    public Snapshot wholeSnapshot() {
        snapshots.includeFrom(0);
        return snapshot(List.of());
    }

    @Override
    public Snapshot snapshot(List<Span> spans) {
        hasProgress = false;
        return snapshots.next(spans);
    }

    /// @param readableEnd the end of the log for the group
    QueueFigures figures(String groupId, TopicPartition partition, long readableEnd, long nowMs) {
        return QueueFigures.of(groupId, partition, window, intake, changes, readableEnd, nowMs);
    }

    /// Releases its memory.
    void close() {
        intake.close();
    }
}
