package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionWatcher;
import io.moldau.broker.share.InFlightRecords.AcknowledgeTerms;
import io.moldau.broker.share.InFlightRecords.DeliveryTerms;
import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.UnlockTerms;
import io.moldau.broker.share.InFlightRecords.Unlocked;
import io.moldau.broker.share.InFlightRecords.Verdict;
import io.moldau.broker.share.RecordRun.Lock;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.common.time.TimerTask;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.storage.StorageException;
import io.moldau.wire.protocol.MalformedMessageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition as one share group consumes it, in one term of this node as its leader.
///
/// A [RecordLedger] decides; this carries it out: it loads the group's state, has changes written down one request at
/// a time, takes back locks that have run out, and tells fetches that wait. Any thread; state is guarded by this
/// object's monitor, under which nothing is called that could wait. Nothing is called back under it.
public final class SharePartition implements PartitionWatcher {

    /// @param groupId of the share group
    record Key(String groupId, Uuid topicId, int partition) {}

    /// What all of a node share.
    ///
    /// @param background may wait for the disk
    public record Services(
            ShareGroupState state,
            ShareGroupSettings settings,
            DeadLetters letters,
            ShareCounters counters,
            Time time,
            Timer timer,
            Executor background,
            QueuePartition.Services queues) {}

    /// How acknowledgements of one partition ended.
    ///
    /// @param message null if they were accepted
    public record Answer(Errors error, @Nullable String message) {
        public static final Answer ACCEPTED = new Answer(Errors.NONE, null);
    }

    /// What a member asks for.
    ///
    /// @param exact never more than `maxRecords`, though it takes a batch apart (KIP-1206)
    public record Demand(String memberId, int maxRecords, int batchSize, boolean exact) {}

    /// What metrics tell of it.
    ///
    /// @param inFlight records between the group's start and end offset
    /// @param runs how many [RecordRun]s these are
    /// @param timedOut records whose lock has run out since the state was loaded
    public record Figures(String groupId, TopicPartition partition, long inFlight, int runs, long timedOut) {}

    /// Changes that wait to be written down.
    private record Unwritten(Verdict.@Nullable Accepted accepted, List<Span> spans, CompletableFuture<Answer> answer) {}

    private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// After so many failed writes in a row only news brings another: the group may be gone.
    private static final int WRITE_TRIES = 10;

    /// How long a work queue stays loaded without a user, so that its back-offs and expiries go on.
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(35);

    /// No member has this id.
    private static final String NOBODY = "";

    private static final PartitionWatcher[] NONE = {};

    private final Key key;
    private final Partition partition;
    private final int leaderEpoch;
    private final Services services;
    private final StoredState stored;
    private final StateResumption resumption;
    private final UnreadableBatches unreadable = new UnreadableBatches(this);
    private final DeadLetterBacklog deadLetters;
    private final QueueStandbys standbys;
    private final StateFailures failures;
    private final Consumer<SharePartition> whenOver;

    // Guarded by this.
    private boolean loading;
    private @Nullable RecordLedger records;

    /// Null for a plain group.
    private volatile @Nullable QueuePartition queue;

    /// What it was loaded with, and the last revision of all settings that had the same.
    private volatile QueueSettings queueSettings = QueueSettings.NONE;

    private volatile LeaderEpochHistory recentEpochs = LeaderEpochHistory.EMPTY;
    private volatile boolean readsCommitted;
    private volatile @Nullable Object revision;

    /// It ends as soon as all is stored, and is then loaded again.
    private boolean stopping;

    /// Offsets can be reset while a group has no members, so a partition that stayed loaded checks that first.
    private boolean validating;

    /// A new group gets no record until its start is stored. The next leader could otherwise begin after that
    /// record.
    private boolean awaitsStart;

    private @Nullable TimerTask lingering;
    private @Nullable Answer failure;
    private int users;
    private volatile boolean over;

    /// Changes that are decided and not yet among the [#unwritten].
    private int changesUnderWay;

    /// In a row. After one, the next write tells everything.
    private int failedWrites;

    private boolean retryScheduled;
    private long timedOut;
    private boolean writing;
    private List<Unwritten> unwritten = new ArrayList<>();
    private @Nullable TimerTask expiry;

    /// Of the last read; null before the first.
    private volatile FetchedRecords.@Nullable Density density;

    /// Written under the monitor.
    private volatile PartitionWatcher[] watchers = NONE;

    SharePartition(
            Key key,
            Partition partition,
            Services services,
            QueueStandbys standbys,
            StateFailures failures,
            Consumer<SharePartition> whenOver) {
        this.key = key;
        this.partition = partition;
        this.leaderEpoch = partition.leaderEpoch();
        this.services = services;
        this.stored = new StoredState(services.state(), key, leaderEpoch);
        this.resumption = new StateResumption(key, partition, leaderEpoch, services);
        this.standbys = standbys;
        this.failures = failures;
        this.whenOver = whenOver;
        this.deadLetters = new DeadLetterBacklog(
                new DeadLetterBacklog.Owner(
                        key.groupId(),
                        dead -> services.letters().write(key.groupId(), partition, dead),
                        this::archive,
                        this::deadLettersAttempted),
                services.letters().hazards(),
                services.time(),
                services.timer(),
                services.background());
    }

    Key key() {
        return key;
    }

    QueueStandbys standbys() {
        return standbys;
    }

    public Partition partition() {
        return partition;
    }

    /// Whether this node still leads the partition in the same term, and nobody else has written the group's state.
    public boolean isCurrent() {
        return !over && partition.isLeader() && partition.leaderEpoch() == leaderEpoch;
    }

    // --- who uses it ---

    /// One more session is interested; the first one has the state loaded. False if this has ended.
    boolean enter() {
        boolean first;
        synchronized (this) {
            if (failure != null || !isCurrent()) {
                return false;
            }
            users++;
            first = !loading;
            if (!first && (users > 1 || (queue == null && deadLetters.isEmpty()) || validating)) {
                return true;
            }
            loading = true;
            validating = !first;
        }
        if (first) {
            partition.watch(this);
            load();
        } else {
            stored.read().thenAccept(this::validated);
        }
        return true;
    }

    private void validated(StoredState.Loaded state) {
        synchronized (this) {
            validating = false;
            stopping |= !continues(state);
        }
        endIfUnused();
        tell(0);
    }

    /// Under the monitor: whether nobody has reset or deleted the state. A group that was created again may have the
    /// same epoch, but lacks the records that wait for their dead letters.
    private boolean continues(StoredState.Loaded state) {
        return queue != null
                ? stored.isSameQueue(state)
                : state instanceof StoredState.Loaded.Found found
                        && found.stateEpoch() == stored.stateEpoch()
                        && !found.runs().isEmpty();
    }

    /// Loads the state again if the settings of a work queue have changed.
    @SuppressWarnings("ReferenceEquality") // See ShareGroupSettings.revision.
    void checkSettings() {
        Object before = revision;
        Object now = services.settings().revision();
        if (before == null || before == now) {
            return;
        }
        QueueSettings wanted = wantedSettings();
        // A work queue has read ahead with its isolation level.
        boolean same = queue == null
                ? wanted.isPlain()
                : wanted.equals(queueSettings) && services.settings().isReadCommitted(key.groupId()) == readsCommitted;
        if (same) {
            revision = now;
        } else {
            reload();
        }
    }

    synchronized void reload() {
        stopping = true;
        // The caller may hold a session's monitor.
        services.background().execute(this::endIfUnused);
    }

    private QueueSettings wantedSettings() {
        return services.settings()
                .queue(key.groupId(), partition.topicPartition().topic());
    }

    synchronized boolean hasUsers() {
        return users > 0;
    }

    boolean isOver() {
        return over;
    }

    /// Under the monitor.
    boolean isStopping() {
        return stopping || over;
    }

    /// Under the monitor.
    boolean delivers() {
        return !isStopping() && !validating && !awaitsStart;
    }

    void leave() {
        synchronized (this) {
            users--;
            if (users == 0 && queue != null && !over) {
                linger();
            }
        }
        endIfUnused();
    }

    private void linger() {
        if (lingering != null) {
            lingering.cancel();
        }
        lingering = services.timer()
                .schedule(
                        services.time().nanoseconds() + LINGER_NANOS,
                        () -> services.background().execute(this::endIfUnused));
    }

    private boolean isUnused() {
        return users == 0
                && (lingering == null
                        || lingering.deadlineNanos() - services.time().nanoseconds() <= 0);
    }

    /// The state is forgotten when nobody is interested, but not before all of it is written down.
    /// Blocked dead letters keep it loaded, but do not hold up a reload, which finds them again.
    private void endIfUnused() {
        endIf(() -> (stopping || isUnused())
                && isStored()
                && (deadLetters.isEmpty() || (stopping && deadLetters.isBlocked())));
    }

    private boolean isStored() {
        return changesUnderWay == 0 && !writing && !owesWrite() && unwritten.isEmpty();
    }

    void end() {
        endIf(() -> true);
    }

    /// @param due asked under the monitor, so that nobody enters between the look and the end
    private void endIf(BooleanSupplier due) {
        List<Unwritten> lost;
        synchronized (this) {
            if (over || !due.getAsBoolean()) {
                return;
            }
            over = true;
            lost = unwritten;
            unwritten = new ArrayList<>();
            if (expiry != null) {
                expiry.cancel();
                expiry = null;
            }
            if (lingering != null) {
                lingering.cancel();
            }
            QueuePartition ended = queue;
            if (ended != null) {
                ended.close();
            }
        }
        deadLetters.close();
        partition.unwatch(this);
        whenOver.accept(this);
        Answer moved = new Answer(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the partition any more");
        lost.forEach(it -> it.answer().complete(moved));
        tell(0);
    }

    /// Why the group's state cannot be had; null if it can, or is still being loaded.
    public synchronized @Nullable Answer failure() {
        return failure;
    }

    /// The text of a hazard if its state has long been waiting for the log; otherwise null.
    @Nullable
    String describeLoadStall() {
        return resumption.describeStall();
    }

    // --- the state ---

    private void load() {
        stored.read().thenAccept(this::loaded);
    }

    private void loaded(StoredState.Loaded state) {
        switch (state) {
            case StoredState.Loaded.Found found
            when found.startOffset() >= 0
                    && found.queue().sequence() == 0
                    && wantedSettings().isPlain() -> begin(found, partition.logEndOffset(), /* isNew= */ false);
            // That may read the disk, and a standby may have many records to catch up with.
            case StoredState.Loaded.Found found -> services.background().execute(() -> beginFromLog(found));
            case StoredState.Loaded.Later later -> loadLater(later.reason());
            // Consumers fetch again at once after this error, and each fetch would read the state again.
            case StoredState.Loaded.Failed failed
            when failed.error() == Errors.UNKNOWN_SERVER_ERROR -> retrySoon(() -> fail(failed));
            case StoredState.Loaded.Failed failed -> fail(failed);
        }
    }

    private void fail(StoredState.Loaded.Failed failed) {
        failures.readFailed(key.groupId(), partition.topicPartition(), failed.error(), failed.reason());
        synchronized (this) {
            failure = new Answer(failed.error(), failed.reason());
        }
        partitionChanged(0);
    }

    private void beginFromLog(StoredState.Loaded.Found found) {
        StateResumption.Resumed resumed;
        try {
            resumed = resumption.resume(found, wantedSettings());
        } catch (IOException | ApiException | StorageException | MalformedMessageException e) {
            resumption.failed(String.valueOf(e.getMessage()));
            loadLater(String.valueOf(e.getMessage()));
            return;
        }
        recentEpochs = resumed.recentEpochs();
        begin(resumed.state(), resumed.validEnd(), /* isNew= */ found.startOffset() < 0);
    }

    private void loadLater(String reason) {
        LOG.debug("Share state will be reloaded key={} reason={}", key, reason);
        retrySoon(this::loadAgain);
    }

    private void retrySoon(Runnable task) {
        if (!over) {
            services.timer()
                    .schedule(
                            services.time().nanoseconds() + RETRY_NANOS,
                            () -> services.background().execute(task));
        }
    }

    private void loadAgain() {
        if (!over) {
            load();
        }
    }

    /// @param validEnd see [WriterPosition#validEnd]
    private void begin(StoredState.Loaded.Found found, long validEnd, boolean isNew) {
        int deliveryLimit = services.settings().deliveryCountLimit(key.groupId());
        Object seen = services.settings().revision();
        QueueSettings wanted = wantedSettings();
        readsCommitted = services.settings().isReadCommitted(key.groupId());
        long logStart = partition.logStartOffset();
        boolean isPlain = StateResumption.isPlain(wanted, found);
        boolean outdated = resumption.hasOutdatedPosition(found);
        // A plain group does not update what it stored as a work queue.
        long logEnd = isPlain ? partition.logEndOffset() : validEnd;
        long start = Math.clamp(found.startOffset(), logStart, Math.max(logStart, logEnd));
        var loaded = new QueueRecords.Loaded(start, found.runs(), found.queue(), logEnd);
        DelayedRecords known = standbys.takeOver(key, partition, wanted, loaded);
        long now = services.time().nanoseconds();
        synchronized (this) {
            if (over) {
                if (known != null) {
                    known.close();
                }
                return;
            }
            if (isPlain) {
                var plain = InFlightRecords.restored(found.startOffset(), found.runs(), logStart, logEnd);
                plain.lockExhausted(deliveryLimit, new Lock(NOBODY, now));
                records = plain;
            } else {
                var queued = new QueueRecords(key.groupId(), wanted, services.queues(), loaded, known, now);
                records = queued;
                queue = new QueuePartition(this, services, wanted, queued);
            }
            queueSettings = wanted;
            revision = seen;
            awaitsStart = isNew;
            boolean truncates = stored.begin(found, logEnd);
            if (isNew
                    || (queue != null && (truncates || outdated || found.queue().sequence() == 0))) {
                // Else the next leader would look for a beginning again, and find another one.
                unwritten.add(new Unwritten(null, List.of(), new CompletableFuture<>()));
            }
        }
        release(NOBODY);
        write();
        partitionChanged(0);
    }

    /// Stores progress that no acknowledgement reports.
    void save() {
        synchronized (this) {
            if (unwritten.isEmpty() && !over) {
                unwritten.add(new Unwritten(null, List.of(), new CompletableFuture<>()));
            }
        }
        write();
    }

    /// Stores the state of a work queue if the coordinator may have a lower start offset, or lacks the position.
    void saveStart() {
        boolean unsaved;
        synchronized (this) {
            unsaved = records instanceof QueueRecords queued
                    && (failedWrites > 0 || queued.hasUnsavedStart() || (storesPosition() && !stored.hasPosition()));
        }
        if (unsaved) {
            save();
        }
    }

    /// Under the monitor.
    private void reviewQueue() {
        QueuePartition current = queue;
        if (current != null) {
            current.review();
        }
    }

    private void write() {
        List<Unwritten> now;
        InFlightRecords.Snapshot snapshot;
        synchronized (this) {
            if (writing || unwritten.isEmpty() || records == null || over) {
                return;
            }
            writing = true;
            now = unwritten;
            unwritten = new ArrayList<>();
            snapshot = failedWrites > 0
                    ? records.wholeSnapshot()
                    : records.snapshot(
                            now.stream().flatMap(it -> it.spans().stream()).toList());
        }
        stored.write(snapshot, storesPosition() ? new WriterPosition(partition.highWatermark(), recentEpochs) : null)
                .thenAccept(answer -> written(now, answer));
    }

    private boolean storesPosition() {
        return queue != null && services.settings().level().isAtLeast(MoldauVersion.LEVEL_9);
    }

    private void written(List<Unwritten> now, Answer answer) {
        synchronized (this) {
            writing = false;
            failedWrites = answer.error() == Errors.NONE ? 0 : failedWrites + 1;
            awaitsStart &= answer.error() != Errors.NONE;
            if ((owesWrite() || awaitsStart) && !retryScheduled) {
                retryScheduled = true;
                retrySoon(this::writeAgain);
            }
            RecordLedger current = records;
            if (current != null) {
                for (Unwritten it : now) {
                    if (it.accepted() != null) {
                        current.complete(
                                it.accepted(),
                                answer.error() == Errors.NONE,
                                services.time().nanoseconds());
                    }
                }
                expireAt(current.nextToExpire());
                reviewQueue();
            }
        }
        if (answer.error() != Errors.NONE) {
            failures.writeFailed(key.groupId(), partition.topicPartition(), answer.error(), answer.message());
        }
        now.forEach(it -> it.answer().complete(answer));
        if (StoredState.isFenced(answer.error())) {
            end(); // somebody else leads, or the group was deleted or begins anew
        }
        write();
        endIfUnused();
        tell(0);
    }

    /// Under the monitor.
    private boolean owesWrite() {
        return failedWrites > 0 && failedWrites < WRITE_TRIES;
    }

    /// Nobody repeats that a lock has ended or where the group begins, and the next leader needs to know both.
    private void writeAgain() {
        synchronized (this) {
            retryScheduled = false;
            if ((owesWrite() || awaitsStart) && !writing) {
                unwritten.add(new Unwritten(null, List.of(), new CompletableFuture<>()));
            }
        }
        write();
    }

    synchronized Figures figures() {
        return new Figures(
                key.groupId(),
                partition.topicPartition(),
                inFlight(),
                records == null ? 0 : records.runCount(),
                timedOut);
    }

    /// How many records are between the group's start and end offset here.
    synchronized long inFlight() {
        return records == null ? 0 : records.endOffset() - records.startOffset();
    }

    /// Null while the state is loaded.
    ///
    /// @param caughtUp whether also while a work queue is reading ahead
    synchronized @Nullable QueueFigures queueFigures(boolean caughtUp) {
        QueuePartition current = queue;
        if (!delivers() || (caughtUp && current != null && !current.hasCaughtUp())) {
            return null;
        }
        if (records instanceof InFlightRecords plain) {
            return plain.figures(key.groupId(), partition.topicPartition(), partition.highWatermark());
        }
        return current == null ? null : current.figures();
    }

    // --- fetching ---

    /// Null unless the group is a work queue here and its state is loaded. The methods below are for a plain group.
    public @Nullable QueuePartition queue() {
        return queue;
    }

    /// Where to read for the group; -1 if there is nothing to read for now, however long the log is.
    public long nextOffset() {
        int maxLocks = services.settings().partitionMaxRecordLocks(key.groupId());
        checkSettings();
        synchronized (this) {
            return delivers() && records instanceof InFlightRecords plain && plain.hasRoom(maxLocks)
                    ? plain.nextOffset()
                    : -1L;
        }
    }

    /// How many bytes of the log probably hold so many records.
    public long bytesFor(int count) {
        FetchedRecords.Density last = density;
        return last == null ? Long.MAX_VALUE : last.bytesFor(count);
    }

    public UnreadableBatches unreadable() {
        return unreadable;
    }

    synchronized int deliveryCount(long offset) {
        return records instanceof InFlightRecords plain ? plain.deliveryCount(offset) : 0;
    }

    void passOver(long readFrom, long last) {
        synchronized (this) {
            if (!(records instanceof InFlightRecords plain) || over) {
                return;
            }
            plain.passOver(readFrom, last);
            unwritten.add(new Unwritten(null, List.of(new Span(readFrom, last)), new CompletableFuture<>()));
        }
        write();
    }

    /// Locks records for a member, out of those that were read.
    ///
    /// @param readFrom what [#nextOffset] said before the read
    /// @return may be empty although there is more: others were quicker, or it was nothing for consumers
    public List<AcquiredRecords> acquire(Demand demand, long readFrom, FetchedRecords read) {
        DeliveryTerms terms = deliveryTerms(demand);
        checkSettings();
        density = read.density();
        List<AcquiredRecords> acquired;
        synchronized (this) {
            if (!(records instanceof InFlightRecords plain) || !delivers()) {
                return List.of();
            }
            long now = services.time().nanoseconds();
            acquired = plain.acquire(demand.memberId(), readFrom, read.batches(), terms, now);
            if (!acquired.isEmpty()) {
                expireAt(new Lock(demand.memberId(), now + terms.lockNanos()));
            } else if (plain.startOffset() == plain.endOffset()) {
                // Nobody will acknowledge anything, and still the group has read all there is.
                unwritten.add(new Unwritten(null, List.of(), new CompletableFuture<>()));
            }
        }
        services.counters().delivered(acquired);
        write();
        return acquired;
    }

    DeliveryTerms deliveryTerms(Demand demand) {
        ShareGroupSettings settings = services.settings();
        return new DeliveryTerms(
                demand.maxRecords(),
                Math.max(demand.batchSize(), 1),
                demand.exact(),
                settings.partitionMaxRecordLocks(key.groupId()),
                settings.deliveryCountLimit(key.groupId()),
                lockNanos());
    }

    /// Has it written down that these records are being delivered.
    public CompletableFuture<Answer> countDelivery(List<AcquiredRecords> acquired) {
        var answer = new CompletableFuture<Answer>();
        var spans = acquired.stream().map(it -> new Span(it.first(), it.last())).toList();
        synchronized (this) {
            if (over) {
                return refused(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the partition");
            }
            unwritten.add(new Unwritten(null, spans, answer));
        }
        write();
        return answer;
    }

    private long lockNanos() {
        return TimeUnit.MILLISECONDS.toNanos(services.settings().recordLockDurationMs(key.groupId()));
    }

    // --- acknowledging ---

    /// @param all well formed
    /// @return done when the acknowledgements are written down, or refused
    public CompletableFuture<Answer> acknowledge(String memberId, List<Acknowledgement> all) {
        ShareGroupSettings settings = services.settings();
        var terms = new AcknowledgeTerms(
                settings.isRenewAllowed(key.groupId()),
                settings.deliveryCountLimit(key.groupId()),
                lockNanos(),
                services.letters().isWanted(key.groupId()));
        Verdict verdict;
        synchronized (this) {
            if (!isCurrent()) {
                return refused(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the partition");
            }
            if (records == null) {
                return refused(Errors.INVALID_RECORD_STATE, "nothing has been delivered yet");
            }
            verdict = records.acknowledge(memberId, all, terms, services.time().nanoseconds());
            if (verdict instanceof Verdict.Accepted accepted
                    && !accepted.spans().isEmpty()) {
                changesUnderWay++;
            }
            services.counters().exhausted(records.takeExhausted());
        }
        return switch (verdict) {
            case Verdict.Refused refused -> refused(refused.error(), refused.reason());
            case Verdict.Accepted accepted -> {
                services.counters().acknowledged(all);
                yield accepted.spans().isEmpty()
                        ? CompletableFuture.completedFuture(Answer.ACCEPTED)
                        : carryOut(accepted);
            }
        };
    }

    private static CompletableFuture<Answer> refused(Errors error, String reason) {
        return CompletableFuture.completedFuture(new Answer(error, reason));
    }

    /// Stores a change. The result does not wait for its dead letters, which may be blocked for long.
    CompletableFuture<Answer> carryOut(Verdict.Accepted accepted) {
        deadLetters.add(accepted.dead());
        var answer = new CompletableFuture<Answer>();
        boolean late;
        synchronized (this) {
            changesUnderWay--;
            late = over;
            if (!late) {
                unwritten.add(new Unwritten(accepted, accepted.spans(), answer));
            }
        }
        if (late) {
            answer.complete(new Answer(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the partition"));
        }
        write();
        return answer;
    }

    private void archive(List<DeadRecords> dead) {
        Verdict.Accepted change;
        synchronized (this) {
            if (records == null || over) {
                return;
            }
            change = records.archive(dead);
            decided(change);
        }
        var _ = carryOut(change);
    }

    private void deadLettersAttempted() {
        boolean idle;
        synchronized (this) {
            idle = users == 0 && deadLetters.isBlocked() && isStored();
        }
        if (idle) {
            // Without members there is no write that a reset or a deletion of the group would fence.
            var _ = stored.read()
                    .thenAccept(state -> endIf(() -> users == 0
                            && isStored()
                            && !(state instanceof StoredState.Loaded.Later)
                            && !continues(state)));
        }
        endIfUnused();
    }

    /// A member has left: what it held goes to others.
    ///
    /// @return done when that is written down
    CompletableFuture<Answer> release(String memberId) {
        return unlock((current, terms) ->
                current.release(memberId, terms, services.time().nanoseconds()));
    }

    private void expire() {
        unlock((current, terms) -> {
            expiry = null;
            Unlocked unlocked = current.expire(terms, services.time().nanoseconds());
            timedOut += unlocked.count();
            services.counters().timedOut(unlocked.count());
            expireAt(current.nextToExpire());
            return unlocked;
        });
    }

    UnlockTerms unlockTerms() {
        return new UnlockTerms(
                services.settings().deliveryCountLimit(key.groupId()),
                services.letters().isWanted(key.groupId()));
    }

    /// Under the monitor, before [#carryOut].
    void decided(Verdict.@Nullable Accepted change) {
        if (change != null) {
            changesUnderWay++;
        }
        services.counters().exhausted(Objects.requireNonNull(records).takeExhausted());
    }

    private CompletableFuture<Answer> unlock(BiFunction<RecordLedger, UnlockTerms, Unlocked> how) {
        UnlockTerms terms = unlockTerms();
        var answer = new CompletableFuture<Answer>();
        Unlocked unlocked;
        synchronized (this) {
            if (records == null || over) {
                return CompletableFuture.completedFuture(Answer.ACCEPTED);
            }
            unlocked = how.apply(records, terms);
            decided(unlocked.dead());
            reviewQueue();
            if (unlocked.spans().isEmpty()) {
                answer.complete(Answer.ACCEPTED);
            } else {
                unwritten.add(new Unwritten(null, unlocked.spans(), answer));
            }
        }
        if (unlocked.dead() != null) {
            carryOut(unlocked.dead());
        }
        write();
        tell(0);
        return answer;
    }

    /// Under the monitor: looks for locks that have run out at the latest when this one does.
    void expireAt(@Nullable Lock lock) {
        if (lock == null || over || (expiry != null && expiry.deadlineNanos() - lock.untilNanos() <= 0)) {
            return;
        }
        if (expiry != null) {
            expiry.cancel();
        }
        expiry = services.timer()
                .schedule(lock.untilNanos(), () -> services.background().execute(this::expire));
    }

    // --- who waits ---

    /// The watcher is told whenever there may be something to fetch, until [#unwatch].
    public synchronized void watch(PartitionWatcher watcher) {
        PartitionWatcher[] after = Arrays.copyOf(watchers, watchers.length + 1);
        after[watchers.length] = watcher;
        watchers = after;
    }

    public synchronized void unwatch(PartitionWatcher watcher) {
        var left = new ArrayList<>(Arrays.asList(watchers));
        left.remove(watcher);
        watchers = left.toArray(NONE);
    }

    /// The log has grown, or begins later, or has another leader.
    @Override
    public void partitionChanged(int bytes) {
        if (bytes == 0 && !isCurrent()) {
            end();
        } else if (bytes == 0) {
            long logStart = partition.logStartOffset();
            synchronized (this) {
                if (records != null) {
                    records.advanceTo(logStart, services.time().nanoseconds());
                }
                reviewQueue();
            }
        } else if (queue != null) {
            synchronized (this) {
                reviewQueue();
            }
        }
        tell(bytes);
    }

    /// Share consumers read only committed records.
    @Override
    public void appendedUncommitted(int bytes) {}

    void tell(int bytes) {
        for (PartitionWatcher watcher : watchers) {
            watcher.partitionChanged(bytes);
        }
    }
}
