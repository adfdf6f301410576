package io.moldau.broker.share;

import com.google.protobuf.ByteString;
import io.moldau.broker.share.RecordRun.Change;
import io.moldau.broker.share.RecordRun.Lock;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The records of a partition that a share group is busy with: from the start offset, below which it is done with all,
/// to the end offset, from which on it has seen none.
///
/// Pure. Records in a row that were treated alike are one [RecordRun] of about a hundred bytes; they part only where
/// members treat them differently. Owned by a [SharePartition], under its monitor.
final class InFlightRecords implements RecordLedger {

    /// What a delivery may hold.
    ///
    /// @param maxRecords soft unless `exact`: a batch is taken whole
    /// @param batchSize see [FetchedBatches#cut]
    /// @param maxInFlight most records between start and end offset; soft in the same way
    /// @param deliveryLimit how often a record is delivered at most
    record DeliveryTerms(
            int maxRecords, int batchSize, boolean exact, int maxInFlight, int deliveryLimit, long lockNanos) {}

    /// @param mayRenew whether the group lets members renew their locks
    /// @param letters see [UnlockTerms]
    record AcknowledgeTerms(boolean mayRenew, int deliveryLimit, long lockNanos, boolean letters) {}

    /// @param letters whether somebody keeps what the group gives up: then that is done with only after
    /// [#archive]
    record UnlockTerms(int deliveryLimit, boolean letters) {}

    /// Offsets whose state is news for the share coordinator, both ends included.
    record Span(long first, long last) {}

    /// What became of acknowledgements.
    sealed interface Verdict {

        /// @param change for [#complete]
        /// @param spans empty if nothing has to be written down
        /// @param dead these wait for their dead letters and [#archive], whether or not the change is stored
        record Accepted(long change, List<Span> spans, List<DeadRecords> dead) implements Verdict {}

        /// Nothing has changed.
        record Refused(Errors error, String reason) implements Verdict {}
    }

    /// What became of records whose locks have ended.
    ///
    /// @param spans what changed at once
    /// @param dead the change for records that had their last delivery; null if there is none
    record Unlocked(List<Span> spans, Verdict.@Nullable Accepted dead) {
        long count() {
            return count(spans) + (dead == null ? 0 : count(dead.spans()));
        }

        private static long count(List<Span> spans) {
            return spans.stream().mapToLong(it -> it.last() - it.first() + 1).sum();
        }
    }

    /// What the share coordinator is to be told.
    ///
    /// @param doneAboveStart how many records from `startOffset` on are done with (KIP-1226)
    /// @param queue a [QueueState]; empty for a plain group
    record Snapshot(long startOffset, int doneAboveStart, List<RecordRun> runs, ByteString queue) {
        Snapshot(long startOffset, int doneAboveStart, List<RecordRun> runs) {
            this(startOffset, doneAboveStart, runs, ByteString.EMPTY);
        }
    }

    static final Verdict.Refused NO_RENEWAL = new Verdict.Refused(
            Errors.INVALID_RECORD_STATE,
            "the group does not let members renew their locks (share.renew.acknowledge.enable)");

    /// Keeps records in flight, beyond the reach of acknowledgements and lock timeouts.
    private static final Change AWAITS_DEAD_LETTER = new Change(-1, RecordState.ACQUIRED);

    /// By first offset; together they cover everything from start to end.
    private final TreeMap<Long, RecordRun> runs = new TreeMap<>();

    /// First and last offset of records that failed together until their portions began to shrink.
    private final TreeMap<Long, Long> suspects = new TreeMap<>();

    private long start;
    private long end;

    /// No record below is available.
    private long availableFrom;

    private long lastChange;

    private long exhausted;

    InFlightRecords(long offset) {
        start = offset;
        end = offset;
        availableFrom = offset;
    }

    /// Goes on where the group was when its state was written down. What lies between the runs was being delivered
    /// at the time, for all anybody knows, and is delivered again.
    ///
    /// @param known settled ones
    /// @param logEnd after an unclean election the log may end before what was acknowledged
    static InFlightRecords restored(long startOffset, List<RecordRun> known, long logStart, long logEnd) {
        var records = new InFlightRecords(Math.clamp(startOffset, logStart, Math.max(logStart, logEnd)));
        var ordered = new ArrayList<>(known);
        ordered.sort(Comparator.comparingLong(RecordRun::first));
        for (RecordRun run : ordered) {
            long first = Math.max(run.first(), records.end);
            long last = Math.min(run.last(), logEnd - 1);
            if (first <= last) {
                if (first > records.end) {
                    records.append(RecordRun.settled(records.end, first - 1, RecordState.AVAILABLE, 0));
                }
                records.append(run.between(first, last));
            }
        }
        records.moveStart();
        return records;
    }

    /// Locks restored records that have had their last delivery, so that the end of this lock gives them up.
    void lockExhausted(int deliveryLimit, Lock lock) {
        update(
                start,
                end - 1,
                run -> run.isAvailable() && run.deliveryCount() >= deliveryLimit
                        ? run.to(RecordState.ACQUIRED).with(lock, null)
                        : run);
    }

    @Override
    public long startOffset() {
        return start;
    }

    @Override
    public long endOffset() {
        return end;
    }

    @Override
    public int runCount() {
        return runs.size();
    }

    /// @param logEnd the end of the log for the group
    QueueFigures figures(String groupId, TopicPartition partition, long logEnd) {
        long ready = Math.max(0, logEnd - end);
        long locked = 0;
        for (RecordRun run : runs.values()) {
            ready += run.isAvailable() ? run.count() : 0;
            locked += run.state() == RecordState.ACQUIRED ? run.count() : 0;
        }
        return new QueueFigures(groupId, partition, ready, 0, locked, 0, 0, 0, 0, -1, true);
    }

    /// From where on there may be something to deliver.
    long nextOffset() {
        Map.Entry<Long, RecordRun> from = runs.floorEntry(availableFrom);
        for (RecordRun run : runs.tailMap(from == null ? start : from.getKey()).values()) {
            if (run.isAvailable()) {
                availableFrom = run.first();
                return availableFrom;
            }
        }
        availableFrom = end;
        return end;
    }

    /// Whether a member can be given anything, if the log has it.
    boolean hasRoom(int maxInFlight) {
        return nextOffset() < end || end - start < maxInFlight;
    }

    // --- delivery ---

    /// Locks what is available of the batches that were read. Others may have been here since the read.
    ///
    /// @param readFrom the offset that was read from: the log has nothing from there to the first batch
    /// @return may be empty although something changed: there were only hidden records
    List<AcquiredRecords> acquire(
            String memberId, long readFrom, FetchedBatches batches, DeliveryTerms terms, long nowNanos) {
        passOverGap(readFrom, batches.first());
        Lock lock = new Lock(memberId, nowNanos + terms.lockNanos());
        var taken = new ArrayList<AcquiredRecords>();
        long room = acquireKnown(readFrom, batches, terms, lock, taken);
        if (room > 0 && batches.last() >= end) {
            acquireNew(Math.min(room, terms.maxInFlight() - (end - start)), batches, terms, lock, taken);
        }
        var delivered = new ArrayList<AcquiredRecords>();
        for (AcquiredRecords part : taken) {
            for (AcquiredRecords visible : archiveHidden(part, batches)) {
                delivered.addAll(batches.cut(visible, terms.batchSize()));
            }
        }
        moveStart();
        return delivered;
    }

    /// The group is done with what is available or new from `readFrom` to `last`, without a delivery.
    void passOver(long readFrom, long last) {
        passOverGap(readFrom, last + 1);
        moveStart();
    }

    /// How often the record has been delivered.
    int deliveryCount(long offset) {
        Map.Entry<Long, RecordRun> run = runs.floorEntry(offset);
        return run == null || offset >= end ? 0 : run.getValue().deliveryCount();
    }

    private void passOverGap(long from, long to) {
        if (from >= to) {
            return;
        }
        update(from, to - 1, run -> run.isAvailable() ? run.to(RecordState.ARCHIVED) : run);
        if (end < to) {
            append(RecordRun.settled(end, to - 1, RecordState.ARCHIVED, 0));
        }
    }

    /// Takes records that were delivered before, or are said to have been.
    ///
    /// @return how many more may be taken
    private long acquireKnown(
            long readFrom, FetchedBatches batches, DeliveryTerms terms, Lock lock, List<AcquiredRecords> taken) {
        long room = terms.maxRecords();
        for (RecordRun run : overlapping(readFrom, batches.last())) {
            if (!run.isAvailable()) {
                continue;
            }
            if (room <= 0) {
                break;
            }
            boolean lastTry = isLastTry(run.deliveryCount(), terms.deliveryLimit());
            if (lastTry && !taken.isEmpty()) {
                return 0; // alone, next time
            }
            long first = Math.max(run.first(), readFrom);
            long last = Math.min(run.last(), batches.last());
            Span together = failedTogether(first, last);
            long size = together.last() - together.first() + 1;
            long portion = portion(run.deliveryCount(), size, terms.deliveryLimit());
            boolean suspect = lastTry || portion < size;
            if (suspect) {
                suspects.put(together.first(), together.last());
                last = Math.min(last, first + Math.min(portion, room) - 1);
            } else if (last - first + 1 > room) {
                last = lastWithin(first, last, room, batches, terms.exact());
            }
            int count = run.deliveryCount() + 1;
            update(first, last, it -> new RecordRun(it.first(), it.last(), RecordState.ACQUIRED, count, lock, null));
            taken.add(new AcquiredRecords(first, last, count));
            room = suspect ? 0 : room - (last - first + 1);
        }
        return room;
    }

    /// Portions are shares of all that failed together. As shares of what is left they would dwindle to single
    /// records.
    private Span failedTogether(long first, long last) {
        while (!suspects.isEmpty() && suspects.firstEntry().getValue() < start) {
            suspects.pollFirstEntry();
        }
        Map.Entry<Long, Long> known = suspects.floorEntry(first);
        return known != null && known.getValue() >= first
                ? new Span(known.getKey(), known.getValue())
                : new Span(first, last);
    }

    /// How many of records that have failed together may be tried together. After half of their tries the portions
    /// shrink, and at the last try each is alone, so that one bad record does not take its neighbours with it.
    static long portion(int deliveryCount, long count, int deliveryLimit) {
        if (isLastTry(deliveryCount, deliveryLimit)) {
            return 1;
        }
        int half = Math.max(2, (deliveryLimit + 1) / 2);
        return deliveryCount < half ? count : Math.max(1, count >> (deliveryCount - half + 1));
    }

    static boolean isLastTry(int deliveryCount, int deliveryLimit) {
        return deliveryLimit > 2 && deliveryCount >= deliveryLimit - 1;
    }

    private void acquireNew(
            long room, FetchedBatches batches, DeliveryTerms terms, Lock lock, List<AcquiredRecords> taken) {
        if (room <= 0) {
            return;
        }
        long first = end;
        long last = batches.last() - first + 1 > room
                ? lastWithin(first, batches.last(), room, batches, terms.exact())
                : batches.last();
        append(new RecordRun(first, last, RecordState.ACQUIRED, 1, lock, null));
        taken.add(new AcquiredRecords(first, last, 1));
    }

    private static long lastWithin(long first, long last, long room, FetchedBatches batches, boolean exact) {
        long bound = first + room - 1;
        return exact ? bound : Math.min(last, batches.endOfBatchAt(bound));
    }

    /// The part without what consumers must not see.
    private List<AcquiredRecords> archiveHidden(AcquiredRecords part, FetchedBatches batches) {
        var visible = new ArrayList<AcquiredRecords>();
        long from = part.first();
        for (FetchedBatches.Batch batch : batches.batches()) {
            if (batch.hidden() && batch.last() >= from && batch.first() <= part.last()) {
                if (batch.first() > from) {
                    visible.add(new AcquiredRecords(from, batch.first() - 1, part.deliveryCount()));
                }
                long last = Math.min(batch.last(), part.last());
                update(Math.max(from, batch.first()), last, run -> run.to(RecordState.ARCHIVED));
                from = last + 1;
            }
        }
        if (from <= part.last()) {
            visible.add(new AcquiredRecords(from, part.last(), part.deliveryCount()));
        }
        return visible;
    }

    // --- acknowledgement ---

    /// Accepts all or nothing. What is accepted takes effect by [#complete], when it is written down; only locks are
    /// renewed at once.
    ///
    /// @param all well formed, see [Acknowledgement#malformed]
    @Override
    public Verdict acknowledge(String memberId, List<Acknowledgement> all, AcknowledgeTerms terms, long nowNanos) {
        for (Acknowledgement it : all) {
            Verdict.Refused refused = check(memberId, it, terms);
            if (refused != null) {
                return refused;
            }
        }
        long id = ++lastChange;
        Lock renewed = new Lock(memberId, nowNanos + terms.lockNanos());
        var spans = new ArrayList<Span>();
        var dead = new ArrayList<DeadRecords>();
        for (Acknowledgement it : all) {
            for (long at = Math.max(it.first(), start); at <= it.last(); at = it.lastLike(at) + 1) {
                byte type = it.typeAt(at);
                if (type == Acknowledgement.RENEW) {
                    update(at, it.lastLike(at), run -> run.with(renewed, null));
                } else {
                    update(at, it.lastLike(at), run -> {
                        RecordState next = after(type, run, terms);
                        if (next == RecordState.ARCHIVED && type != Acknowledgement.GAP && terms.letters()) {
                            return awaitDeadLetter(run, type == Acknowledgement.REJECT, dead);
                        }
                        return run.with(run.lock(), new Change(id, next));
                    });
                    spans.add(new Span(at, it.lastLike(at)));
                }
            }
        }
        return new Verdict.Accepted(id, spans, dead);
    }

    private static RecordRun awaitDeadLetter(RecordRun run, boolean rejected, List<DeadRecords> dead) {
        int count = RejectionMark.clear(run.deliveryCount());
        dead.add(new DeadRecords(run.first(), run.last(), count, rejected));
        return new RecordRun(
                run.first(),
                run.last(),
                RecordState.ACQUIRED,
                rejected ? RejectionMark.set(count) : count,
                null,
                AWAITS_DEAD_LETTER);
    }

    /// Finishes records that have their dead letters. A failed write does not undo that, or each would bring another
    /// dead letter.
    ///
    /// @param dead in the order of offsets
    @Override
    public Verdict.Accepted archive(List<DeadRecords> dead) {
        List<Span> spans =
                dead.stream().map(it -> new Span(it.first(), it.last())).toList();
        spans.forEach(it -> update(it.first(), it.last(), run -> run.to(RecordState.ARCHIVED)));
        moveStart();
        return new Verdict.Accepted(++lastChange, spans, List.of());
    }

    private Verdict.@Nullable Refused check(String memberId, Acknowledgement it, AcknowledgeTerms terms) {
        if (it.last() < start) {
            return null; // the group has gone on
        }
        if (it.last() >= end) {
            return new Verdict.Refused(
                    Errors.INVALID_REQUEST, "offset " + it.last() + " has not been delivered to the group");
        }
        if (!terms.mayRenew() && it.types().contains(Acknowledgement.RENEW)) {
            return NO_RENEWAL;
        }
        for (RecordRun run : overlapping(Math.max(it.first(), start), it.last())) {
            Lock lock = run.lock();
            if (lock == null || !lock.memberId().equals(memberId) || run.change() != null) {
                return new Verdict.Refused(
                        Errors.INVALID_RECORD_STATE,
                        "offset " + Math.max(run.first(), it.first()) + " is not locked by the member: "
                                + (run.change() != null
                                        ? "it was acknowledged before"
                                        : lock == null
                                                ? "its lock has expired, or it is archived"
                                                : "another member has acquired it"));
            }
        }
        return null;
    }

    private RecordState after(byte type, RecordRun run, AcknowledgeTerms terms) {
        return switch (type) {
            case Acknowledgement.ACCEPT -> RecordState.ACKNOWLEDGED;
            case Acknowledgement.RELEASE -> unlocked(run, terms.deliveryLimit());
            default -> RecordState.ARCHIVED;
        };
    }

    private RecordState unlocked(RecordRun run, int deliveryLimit) {
        if (run.deliveryCount() < deliveryLimit) {
            return RecordState.AVAILABLE;
        }
        exhausted += run.count();
        return RecordState.ARCHIVED;
    }

    /// How many records came back from their last delivery since the last call.
    @Override
    public long takeExhausted() {
        long count = exhausted;
        exhausted = 0;
        return count;
    }

    /// Ends a change: it was written down, or it was not and the member still holds its records.
    @Override
    public void complete(Verdict.Accepted accepted, boolean written, long nowNanos) {
        for (Span span : accepted.spans()) {
            update(span.first(), span.last(), run -> {
                Change change = run.change();
                if (change == null || change.id() != accepted.change()) {
                    return run;
                }
                return written ? run.to(change.to()) : run.with(run.lock(), null);
            });
        }
        moveStart();
    }

    // --- the end of locks ---

    /// Takes back what members have held for too long.
    @Override
    public Unlocked expire(UnlockTerms terms, long nowNanos) {
        return unlock(lock -> lock.isOver(nowNanos), terms);
    }

    /// Takes back what a member holds that has left.
    @Override
    public Unlocked release(String memberId, UnlockTerms terms, long nowNanos) {
        return unlock(lock -> lock.memberId().equals(memberId), terms);
    }

    private Unlocked unlock(Predicate<Lock> which, UnlockTerms terms) {
        long id = ++lastChange;
        var spans = new ArrayList<Span>();
        var waiting = new ArrayList<Span>();
        var dead = new ArrayList<DeadRecords>();
        for (RecordRun run : List.copyOf(runs.values())) {
            Lock lock = run.lock();
            if (lock == null || run.change() != null || !which.test(lock)) {
                continue;
            }
            boolean rejected = RejectionMark.isSet(run.deliveryCount());
            RecordState next = rejected ? RecordState.ARCHIVED : unlocked(run, terms.deliveryLimit());
            boolean waits = rejected || (next == RecordState.ARCHIVED && terms.letters());
            update(run.first(), run.last(), it -> waits ? awaitDeadLetter(it, rejected, dead) : it.to(next));
            (waits ? waiting : spans).add(new Span(run.first(), run.last()));
        }
        moveStart();
        if (dead.isEmpty()) {
            return new Unlocked(spans, null);
        }
        return new Unlocked(spans, new Verdict.Accepted(id, waiting, dead));
    }

    /// The lock that runs out first, null if there is none.
    @Override
    public @Nullable Lock nextToExpire() {
        Lock next = null;
        for (RecordRun run : runs.values()) {
            Lock lock = run.lock();
            if (lock != null && run.change() == null && (next == null || lock.untilNanos() - next.untilNanos() < 0)) {
                next = lock;
            }
        }
        return next;
    }

    /// The log begins there now.
    @Override
    public void advanceTo(long logStart, long nowNanos) {
        if (logStart <= start) {
            return;
        }
        if (runs.headMap(logStart).values().stream().anyMatch(run -> AWAITS_DEAD_LETTER.equals(run.change()))) {
            // A deleted record still gets its dead letter, and counts against the limit until then.
            passOver(start, logStart - 1);
            return;
        }
        splitAt(logStart);
        runs.headMap(logStart).clear();
        start = logStart;
        end = Math.max(end, logStart);
        moveStart();
    }

    // --- what is written down ---

    /// The state of these offsets as it will be when all changes succeed.
    @Override
    public Snapshot snapshot(List<Span> spans) {
        long from = end;
        long done = 0;
        for (RecordRun run : runs.values()) {
            boolean isFinal = stateToWrite(run).isFinal();
            if (from == end && !isFinal) {
                from = run.first();
            }
            done += from < end && isFinal ? run.count() : 0;
        }
        var news = new ArrayList<RecordRun>();
        for (Span span : spans) {
            for (RecordRun run : overlapping(Math.max(span.first(), from), span.last())) {
                // Of a record that is out, the next leader is to know the count and not the lock.
                RecordState state = stateToWrite(run);
                news.add(RecordRun.settled(
                        Math.max(run.first(), Math.max(span.first(), from)),
                        Math.min(run.last(), span.last()),
                        state == RecordState.ACQUIRED ? RecordState.AVAILABLE : state,
                        run.deliveryCount()));
            }
        }
        return new Snapshot(from, (int) Math.min(done, Integer.MAX_VALUE), news);
    }

    /// The same of all records in flight.
    @Override
    public Snapshot wholeSnapshot() {
        return snapshot(List.of(new Span(start, end - 1)));
    }

    /// What it is when everything succeeds that may be written down.
    private RecordState stateToWrite(RecordRun run) {
        Change change = run.change();
        return change == null ? run.state() : change.to();
    }

    // --- runs ---

    private List<RecordRun> overlapping(long first, long last) {
        if (first > last) {
            return List.of();
        }
        Map.Entry<Long, RecordRun> floor = runs.floorEntry(first);
        long from = floor != null && floor.getValue().last() >= first ? floor.getKey() : first;
        return List.copyOf(runs.subMap(from, true, last, true).values());
    }

    /// Changes records from `first` to `last`, as far as they are in flight.
    private void update(long first, long last, UnaryOperator<RecordRun> change) {
        if (first > last) {
            return;
        }
        splitAt(first);
        splitAt(last + 1);
        for (Map.Entry<Long, RecordRun> entry :
                runs.subMap(first, true, last, true).entrySet()) {
            RecordRun run = change.apply(entry.getValue());
            entry.setValue(run);
            if (run.isAvailable()) {
                availableFrom = Math.min(availableFrom, run.first());
            }
        }
        join(first, last);
    }

    private void splitAt(long offset) {
        Map.Entry<Long, RecordRun> entry = runs.lowerEntry(offset);
        if (entry != null && entry.getValue().last() >= offset) {
            RecordRun whole = entry.getValue();
            runs.put(whole.first(), whole.between(whole.first(), offset - 1));
            runs.put(offset, whole.between(offset, whole.last()));
        }
    }

    /// Joins neighbours that are alike, from the one before `first` to the one after `last`.
    private void join(long first, long last) {
        Long at = runs.lowerKey(first);
        at = at == null ? runs.ceilingKey(first) : at;
        while (at != null && at <= last) {
            RecordRun run = runs.get(at);
            Map.Entry<Long, RecordRun> next = runs.higherEntry(at);
            if (run == null || next == null) {
                return;
            }
            if (run.isLike(next.getValue())) {
                runs.remove(next.getKey());
                runs.put(at, run.joinedWith(next.getValue()));
            } else {
                at = next.getKey();
            }
        }
    }

    private void append(RecordRun run) {
        runs.put(run.first(), run);
        end = run.last() + 1;
        if (run.isAvailable()) {
            availableFrom = Math.min(availableFrom, run.first());
        }
        join(run.first(), run.last());
    }

    /// Forgets what is done with at the beginning.
    private void moveStart() {
        Map.Entry<Long, RecordRun> first = runs.firstEntry();
        while (first != null && first.getValue().state().isFinal()) {
            runs.pollFirstEntry();
            start = first.getValue().last() + 1;
            first = runs.firstEntry();
        }
    }
}
