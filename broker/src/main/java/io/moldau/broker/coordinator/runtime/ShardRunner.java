package io.moldau.broker.coordinator.runtime;

import io.moldau.broker.transaction.TransactionEnd;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Deadline;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.wire.protocol.UnsupportedFieldException;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One term of one shard: loads it, runs its operations one at a time, writes its records, tells who waits, unloads it.
///
/// Everything but `status` is owned by the mailbox; while loading, the shard is the loading thread's. At most one
/// append is under way. What operations decide meanwhile collects in the next batch, so under load many share one.
final class ShardRunner<S extends CoordinatorShard> {

    private static final Logger LOG = LoggerFactory.getLogger(ShardRunner.class);
    private static final long REFUSAL_LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long FIRST_RETRY_MS = 500;
    private static final long LAST_RETRY_MS = 30_000;

    /// Rare, since each attempt fills the heap and ends with a full collection.
    private static final long FIRST_HEAP_RETRY_MS = 10_000;

    /// Shards retry at different times, since one that fills the heap would otherwise stop those that fit.
    private static final long HEAP_RETRY_SPREAD_MS = 200;

    private static final long LAST_HEAP_RETRY_MS = 600_000;

    /// Where the term is. Each step is taken once, and closing is possible from everywhere.
    enum Status {
        LOADING,
        ACTIVE,
        FAILED,
        CLOSED
    }

    private final TopicPartition partition;
    private final int leaderEpoch;
    private final Supplier<S> newShard;
    private final CoordinatorRuntime.Services services;
    private final ShardMailbox mailbox;
    private final ShardTimers timers;
    private final LoadHazard loadHazard;

    private S shard;
    private long retryMs = FIRST_RETRY_MS;
    private volatile Status status = Status.LOADING;

    private final List<Function<S, CoordinatorResult>> afterLoading = new ArrayList<>();
    private long nextSequence = Timeline.COMMITTED + 1;
    private long nextRefusalLogNanos;
    private @Nullable WriteBatch open;
    private final ArrayDeque<WriteBatch> toAppend = new ArrayDeque<>();
    private @Nullable WriteBatch appending;
    private final ArrayDeque<WriteBatch> uncommitted = new ArrayDeque<>();

    ShardRunner(
            TopicPartition partition,
            int leaderEpoch,
            Supplier<S> newShard,
            Function<S, CoordinatorResult> first,
            CoordinatorRuntime.Services services) {
        this.afterLoading.add(first);
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.newShard = newShard;
        this.shard = newShard.get();
        this.services = services;
        this.nextRefusalLogNanos = services.time().nanoseconds();
        this.mailbox = new ShardMailbox(this::endRound, services.faults());
        this.timers = new ShardTimers(services.timer(), services.time(), this::onTimerFired);
        this.loadHazard = new LoadHazard(services.hazards(), partition, leaderEpoch);
    }

    TopicPartition partition() {
        return partition;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    Status status() {
        return status;
    }

    // ---- operations ----

    /// Runs the operation inside the shard, on this thread if nobody is inside.
    ///
    /// @param refused is told why the shard does not serve
    void submit(Function<S, CoordinatorResult> operation, Consumer<Errors> refused) {
        submitRound(refused, () -> {
            begin();
            carryOut(operation.apply(shard));
        });
    }

    /// The same for an operation whose records belong to a transaction: they go to the log in a batch of their own.
    /// At once if possible, because the log may refuse them, and then fails what was planned after them.
    void submit(Transaction transaction, Function<S, CoordinatorResult> operation, Consumer<Errors> refused) {
        submitRound(refused, () -> {
            seal();
            open = newBatch(
                    new BatchBuilder()
                            .compression(services.compression())
                            .producer(transaction.producerId(), transaction.producerEpoch(), RecordBatch.NO_SEQUENCE)
                            .transactional(true),
                    transaction);
            begin();
            carryOut(operation.apply(shard));
            seal();
            write();
        });
    }

    /// Writes the end of a transaction, and applies it as of then.
    ///
    /// @param done told how it ended: NONE once the marker is committed
    void endTransaction(TransactionEnd end, Consumer<Errors> done) {
        submitRound(done, () -> {
            seal();
            var marker = new ControlRecord.EndTransaction(end.committed(), end.coordinatorEpoch());
            var batch = newBatch(
                    ControlRecord.endTransaction(
                            end.producerId(),
                            end.producerEpoch(),
                            services.time().milliseconds(),
                            marker),
                    new Transaction(
                            end.producerId(),
                            end.producerEpoch(),
                            TransactionTerms.ofMarker(end.transactionVersion())));
            shard.timeline().writeAt(batch.sequence());
            shard.replayEndTransaction(end.producerId(), end.producerEpoch(), end.committed());
            batch.await(List.of(Completion.answer(done::accept, Errors.NONE, error -> error)));
            toAppend.addLast(batch);
            write();
        });
    }

    private void submitRound(Consumer<Errors> refused, Runnable round) {
        // Answered here so that nothing is queued behind a load.
        var now = status;
        if (now != Status.ACTIVE) {
            refused.accept(refusal(now));
            return;
        }
        mailbox.submit(() -> {
            var inside = status;
            if (inside != Status.ACTIVE) {
                refused.accept(refusal(inside));
                return;
            }
            round.run();
        });
    }

    /// Nothing is added any more to the batch that is open.
    private void seal() {
        if (open != null) {
            if (!open.isEmpty()) {
                toAppend.addLast(open);
            }
            open = null;
        }
    }

    /// Runs the operation now, or when the shard has been loaded; never, if it is not to serve again.
    void submitWhenActive(Function<S, CoordinatorResult> operation) {
        mailbox.submit(() -> {
            switch (status) {
                case LOADING -> afterLoading.add(operation);
                case ACTIVE -> {
                    begin();
                    carryOut(operation.apply(shard));
                }
                case FAILED, CLOSED -> {}
            }
        });
    }

    private static Errors refusal(Status status) {
        return status == Status.LOADING ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NOT_COORDINATOR;
    }

    /// What the shard changes from here on belongs to the open batch.
    private WriteBatch begin() {
        if (open == null) {
            open = newBatch(new BatchBuilder().compression(services.compression()), null);
        }
        shard.timeline().writeAt(open.sequence());
        return open;
    }

    private WriteBatch newBatch(BatchBuilder builder, @Nullable Transaction transaction) {
        return new WriteBatch(
                nextSequence++,
                builder,
                transaction,
                services.time().nanoseconds(),
                () -> mailbox.submit(this::onLateOutcome));
    }

    private void carryOut(CoordinatorResult result) {
        for (var effect : result.effects()) {
            switch (effect) {
                case Effect.Answer<?> answer -> deliver(answer);
                case Effect.Schedule(TimerEvent event, long delayMs) -> {
                    if (status == Status.ACTIVE) {
                        timers.schedule(event, delayMs);
                    }
                }
                case Effect.Cancel(Object key) -> timers.cancel(key);
            }
        }
        if (status != Status.ACTIVE) {
            fail(result.completions(), Errors.NOT_COORDINATOR);
            return;
        }
        if (!result.records().isEmpty() && !enqueue(result)) {
            fail(result.completions(), Errors.MESSAGE_TOO_LARGE);
            return;
        }
        if (LeadershipChecks.isCheck(result)) {
            services.metrics().leadershipChecked(partition);
        }
        if (!result.completions().isEmpty()) {
            var last = lastPending();
            if (last == null) {
                commit(result.completions());
            } else {
                last.await(result.completions());
                if (last.isOverdue()) {
                    limitWait(last);
                }
            }
        }
    }

    /// The caller's reply is not ours: if it throws, that is a fault of the caller's and the shard goes on.
    private void deliver(Effect.Answer<?> answer) {
        try {
            answer.deliver();
        } catch (RuntimeException fault) {
            services.faults().handle("responding to a coordinator request", fault);
        }
    }

    /// @param key null for a tombstone of a clean-up, which is encoded again when its batch is written
    @SuppressWarnings("ArrayRecordComponent")
    private record Encoded(byte @Nullable [] key, byte @Nullable [] value, int sizeBound) {}

    /// Puts the records into the open batch, or a fresh one where they don't fit, and replays them.
    ///
    /// @return false if they fit into no batch or cannot be encoded; nothing was replayed then
    private boolean enqueue(CoordinatorResult result) {
        int limit = services.maxBatchBytes();
        var encoded = new ArrayList<Encoded>(result.records().size());
        long bound = 0;
        for (var record : result.records()) {
            byte[] key;
            byte[] value;
            try {
                key = record.encodedKey();
                value = record.encodedValue();
            } catch (IllegalArgumentException | UnsupportedFieldException e) {
                return refuse("a record cannot be encoded: " + e.getMessage());
            }
            int size = BatchBuilder.recordSizeBound(key.length, value == null ? 0 : value.length);
            bound += size;
            long together =
                    (result.splittable() ? size : bound) + RecordBatch.HEADER_SIZE + shard.headroomBytes(record);
            if (together > limit) {
                return refuse("its records take at least " + together + " bytes and a batch at most " + limit
                        + "; raise max.message.bytes of the topic, and segment.bytes if that is lower");
            }
            encoded.add(new Encoded(result.splittable() && value == null ? null : key, value, size));
        }

        var batch = begin();
        var transaction = batch.transaction();
        if (!result.splittable() && batch.sizeInBytes() + bound > limit) {
            batch = nextBatch();
        }
        long timestamp = services.time().milliseconds();
        for (int i = 0; i < encoded.size(); i++) {
            var next = encoded.get(i);
            if (batch.sizeInBytes() + next.sizeBound() > limit) {
                batch = nextBatch();
            }
            var key = next.key();
            if (key == null) {
                batch.appendTombstone(timestamp, result.records().get(i), next.sizeBound());
            } else {
                batch.append(timestamp, key, next.value());
            }
            if (result.replay()) {
                shard.replay(
                        transaction == null ? RecordBatch.NO_PRODUCER_ID : transaction.producerId(),
                        transaction == null ? RecordBatch.NO_PRODUCER_EPOCH : transaction.producerEpoch(),
                        result.records().get(i),
                        timestamp);
            }
        }
        return true;
    }

    /// Clients retry at once, so the log gets one line in each interval.
    private boolean refuse(String reason) {
        long now = services.time().nanoseconds();
        if (now - nextRefusalLogNanos >= 0) {
            nextRefusalLogNanos = now + REFUSAL_LOG_INTERVAL_NANOS;
            LOG.warn("Coordinator operation rejected partition={} reason=\"{}\"", partition, reason);
        }
        services.metrics().batchFailed(partition, Errors.MESSAGE_TOO_LARGE, 1);
        return false;
    }

    private WriteBatch nextBatch() {
        if (open != null && !open.isEmpty()) {
            seal();
        }
        return begin();
    }

    /// The batch after which everything decided so far is committed, or null if it is already.
    private @Nullable WriteBatch lastPending() {
        if (open != null && !open.isEmpty()) {
            return open;
        }
        if (!toAppend.isEmpty()) {
            return toAppend.getLast();
        }
        return appending != null ? appending : uncommitted.peekLast();
    }

    // ---- writing ----

    private void endRound() {
        write();
        if (status == Status.ACTIVE) {
            shard.settle();
        }
    }

    /// What the operations decided goes to the log.
    private void write() {
        while (appending == null && status == Status.ACTIVE) {
            var batch = toAppend.pollFirst();
            if (batch == null) {
                if (open == null || open.isEmpty()) {
                    return;
                }
                batch = open;
                open = null;
            }
            appending = batch;
            var transaction = batch.transaction();
            services.log()
                    .append(
                            partition,
                            leaderEpoch,
                            batch.build(),
                            transaction == null ? TransactionTerms.NONE : transaction.terms(),
                            batch);
            var outcome = batch.pollOutcome();
            if (outcome == null) {
                limitWait(batch);
            } else {
                onOutcome(batch, outcome);
            }
        }
    }

    private void onLateOutcome() {
        var batch = appending;
        if (batch != null) {
            var outcome = batch.pollOutcome();
            if (outcome != null) {
                onOutcome(batch, outcome);
            }
        }
    }

    private void onOutcome(WriteBatch batch, WriteBatch.Outcome outcome) {
        appending = null;
        switch (outcome) {
            case WriteBatch.Outcome.Appended(long lastOffset, long highWatermark) -> {
                batch.appendedUpTo(lastOffset);
                services.metrics().batchAppended(partition, batch.recordCount(), batch.sizeInBytes());
                uncommitted.addLast(batch);
                if (highWatermark > lastOffset) {
                    onCommitted(highWatermark);
                } else {
                    limitWait(batch);
                    services.log()
                            .whenCommitted(
                                    partition,
                                    leaderEpoch,
                                    lastOffset + 1,
                                    () -> mailbox.submit(() -> onCommitted(lastOffset + 1)));
                }
            }
            case WriteBatch.Outcome.Rejected(Errors error, String message) -> {
                LOG.atLevel(batch.transaction() == null ? Level.WARN : Level.INFO)
                        .log(
                                "Appending {} records of a coordinator failed: partition={} leaderEpoch={} error={} {}",
                                batch.recordCount(),
                                partition,
                                leaderEpoch,
                                error,
                                message);
                onRejected(batch, error);
            }
            case WriteBatch.Outcome.Awaited() -> throw new IllegalStateException("not an outcome");
        }
    }

    private void onCommitted(long highWatermark) {
        for (var batch = uncommitted.peekFirst();
                batch != null && batch.lastOffset() < highWatermark;
                batch = uncommitted.peekFirst()) {
            uncommitted.removeFirst();
            batch.cancelTimeout();
            shard.timeline().commitUpTo(batch.sequence());
            shard.onCommitted(batch.sequence(), batch.lastOffset() - batch.recordCount() + 1);
            services.metrics().batchCommitted(partition, services.time().nanoseconds() - batch.plannedNanos());
            commit(batch.takeCompletions());
        }
    }

    private void commit(List<Completion> completions) {
        for (var completion : completions) {
            begin();
            carryOut(completion.onCommitted(services.time().milliseconds()));
        }
    }

    private void fail(List<Completion> completions, Errors error) {
        for (var completion : completions) {
            if (status == Status.ACTIVE) {
                begin();
            }
            carryOut(completion.onFailed(error, services.time().milliseconds()));
        }
    }

    /// The batch is not in the log. What was planned after it was planned on what it would have changed, so all of that
    /// is undone and fails too.
    private void onRejected(WriteBatch rejected, Errors error) {
        var failed = new ArrayList<WriteBatch>();
        failed.add(rejected);
        failed.addAll(toAppend);
        toAppend.clear();
        if (open != null) {
            failed.add(open);
            open = null;
        }
        shard.timeline().revertTo(rejected.sequence() - 1);
        for (var batch : failed) {
            batch.cancelTimeout();
            // What is wrong with a transaction is no news to others.
            var told = batch == rejected || rejected.transaction() == null ? error : Errors.NOT_ENOUGH_REPLICAS;
            services.metrics().batchFailed(partition, told, batch.operations());
            fail(batch.takeCompletions(), told);
        }
    }

    /// Whoever waits for the batch is told when it takes too long; the batch itself may still be committed.
    private void limitWait(WriteBatch batch) {
        if (batch.hasTimeout()) {
            return;
        }
        var deadline = Deadline.afterMillis(services.time().nanoseconds(), services.writeTimeoutMs());
        batch.expireBy(services.timer()
                .schedule(deadline, () -> services.executor().execute(() -> mailbox.submit(() -> onTimedOut(batch)))));
    }

    /// A completion that goes on waiting stays with this batch. The last pending batch may be a later one, which can
    /// be rejected while this one is still committed.
    private void onTimedOut(WriteBatch batch) {
        batch.timedOut();
        for (var completion : batch.takeCompletions()) {
            begin();
            var result = completion.onFailed(
                    Errors.REQUEST_TIMED_OUT, services.time().milliseconds());
            if (result.completions().contains(completion)) {
                batch.await(List.of(completion));
                result = result.without(completion);
            }
            carryOut(result);
        }
    }

    // ---- timers ----

    private void onTimerFired(Object key) {
        // The node's timer must not run shards.
        services.executor()
                .execute(() -> mailbox.submit(() -> {
                    if (status != Status.ACTIVE) {
                        return;
                    }
                    var event = timers.takeDue(key);
                    if (event != null) {
                        begin();
                        carryOut(shard.onTimer(event, services.time().milliseconds()));
                    }
                }));
    }

    // ---- loading ----

    /// Replays the log and starts to serve. Blocks for the disk; runs on a thread of the runtime's executor.
    void load() {
        long startedNanos = services.time().nanoseconds();
        var replay = new ShardReplay(shard, partition, leaderEpoch, services);
        try {
            if (services.log().range(partition, leaderEpoch) == null) {
                // The partition itself may learn of its new role a moment later than we do.
                var deadline = Deadline.afterMillis(startedNanos, ROLE_RETRY_MS);
                services.timer().schedule(deadline, () -> services.executor().execute(this::loadUnlessClosed));
                return;
            }
            long end = replay.run(() -> status == Status.LOADING);
            if (status != Status.LOADING) {
                return;
            }
            // Records above the high watermark could still be lost with this leader, so nobody is shown them before.
            services.log()
                    .whenCommitted(
                            partition,
                            leaderEpoch,
                            end,
                            () -> mailbox.submit(() -> activate(startedNanos, replay.records())));
        } catch (ShardReplay.HeapFullException e) {
            long offset = replay.offset();
            retryMs = Math.max(retryMs, FIRST_HEAP_RETRY_MS + partition.partition() % 50 * HEAP_RETRY_SPREAD_MS);
            loadAgainLater(e, LAST_HEAP_RETRY_MS, () -> loadHazard.tooLarge(offset, e));
        } catch (RuntimeException failure) {
            if (failure instanceof ApiException e
                    && (e.error() == Errors.KAFKA_STORAGE_ERROR || e.error() == Errors.CORRUPT_MESSAGE)) {
                long offset = replay.offset();
                loadAgainLater(e, LAST_RETRY_MS, () -> loadHazard.unreadable(offset, e));
                return;
            }
            mailbox.submit(() -> {
                if (status == Status.LOADING) {
                    status = Status.FAILED;
                    LOG.error(
                            "Loading a coordinator failed: partition={} leaderEpoch={}",
                            partition,
                            leaderEpoch,
                            failure);
                    services.metrics().shardFailedToLoad(partition);
                    loadHazard.undecodable(replay.offset(), failure);
                }
            });
        }
    }

    /// The load starts over: a repair of the log can replace what was replayed, and half a shard only takes memory.
    private void loadAgainLater(RuntimeException failure, long lastRetryMs, Runnable raiseHazard) {
        shard = newShard.get();
        LOG.error(
                "Loading a coordinator failed and will be retried: partition={} leaderEpoch={} inMs={} reason=\"{}\"",
                partition,
                leaderEpoch,
                retryMs,
                failure.getMessage());
        services.metrics().shardFailedToLoad(partition);
        mailbox.submit(() -> {
            if (status == Status.LOADING) {
                raiseHazard.run();
            }
        });
        var deadline = Deadline.afterMillis(services.time().nanoseconds(), retryMs);
        retryMs = Math.min(2 * retryMs, lastRetryMs);
        services.timer().schedule(deadline, () -> services.executor().execute(this::loadUnlessClosed));
    }

    private void loadUnlessClosed() {
        if (status == Status.LOADING) {
            load();
        }
    }

    private static final long ROLE_RETRY_MS = 10;

    private void activate(long startedNanos, long replayed) {
        if (status != Status.LOADING) {
            return;
        }
        status = Status.ACTIVE;
        loadHazard.clear();
        long nanos = services.time().nanoseconds() - startedNanos;
        LOG.debug(
                "Coordinator loaded: partition={} leaderEpoch={} records={} ms={}",
                partition,
                leaderEpoch,
                replayed,
                nanos / 1_000_000);
        services.metrics().shardLoaded(partition, replayed, nanos);
        begin();
        carryOut(shard.onLoaded(services.time().milliseconds()));
        for (var operation : afterLoading) {
            begin();
            carryOut(operation.apply(shard));
        }
        afterLoading.clear();
    }

    // ---- closing ----

    /// Ends the term: whoever waits is told that the coordinator is elsewhere.
    void close() {
        mailbox.submit(() -> {
            var before = status;
            if (before == Status.CLOSED) {
                return;
            }
            status = Status.CLOSED;
            timers.cancelAll();
            loadHazard.clear();
            if (before != Status.ACTIVE) {
                return; // While it loads, the shard is the loading thread's, and nobody waits in it.
            }
            var pending = new ArrayList<WriteBatch>(uncommitted);
            if (appending != null) {
                pending.add(appending);
            }
            pending.addAll(toAppend);
            if (open != null) {
                pending.add(open);
            }
            uncommitted.clear();
            toAppend.clear();
            open = null;
            for (var batch : pending) {
                batch.cancelTimeout();
                fail(batch.takeCompletions(), Errors.NOT_COORDINATOR);
            }
            carryOut(shard.onUnloaded(Errors.NOT_COORDINATOR));
            services.metrics().shardUnloaded(partition);
        });
    }
}
