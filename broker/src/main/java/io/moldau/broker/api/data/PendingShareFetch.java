package io.moldau.broker.api.data;

import static io.moldau.broker.share.ShareReader.READ_BYTES;

import io.moldau.broker.delayed.Deadlines.Deadline;
import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRead;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.replica.PartitionWatcher;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.share.AcquiredRecords;
import io.moldau.broker.share.FetchedRecords;
import io.moldau.broker.share.QueuePartition;
import io.moldau.broker.share.ShareGroupSettings;
import io.moldau.broker.share.SharePartition;
import io.moldau.broker.share.SharePartition.Answer;
import io.moldau.broker.share.SharePartition.Demand;
import io.moldau.broker.share.ShareReader;
import io.moldau.broker.share.ShareSession;
import io.moldau.broker.share.ShareSession.PartitionId;
import io.moldau.broker.share.ShareSessions;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.time.Time;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.RecordBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One share fetch until it is answered: reads where its group has something to do, locks what it read, and waits for
/// changes where there is nothing.
///
/// It is RUNNING on one thread at a time, an event loop or a reader. A change that comes while it runs makes it
/// CHANGED, and it looks once more; one that finds it WAITING takes it back to RUNNING.
final class PendingShareFetch implements PartitionWatcher {

    /// What all share fetches of a node share.
    ///
    /// @param readers threads that may wait for the disk
    record Services(
            PartitionRegistry partitions,
            ShareSessions sessions,
            ShareGroupSettings settings,
            Executor readers,
            FileReads files,
            Time time,
            MemoryShare responses) {}

    /// @param maxBytes of the answer, a first batch that is larger excepted
    record Terms(int maxWaitMs, int minBytes, int maxBytes, Demand demand) {}

    private static final Logger LOG = LoggerFactory.getLogger(PendingShareFetch.class);

    private static final int RUNNING = 0;
    private static final int CHANGED = 1;
    private static final int WAITING = 2;
    private static final int DONE = 3;

    /// Up to here a read costs too little to be cut down to what the member probably takes.
    private static final int SMALL_READ_BYTES = 64 << 10;

    /// A partition that may have something for the group.
    ///
    /// @param queue if the group is a work queue, which chooses its records itself
    private record Source(
            PartitionId id,
            SharePartition share,
            long from,
            @Nullable QueuePartition queue) {}

    private record Read(Source source, FetchedRecords records, int bytes) {}

    private final Services services;
    private final RequestContext context;
    private final ShareSession session;
    private final Terms terms;
    private final ShareAnswer answer;
    private final long deadlineNanos;
    private final AtomicInteger state = new AtomicInteger(RUNNING);

    /// Owned by whoever runs.
    private final Set<SharePartition> watched = new HashSet<>();

    /// Deliveries that are written down before the answer leaves.
    private final Map<PartitionId, CompletableFuture<Answer>> counted = new HashMap<>();

    private boolean watching;

    /// Response memory reserved for the loaded records until the response is built. Accessed by one thread at a time.
    private long reservedBytes;

    /// Of the last look: a batch has to be verified by a reader thread, or one was passed over.
    private boolean needsReader;

    private boolean passedOver;

    /// There is no point in waiting any longer.
    private volatile boolean over;

    /// The client is gone: nothing may be locked for it.
    private volatile boolean gone;

    /// Owned by the event loop.
    private @Nullable Deadline deadline;

    /// @param acknowledged how the acknowledgements in the same request ended
    PendingShareFetch(
            Services services,
            RequestContext context,
            ShareSession session,
            Terms terms,
            Map<PartitionId, Answer> acknowledged) {
        this.services = services;
        this.context = context;
        this.session = session;
        this.terms = terms;
        this.answer = new ShareAnswer(new LeaderHints(services.partitions().image(), context.listenerName()));
        this.deadlineNanos = context.receivedNanos() + terms.maxWaitMs() * 1_000_000L;
        this.over = terms.maxWaitMs() <= 0;
        acknowledged.forEach(answer::acknowledged);
    }

    /// For the first answer of a session, which is a full one. Before [#start].
    void includeAllPartitions() {
        session.fetched().forEach(answer::include);
    }

    /// From any thread.
    void answerWithoutRecords() {
        finish();
    }

    /// From any thread.
    void start() {
        session.waiting(this::giveUp);
        onEventLoop(() -> look(true));
    }

    /// From any thread: the client has news, or its session is over.
    private void giveUp() {
        over = true;
        partitionChanged(0);
    }

    @Override
    public void partitionChanged(int bytes) {
        while (true) {
            switch (state.get()) {
                case WAITING -> {
                    if (state.compareAndSet(WAITING, RUNNING)) {
                        context.executor().execute(() -> look(true));
                        return;
                    }
                }
                case RUNNING -> {
                    if (state.compareAndSet(RUNNING, CHANGED)) {
                        return;
                    }
                }
                default -> {
                    return;
                }
            }
        }
    }

    /// On the event loop.
    private void disconnected() {
        gone = true;
        services.sessions().close(session);
        giveUp();
    }

    private void onEventLoop(Runnable task) {
        if (context.inExecutor()) {
            task.run();
        } else {
            context.executor().execute(task);
        }
    }

    private void look(boolean onEventLoop) {
        try {
            lookUntilSettled(onEventLoop);
        } catch (RuntimeException e) {
            // Nobody further up would answer the request.
            LOG.error(
                    "Share fetch failed peer={} correlationId={}", context.clientAddress(), context.correlationId(), e);
            if (state.getAndSet(DONE) != DONE) {
                unwatch();
                services.responses().release(reservedBytes);
                context.disconnect("share fetch failed: " + e);
            }
        }
    }

    private void lookUntilSettled(boolean onEventLoop) {
        while (true) {
            List<Source> sources = sources();
            if (onEventLoop && isCold(sources) && !context.coldReads().spend()) {
                services.readers().execute(() -> look(false));
                return;
            }
            needsReader = false;
            passedOver = false;
            boolean again = fetch(sources, onEventLoop) || passedOver;
            if (needsReader && !answer.isDecisive()) {
                services.readers().execute(() -> look(false));
                return;
            }
            if (answer.isDecisive() || over) {
                finish();
                return;
            }
            if (again) {
                // Others on this loop come first: there may be much that nobody is to see.
                context.executor().execute(() -> look(true));
                return;
            }
            if (!watching) {
                watching = true; // and look once more, now that nothing goes unseen
            } else if (state.compareAndSet(RUNNING, WAITING)) {
                onEventLoop(this::arm);
                return;
            } else {
                state.set(RUNNING);
            }
        }
    }

    private void finish() {
        if (state.getAndSet(DONE) == DONE) {
            return;
        }
        unwatch();
        var stored = CompletableFuture.allOf(counted.values().toArray(new CompletableFuture<?>[0]))
                .whenComplete((_, _) -> services.responses().release(reservedBytes));
        ShareRequests.whenDone(context, stored, _ -> {
            if (deadline != null) {
                deadline.cancel();
            }
            counted.forEach((id, result) -> answer.counted(id, result.join()));
            context.respond(answer.build(lockMs()));
        });
    }

    private void unwatch() {
        watched.forEach(share -> share.unwatch(this));
        watched.clear();
    }

    /// On the event loop.
    private void arm() {
        if (deadline == null && state.get() != DONE) {
            deadline = context.deadlines()
                    .after(deadlineNanos - context.deadlines().nowNanos(), this::giveUp);
            context.whenDisconnected(this::disconnected);
        }
    }

    private int lockMs() {
        return services.settings().recordLockDurationMs(session.key().groupId());
    }

    // --- where to read ---

    private List<Source> sources() {
        var sources = new ArrayList<Source>();
        for (PartitionId id : session.fetched()) {
            if (answer.hasError(id)) {
                continue;
            }
            try {
                SharePartition share = share(id);
                if (watching && watched.add(share)) {
                    share.watch(this);
                }
                QueuePartition queue = share.queue();
                long from = queue == null ? share.nextOffset() : -1;
                if (queue == null ? from >= 0 && from < readableEnd(share.partition()) : queue.hasReady()) {
                    sources.add(new Source(id, share, from, queue));
                }
            } catch (ApiException e) {
                answer.failed(id, e.error(), e.getMessage());
            }
        }
        return sources;
    }

    /// @throws ApiException with the error for the client
    private SharePartition share(PartitionId id) {
        String topic = ShareAcknowledgements.readableTopic(context, services.partitions(), id);
        Partition partition = services.partitions().online(new TopicPartition(topic, id.partition()));
        SharePartition share = session.enter(id, partition);
        if (share == null) {
            throw new ApiException(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the partition");
        }
        Answer failure = share.failure();
        if (failure != null) {
            session.leave(id);
            throw new ApiException(failure.error(), String.valueOf(failure.message()));
        }
        return share;
    }

    private FetchIsolation isolation() {
        return services.settings().isolation(session.key().groupId());
    }

    private long readableEnd(Partition partition) {
        return isolation() == FetchIsolation.LAST_STABLE_OFFSET
                ? partition.lastStableOffset()
                : partition.highWatermark();
    }

    private static boolean isCold(List<Source> sources) {
        return sources.stream()
                .anyMatch(source ->
                        source.queue() == null && !source.share().partition().isHot(source.from()));
    }

    // --- reading and locking ---

    /// @return whether there was something, though nothing that this member gets: the next look finds more
    private boolean fetch(List<Source> sources, boolean onEventLoop) {
        int wanted = terms.demand().maxRecords();
        if (gone || wanted <= 0 || sources.isEmpty() || !(over || hasMinBytes(sources))) {
            return false;
        }
        int throttleMs = AnswerQuota.use(context, 0, 1, services.time().nanoseconds());
        if (throttleMs > 0) {
            answer.throttled(throttleMs);
            return false;
        }
        int left = wanted;
        long loaded = 0;
        for (Source source : sources) {
            // A connection that is closed for memory would cost each of its records a delivery.
            boolean isShort = reservedBytes > 0 && !services.responses().fits(READ_BYTES);
            if (left <= 0 || needsReader || isShort || (loaded > 0 && loaded >= terms.maxBytes())) {
                break;
            }
            QueuePartition queue = source.queue();
            if (queue != null) {
                needsReader = onEventLoop;
                QueuePartition.Claim claim = onEventLoop
                        ? null
                        : session.claim(queue, demand(left), Math.clamp(terms.maxBytes() - loaded, 1, READ_BYTES));
                if (claim != null) {
                    QueuePartition.Delivered delivered = queue.read(claim);
                    loaded += delivered.records().sizeInBytes();
                    left -= deliver(source, delivered);
                }
                continue;
            }
            int enough = Math.clamp(source.share().bytesFor(left), SMALL_READ_BYTES, READ_BYTES);
            Read read = read(source, Math.clamp(terms.maxBytes() - loaded, 0, enough), loaded == 0, onEventLoop);
            if (read != null && isDeliverable(read, onEventLoop)) {
                loaded += read.bytes();
                left -= acquire(read, left);
            }
        }
        return loaded > 0 && left == wanted;
    }

    /// Counts by where records lie, and loads none.
    private boolean hasMinBytes(List<Source> sources) {
        if (terms.minBytes() <= 1) {
            return true;
        }
        long total = 0;
        for (Source source : sources) {
            if (source.queue() != null) {
                return true;
            }
            Partition partition = source.share().partition();
            if (!(partition.read(source.from(), terms.maxBytes(), true, isolation(), -1, -1, true)
                    instanceof PartitionRead.Data data)) {
                return true; // the read tells what is wrong
            }
            total += data.records().sizeInBytes();
            FileReads.release(data.records());
            if (total >= terms.minBytes()) {
                return true;
            }
        }
        return false;
    }

    private @Nullable Read read(Source source, int maxBytes, boolean atLeastOne, boolean onEventLoop) {
        var reader = new ShareReader(source.share().partition(), services.files(), isolation(), true, !onEventLoop);
        try {
            switch (reader.read(source.from(), maxBytes, atLeastOne)) {
                case ShareReader.Loaded(FetchedRecords records, int bytes) -> {
                    return new Read(source, records, bytes);
                }
                case ShareReader.Failed(Errors error) -> readFailed(source, error, onEventLoop);
                case ShareReader.NoRecords.WOULD_BLOCK -> needsReader = true;
                case ShareReader.NoRecords.DELETED -> source.share().partitionChanged(0);
                case ShareReader.NoRecords.NOT_NOW -> {}
            }
        } catch (IOException e) {
            answer.failed(source.id(), Errors.KAFKA_STORAGE_ERROR, "the log cannot be read: " + e.getMessage());
        } catch (MalformedMessageException e) {
            answer.failed(source.id(), Errors.CORRUPT_MESSAGE, e.getMessage());
        }
        return null;
    }

    private void readFailed(Source source, Errors error, boolean onEventLoop) throws IOException {
        if (error == Errors.CORRUPT_MESSAGE && onEventLoop) {
            needsReader = true;
        } else if (error == Errors.CORRUPT_MESSAGE
                && source.share().unreadable().passOverLost(source.from())) {
            passedOver = true;
        } else {
            answer.failed(source.id(), error, "the log cannot be read");
        }
    }

    /// Releases the records if they are not.
    private boolean isDeliverable(Read read, boolean onEventLoop) {
        Source source = read.source();
        if (!source.share().unreadable().mustVerify(source.from(), read.records())) {
            return true;
        }
        try {
            if (onEventLoop) {
                needsReader = true;
            } else if (source.share().unreadable().verifyOrPassOver(source.from(), read.records())) {
                return true;
            } else {
                passedOver = true;
            }
        } catch (IOException | ApiException e) {
            // Share consumers retry after this error, whether the disk failed or the memory was busy.
            answer.failed(source.id(), Errors.KAFKA_STORAGE_ERROR, "the log cannot be read: " + e.getMessage());
        }
        read.records().release();
        return false;
    }

    /// @return how many records the member got
    private int acquire(Read read, int most) {
        Source source = read.source();
        List<AcquiredRecords> acquired = session.acquire(source.share(), demand(most), source.from(), read.records());
        if (acquired.isEmpty()) {
            read.records().release();
            return 0;
        }
        RecordBytes records = read.records()
                .between(acquired.getFirst().first(), acquired.getLast().last());
        return deliver(source, records, acquired);
    }

    private Demand demand(int most) {
        Demand demand = terms.demand();
        return new Demand(demand.memberId(), most, demand.batchSize(), demand.exact());
    }

    private int deliver(Source source, QueuePartition.Delivered delivered) {
        if (!delivered.acquired().isEmpty()) {
            return deliver(source, delivered.records(), delivered.acquired());
        }
        if (delivered.failure() != null) {
            answer.failed(source.id(), Errors.KAFKA_STORAGE_ERROR, delivered.failure());
        }
        return 0;
    }

    private int deliver(Source source, RecordBytes records, List<AcquiredRecords> acquired) {
        reservedBytes += records.sizeInBytes();
        services.responses().reserve(records.sizeInBytes());
        answer.acquired(source.id(), records, acquired);
        if (services.settings().isDeliveryCountStrict()) {
            counted.put(source.id(), source.share().countDelivery(acquired));
        }
        source.share().partition().traffic().fetched(records.sizeInBytes());
        AnswerQuota.add(context, records.sizeInBytes(), services.time().nanoseconds());
        session.served(source.id());
        long count = 0;
        for (AcquiredRecords it : acquired) {
            count += it.last() - it.first() + 1;
        }
        return (int) count;
    }
}
