package io.moldau.broker.share;

import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.MemorySource;
import io.moldau.broker.replica.RecordParts;
import io.moldau.broker.share.InFlightRecords.DeliveryTerms;
import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.Verdict;
import io.moldau.broker.share.QueueRecords.Now;
import io.moldau.common.ApiException;
import io.moldau.common.MoldauVersion;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.time.TimerTask;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.RecordBytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what [QueueRecords] decides for a [SharePartition] that is a work queue: reads ahead, keeps the time,
/// and reads the records of deliveries. Any thread; guarded by the share partition's monitor. One background step
/// runs at a time.
public final class QueuePartition {

    private static final Logger LOG = LoggerFactory.getLogger(QueuePartition.class);

    private static final long SAVE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long EMPTY_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long FAILED_READ_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Memory that other partitions release wakes nobody.
    private static final long FULL_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// What the work queues of a node share.
    public record Services(
            MemoryShare windowMemory,
            WindowReserve reserve,
            MemoryShare delayMemory,
            MemorySource buffers,
            RandomGenerator random,
            ShareCounters counters) {}

    /// Records that are locked for a member and not read yet.
    public static final class Claim {
        private final QueueRecords.Taken taken;
        private final int maxBytes;
        private final List<PrefetchedBatches> prefetched;

        private Claim(QueueRecords.Taken taken, int maxBytes, List<PrefetchedBatches> prefetched) {
            this.prefetched = prefetched;
            this.taken = taken;
            this.maxBytes = maxBytes;
        }
    }

    /// @param records their references pass on; none if nothing is acquired
    /// @param failure why a record could not be read
    public record Delivered(
            RecordBytes records,
            List<AcquiredRecords> acquired,
            @Nullable String failure) {}

    /// What the log is read for.
    private enum Pass {
        NEW,
        DELAYED,
        SURVEY,
        PARKED
    }

    private record Read(Pass pass, long from, long end) {}

    private static final List<Pass> PASSES = List.of(Pass.values());

    private final SharePartition owner;
    private final SharePartition.Services shared;
    private final QueueSettings settings;
    private final QueueRecords records;
    private final QueueIntake intake;
    private final QueueReader reader;
    private final DuePrefetch prefetch;
    private final String groupId;
    private final List<ReadStall> readStalls =
            PASSES.stream().map(_ -> new ReadStall()).toList();
    private final ReadStall deliveryStall = new ReadStall();
    private final WindowStall windowStall = new WindowStall();

    private boolean prefetching;
    private boolean stepping;
    private @Nullable TimerTask timer;
    private long nextReadNanos;
    private long nextSaveNanos;
    private Pass lastPass = PASSES.getLast();

    /// Of the background step.
    private @Nullable String lastFailure;

    QueuePartition(SharePartition owner, SharePartition.Services shared, QueueSettings settings, QueueRecords records) {
        this.owner = owner;
        this.shared = shared;
        this.settings = settings;
        this.records = records;
        this.intake = records.intake();
        this.reader = QueueReader.ofLeader(owner.partition(), shared.queues().buffers(), shared.counters());
        this.groupId = owner.key().groupId();
        this.nextReadNanos = shared.time().nanoseconds();
        this.nextSaveNanos = nextReadNanos;
        this.prefetch = new DuePrefetch(shared.queues().windowMemory(), nextReadNanos);
        intake.setIdle(true);
    }

    private Now now() {
        return new Now(shared.time().milliseconds(), shared.time().nanoseconds());
    }

    // --- fetching ---

    /// For a member's fetch, so the queue stops being idle.
    public boolean hasReady() {
        int maxLocks = shared.settings().partitionMaxRecordLocks(groupId);
        owner.checkSettings();
        synchronized (owner) {
            if (intake.isIdle()) {
                intake.setIdle(false);
                review();
            }
            return owner.delivers() && records.hasReady(maxLocks);
        }
    }

    /// Locks records, which [#read] must then be called for. Never waits.
    ///
    /// @return null if others were quicker
    @Nullable
    Claim claim(SharePartition.Demand demand, int maxBytes) {
        DeliveryTerms terms = owner.deliveryTerms(demand);
        int bytes = Math.min(maxBytes, ShareReader.READ_BYTES);
        synchronized (owner) {
            if (!owner.delivers()) {
                return null;
            }
            QueueRecords.Taken taken = records.take(demand.memberId(), terms, bytes, now());
            List<PrefetchedBatches> prefetched = prefetch.batches();
            review();
            if (taken.records().isEmpty()) {
                return null;
            }
            owner.expireAt(taken.lock());
            return new Claim(taken, bytes, prefetched);
        }
    }

    /// Not on an event loop.
    public Delivered read(Claim claim) {
        List<RecordFacts> wanted =
                claim.taken.records().stream().map(it -> it.facts).toList();
        QueueReader.Delivery delivery = reader.deliver(wanted, claim.maxBytes, claim.prefetched);
        List<AcquiredRecords> acquired;
        synchronized (owner) {
            acquired = records.sent(claim.taken, delivery, shared.time().nanoseconds());
            noteDelivery(wanted, delivery);
            review();
        }
        shared.counters().delivered(acquired);
        if (delivery.handled() < claim.taken.records().size()
                || !delivery.missing().isEmpty()) {
            owner.tell(0);
        }
        if (acquired.isEmpty()) {
            FileReads.release(delivery.records());
        }
        return new Delivered(acquired.isEmpty() ? RecordParts.EMPTY : delivery.records(), acquired, delivery.failure());
    }

    // --- background work ---

    /// Under the monitor, after any change: starts a step, or a timer for the next one.
    void review() {
        if (stepping || owner.isOver()) {
            return;
        }
        Now now = now();
        long wait = Math.min(records.nanosUntilTick(now), prefetch.dropIfOld(now.nanos()));
        if (nextRead(readableEnd()) != null) {
            wait = Math.min(wait, nextReadNanos - now.nanos());
        } else if (intake.position() < owner.partition().highWatermark() || intake.owesParkedKey()) {
            wait = Math.min(wait, FULL_WINDOW_NANOS);
        }
        if (records.hasProgress()) {
            wait = Math.min(wait, nextSaveNanos - now.nanos());
        }
        if (owner.isStopping()) {
            return;
        }
        reviewPrefetch(now);
        if (wait <= 0) {
            startStep();
        } else if (wait != Long.MAX_VALUE && (timer == null || timer.deadlineNanos() - now.nanos() > wait)) {
            cancelTimer();
            timer = shared.timer().schedule(now.nanos() + wait, this::timerExpired);
        }
    }

    private void timerExpired() {
        synchronized (owner) {
            cancelTimer();
            if (!stepping && !owner.isOver()) {
                startStep();
            }
        }
    }

    private void startStep() {
        stepping = true;
        shared.background().execute(this::step);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private long readableEnd() {
        return reader.readableEnd(isolation());
    }

    private FetchIsolation isolation() {
        return shared.settings().isolation(groupId);
    }

    private void step() {
        try {
            owner.checkSettings();
            readAhead();
            tick();
        } finally {
            synchronized (owner) {
                stepping = false;
                intake.endScan();
                review();
            }
        }
    }

    /// Under the monitor.
    ///
    /// @return null if that pass has nothing to read now
    private @Nullable Span pending(Pass pass, long readableEnd) {
        return switch (pass) {
            case NEW ->
                intake.position() < readableEnd && intake.scanBudget() > 0
                        ? new Span(intake.position(), readableEnd - 1)
                        : null;
            case DELAYED -> intake.rescan();
            case SURVEY -> intake.survey();
            case PARKED -> intake.resumption();
        };
    }

    /// Under the monitor. The passes take turns, so that a long one holds up only its own records.
    private @Nullable Read nextRead(long readableEnd) {
        int last = PASSES.indexOf(lastPass);
        for (int i = 1; i <= PASSES.size(); i++) {
            Pass pass = PASSES.get((last + i) % PASSES.size());
            Span span = pending(pass, readableEnd);
            if (span != null) {
                return new Read(pass, span.first(), span.last() + 1);
            }
        }
        return null;
    }

    private void readAhead() {
        long readableEnd = readableEnd();
        Read read;
        int most;
        FactsReader facts;
        synchronized (owner) {
            read = nextRead(readableEnd);
            if (owner.isStopping()
                    || read == null
                    || nextReadNanos - shared.time().nanoseconds() > 0) {
                return;
            }
            lastPass = read.pass();
            most = read.pass() == Pass.NEW ? beginScan(read) : 0;
            if (read.pass() == Pass.NEW && most == 0) {
                return;
            }
            facts = new FactsReader(
                    groupId,
                    owner.partition().topicPartition().topic(),
                    settings,
                    intake.readsHeaders(),
                    intake.readsKeys());
        }
        long from = read.from();
        if (settings.headers()) {
            owner.standbys().closeIfMemoryIsShort();
        }
        RecordFacts.Scan scan = null;
        String problem = null;
        long oversizedEnd = -1;
        long pauseNanos = FAILED_READ_NANOS;
        try {
            scan = switch (read.pass()) {
                case NEW -> reader.scan(from, read.end(), most, isolation(), facts);
                case DELAYED -> reader.rescan(from, read.end(), isolation(), facts);
                case SURVEY, PARKED -> reader.scanAgain(from, read.end(), isolation(), facts);
            };
            pauseNanos = scan == null ? EMPTY_READ_NANOS : 0;
            lastFailure = null;
            problem = scan == null && owner.partition().tier().isRemote(from)
                    ? "tiered storage does not return it"
                    : null;
        } catch (IOException | ApiException | MalformedMessageException | OversizedBatchException e) {
            problem = String.valueOf(e.getMessage());
            oversizedEnd = e instanceof OversizedBatchException batch ? batch.nextOffset() : -1;
            failed(from, problem);
        } finally {
            // The topic may have got its due times while these records were produced.
            owner.checkSettings();
            apply(scan, read.pass(), pauseNanos);
        }
        stall(read.pass()).update(from, problem, oversizedEnd, shared.time().nanoseconds());
    }

    /// Under the monitor. The share's monitor keeps other partitions from taking the same memory meanwhile.
    private int beginScan(Read read) {
        synchronized (shared.queues().windowMemory()) {
            return intake.beginScan(read.end() - read.from());
        }
    }

    private void failed(long offset, String reason) {
        if (owner.isCurrent()) {
            shared.counters().readFailed();
            if (!reason.equals(lastFailure)) {
                LOG.warn(
                        "A share group cannot read its next records and will retry key={} offset={} reason={}",
                        owner.key(),
                        offset,
                        reason);
            }
            lastFailure = reason;
        }
    }

    private void apply(RecordFacts.@Nullable Scan scan, Pass pass, long pauseNanos) {
        long logStart = owner.partition().logStartOffset();
        synchronized (owner) {
            Now now = now();
            nextReadNanos = now.nanos() + pauseNanos;
            if (owner.isStopping()) {
                return;
            }
            if (scan != null) {
                switch (pass) {
                    case NEW -> records.scanned(scan, now);
                    case DELAYED -> records.rescanned(scan);
                    case SURVEY -> records.surveyed(scan);
                    case PARKED -> records.resumed(scan, now);
                }
            }
            records.advanceTo(logStart, now.nanos());
        }
    }

    private void tick() {
        var terms = owner.unlockTerms();
        boolean mayPark = shared.settings().level().isAtLeast(MoldauVersion.LEVEL_13);
        Verdict.Accepted ended;
        boolean saves;
        boolean ready;
        synchronized (owner) {
            if (owner.isStopping()) {
                return;
            }
            Now now = now();
            ended = records.tick(terms, now);
            owner.decided(ended);
            if (mayPark) {
                records.reviewParking(readableEnd(), now);
            }
            saves = records.hasProgress() && nextSaveNanos - now.nanos() <= 0;
            nextSaveNanos = saves ? now.nanos() + SAVE_NANOS : nextSaveNanos;
            ready = records.hasReady(Integer.MAX_VALUE);
        }
        if (ended != null) {
            var _ = owner.carryOut(ended);
        }
        if (saves) {
            owner.save();
        }
        if (ready) {
            owner.tell(0);
        }
    }

    /// Makes a queue without members idle. It gives up its window no earlier than at the next call, so that a worker's
    /// restart costs no reload.
    ///
    /// @return the bytes that it is about to release
    long reclaimIfIdle(boolean memoryIsShort) {
        long bytes;
        synchronized (owner) {
            if (owner.hasUsers()) {
                return 0;
            }
            bytes = memoryIsShort && intake.isIdle() ? intake.reclaimableBytes() : 0;
            intake.setIdle(true);
            if (bytes > 0) {
                owner.reload();
            }
        }
        return bytes;
    }

    /// Why it has not got on for some time; null if it has. To be called regularly.
    @Nullable
    String checkStall() {
        String full;
        synchronized (owner) {
            Now now = now();
            windowStall.update(intake.stalledAt(readableEnd(), now.ms()), now.nanos());
            full = windowStall.describe(groupId, owner.partition().topicPartition());
        }
        String unreadable = readStall();
        return unreadable == null ? full : unreadable;
    }

    private @Nullable String readStall() {
        ReadStall stall;
        synchronized (owner) {
            // DeleteRecords or expiry may have moved it on without another read.
            stall = PASSES.stream()
                    .filter(this::isAtFailedRead)
                    .map(this::stall)
                    .findFirst()
                    .orElse(records.isUnfinished(deliveryStall.offset()) ? deliveryStall : null);
        }
        return stall == null ? null : stall.describe(groupId, owner.partition());
    }

    private boolean isAtFailedRead(Pass pass) {
        Span next = pass == Pass.NEW ? new Span(intake.position(), intake.position()) : pending(pass, 0);
        return next != null && next.first() == stall(pass).offset();
    }

    private ReadStall stall(Pass pass) {
        return readStalls.get(PASSES.indexOf(pass));
    }

    /// Under the monitor. Unreadable records take turns, so the first one stands for all until it is read or ends.
    private void noteDelivery(List<RecordFacts> wanted, QueueReader.Delivery delivery) {
        if (deliveryStall.offset() < 0 && delivery.paused() == 0) {
            return;
        }
        long now = shared.time().nanoseconds();
        if (!records.isUnfinished(deliveryStall.offset())) {
            deliveryStall.update(deliveryStall.offset(), null, now);
        }
        String problem = Objects.requireNonNullElse(delivery.failure(), "the read returns no records");
        for (int i = 0; i < Math.min(wanted.size(), delivery.handled() + delivery.paused()); i++) {
            long offset = wanted.get(i).offset();
            if (deliveryStall.offset() < 0 || deliveryStall.offset() == offset) {
                deliveryStall.update(offset, i < delivery.handled() ? null : problem, now);
            }
        }
    }

    int parkedKeys() {
        synchronized (owner) {
            return intake.parked().size();
        }
    }

    // --- prefetching, beside the steps so that a slow disk does not hold up what is due ---

    private void reviewPrefetch(Now now) {
        DelayedRecords delays = intake.delays();
        if (prefetching) {
            return;
        }
        if (delays != null && prefetch.isDue(delays, now)) {
            prefetching = true;
            shared.background().execute(() -> prefetch(null, 0));
        } else if (!records.hasReady(Integer.MAX_VALUE)) {
            prefetch.dropIfPassed(delays == null ? Long.MAX_VALUE : delays.firstDueMs());
        }
    }

    /// @param planned null begins a round
    private void prefetch(long @Nullable [] planned, int from) {
        boolean goesOn = false;
        try {
            long[] offsets = planned == null ? planPrefetch() : planned;
            if (offsets == null) {
                return;
            }
            QueueReader.Prefetched read = reader.prefetch(offsets, from);
            synchronized (owner) {
                goesOn = !owner.isStopping()
                        && (read.batches() == null || prefetch.add(read.batches()))
                        && (read.handled() > 0 || (read.downloading() && prefetch.awaits(now())))
                        && from + read.handled() < offsets.length;
            }
            Runnable next = () -> shared.background().execute(() -> prefetch(offsets, from + read.handled()));
            if (goesOn && read.handled() == 0) {
                var _ = shared.timer().schedule(shared.time().nanoseconds() + QueueReader.DOWNLOAD_PAUSE_NANOS, next);
            } else if (goesOn) {
                next.run();
            }
        } finally {
            if (!goesOn) {
                synchronized (owner) {
                    prefetching = false;
                    review();
                }
            }
        }
    }

    private long @Nullable [] planPrefetch() {
        long[] offsets;
        synchronized (owner) {
            DelayedRecords delays = intake.delays();
            offsets = delays == null || owner.isStopping()
                    ? null
                    : prefetch.plan(
                            delays,
                            reader.averageRecordBytes(),
                            owner.partition().tier()::isRemote,
                            now());
        }
        if (offsets != null) {
            Arrays.sort(offsets);
        }
        return offsets;
    }

    // --- for the share partition, under its monitor ---

    QueueFigures figures() {
        return records.figures(
                groupId,
                owner.partition().topicPartition(),
                readableEnd(),
                shared.time().milliseconds());
    }

    /// Whether it has read as far as it is going to for now.
    boolean hasCaughtUp() {
        return nextRead(readableEnd()) == null;
    }

    void close() {
        cancelTimer();
        prefetch.clear();
        records.close();
    }
}
