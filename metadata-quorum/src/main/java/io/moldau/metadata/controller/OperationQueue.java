package io.moldau.metadata.controller;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.common.time.Time;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.Applied;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the controller's operations into batches of the metadata log.
///
/// One drain of the queue runs each operation on the state the ones before left, puts the records of all into
/// one batch and appends it in the current epoch; the next drain starts when this one is applied. So at most
/// one batch is in flight, and the state an operation sees is always the one its records will apply to. All
/// responses of a batch, errors too, wait for the batch: an error may rest on a record that could still be
/// lost.
///
/// Owned by the controller's thread; [#submit], [#signal] and [#leaderChanged] are for any.
final class OperationQueue {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumController.class);

    /// A larger batch buys little throughput and delays heartbeats of the quorum.
    static final int MAX_BATCH_BYTES = 256 << 10;

    static final int MAX_BATCH_OPERATIONS = 2000;

    /// An operation whose records must stay together may not need more; well below what the quorum can append.
    static final int MAX_ATOMIC_BYTES = 3 << 20;

    /// More waiting operations than this are refused.
    static final int MAX_QUEUED = 20_000;

    /// What the controller asks itself to do has no deadline of its own.
    private static final long INTERNAL_DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int INACTIVE = -1;

    private final int nodeId;
    private final MetadataQuorum quorum;
    private final EventLoop loop;
    private final Time time;
    private final ControllerMetrics metrics;
    private final FaultHandler faults;
    private final FormatLevels formats;
    private final Consumer<String> appendFailed;

    private final AtomicInteger queued = new AtomicInteger();
    private volatile int leaderId = -1;

    private final ArrayDeque<Pending<?>> queue = new ArrayDeque<>();
    private int epoch = INACTIVE;
    /// The image after our last batch: what the next operation is computed on.
    private MetadataImage base = MetadataImage.EMPTY;

    private @Nullable InFlight inFlight;
    private long lastBatchNanos;

    /// Runs on the controller's thread when the records are applied, and returns the response to send.
    @FunctionalInterface
    interface WhenApplied<T> {
        T apply(T response, long index);
    }

    /// An operation that waits or whose batch is in flight.
    private static final class Pending<T> {
        private final String name;
        private final long askedNanos;
        private final long deadlineNanos;
        private final Function<MetadataImage, ControllerResult<T>> plan;
        private final CompletableFuture<T> future;
        private final WhenApplied<T> whenApplied;

        private @Nullable T response;
        private @Nullable ApiException error;

        /// Whose request it is, if it is one of a client.
        private @Nullable ControllerContext client;

        private @Nullable MetadataChange change;

        Pending(
                String name,
                long askedNanos,
                long deadlineNanos,
                Function<MetadataImage, ControllerResult<T>> plan,
                WhenApplied<T> whenApplied,
                CompletableFuture<T> future) {
            this.name = name;
            this.askedNanos = askedNanos;
            this.deadlineNanos = deadlineNanos;
            this.plan = plan;
            this.whenApplied = whenApplied;
            this.future = future;
        }

        void complete(long index) {
            T answer = response;
            if (error != null) {
                future.completeExceptionally(error);
            } else if (answer != null) {
                future.complete(whenApplied.apply(answer, index));
            }
        }
    }

    /// What was appended and not applied yet.
    private record InFlight(
            int epoch, ArrayDeque<MetadataBatch> rest, int records, List<Pending<?>> operations, long startNanos) {}

    /// @param appendFailed gets the reason, and must close the queue
    OperationQueue(
            int nodeId,
            MetadataQuorum quorum,
            EventLoop loop,
            Time time,
            ControllerMetrics metrics,
            FaultHandler faults,
            FormatLevels formats,
            Consumer<String> appendFailed) {
        this.formats = formats;
        this.nodeId = nodeId;
        this.quorum = quorum;
        this.loop = loop;
        this.time = time;
        this.metrics = metrics;
        this.faults = faults;
        this.appendFailed = appendFailed;
    }

    // ---- Any thread.

    <T> CompletableFuture<T> submit(
            String name,
            ControllerContext context,
            Function<MetadataImage, ControllerResult<T>> plan,
            WhenApplied<T> whenApplied) {
        var future = new CompletableFuture<T>();
        if (queued.incrementAndGet() > MAX_QUEUED) {
            queued.decrementAndGet();
            metrics.overloaded();
            future.completeExceptionally(new ApiException(
                    Errors.REQUEST_TIMED_OUT,
                    "More than " + MAX_QUEUED + " operations wait for the controller; try again later."));
            return future;
        }
        var pending = new Pending<>(name, time.nanoseconds(), context.deadlineNanos(), plan, whenApplied, future);
        if (!context.clientAddress().isEmpty()) {
            pending.client = context;
        }
        try {
            loop.execute(() -> enqueue(pending));
        } catch (RejectedExecutionException e) {
            queued.decrementAndGet();
            future.completeExceptionally(notController());
        }
        return future;
    }

    /// Runs a task on the controller's thread, unless that has ended.
    void signal(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the controller is closed already", e);
        }
    }

    void leaderChanged(int newLeaderId) {
        leaderId = newLeaderId;
    }

    int leaderId() {
        return leaderId;
    }

    // ---- The controller's thread.

    /// Takes operations from now on. They follow the records with which the epoch begins.
    ///
    /// @param image all that is committed
    /// @param opened runs when the first records are applied
    void open(int newEpoch, MetadataImage image, List<MetadataRecord> first, Runnable opened) {
        epoch = newEpoch;
        base = image;
        Pending<Boolean> activation = own("activate", _ -> ControllerResult.answer(true), _ -> opened.run());
        activation.response = true;
        var after = new MetadataDelta(image);
        after.replayAll(first);
        requireLevel(activation, after.current().features().moldauVersion(), first);
        append(first, List.of(activation));
    }

    /// Fails all operations with NOT_CONTROLLER, also those that come later.
    void close() {
        epoch = INACTIVE;
        InFlight batch = inFlight;
        inFlight = null;
        if (batch != null) {
            // Whether these take effect is unknown.
            batch.operations().forEach(pending -> pending.future.completeExceptionally(notController()));
        }
        Pending<?> pending;
        while ((pending = queue.pollFirst()) != null) {
            queued.decrementAndGet();
            pending.future.completeExceptionally(notController());
        }
    }

    boolean isOpen() {
        return epoch != INACTIVE;
    }

    /// The epoch in which it is open, or -1.
    int epoch() {
        return epoch;
    }

    /// The image after the last batch that was applied.
    MetadataImage image() {
        return base;
    }

    /// Whether no batch is in flight, and none has begun for so long.
    boolean isIdleFor(long nanos) {
        return inFlight == null && time.nanoseconds() - lastBatchNanos >= nanos;
    }

    /// Queues an operation of the controller itself, whatever the length of the queue.
    ///
    /// @param then gets the result when the records are applied
    <T> void internal(String name, Function<MetadataImage, ControllerResult<T>> plan, Consumer<T> then) {
        queued.incrementAndGet();
        enqueue(own(name, plan, then));
    }

    private <T> Pending<T> own(String name, Function<MetadataImage, ControllerResult<T>> plan, Consumer<T> then) {
        long now = time.nanoseconds();
        WhenApplied<T> whenApplied = (response, _) -> {
            then.accept(response);
            return response;
        };
        return new Pending<>(name, now, now + INTERNAL_DEADLINE_NANOS, plan, whenApplied, new CompletableFuture<>());
    }

    private void enqueue(Pending<?> pending) {
        if (epoch == INACTIVE) {
            queued.decrementAndGet();
            pending.future.completeExceptionally(notController());
            return;
        }
        queue.addLast(pending);
        step();
    }

    private ApiException notController() {
        int leader = leaderId;
        return new ApiException(
                Errors.NOT_CONTROLLER,
                leader < 0 || leader == nodeId
                        ? "No controller is active at the moment; try again."
                        : "The active controller is node " + leader + ".");
    }

    /// Drains the queue into the next batch, if none is in flight.
    private void step() {
        while (inFlight == null && epoch != INACTIVE && !queue.isEmpty()) {
            var delta = new MetadataDelta(base);
            var records = new ArrayList<MetadataRecord>();
            var operations = new ArrayList<Pending<?>>();
            int bytes = 0;
            while (bytes < MAX_BATCH_BYTES && operations.size() < MAX_BATCH_OPERATIONS) {
                Pending<?> pending = queue.pollFirst();
                if (pending == null) {
                    break;
                }
                queued.decrementAndGet();
                operations.add(pending);
                try {
                    bytes += run(pending, delta, records);
                } catch (RuntimeException e) {
                    failed(pending, e);
                    // Some of its records may have been applied.
                    delta = new MetadataDelta(base);
                    delta.replayAll(records);
                }
            }
            if (records.isEmpty()) {
                // Nothing is written, and nothing that is not committed was looked at.
                complete(operations, base.offset());
            } else {
                append(records, operations);
            }
        }
    }

    /// An operation is a function of an immutable image, and nothing of one that throws is written. A client's
    /// therefore fails alone. The cluster cannot work without those of nodes and of the controller itself.
    private void failed(Pending<?> pending, RuntimeException cause) {
        if (pending.client == null) {
            faults.handle("controller operation " + pending.name, cause);
        } else {
            LOG.error("a controller operation failed and changed nothing: operation={}", pending.name, cause);
        }
        pending.error = new ApiException(Errors.UNKNOWN_SERVER_ERROR);
    }

    /// Runs one operation on the state so far. Returns the size of its records.
    private <T> int run(Pending<T> pending, MetadataDelta delta, List<MetadataRecord> records) {
        if (time.nanoseconds() - pending.deadlineNanos >= 0) {
            pending.error =
                    new ApiException(Errors.REQUEST_TIMED_OUT, "The request timed out in the controller's queue.");
            return 0;
        }
        MetadataImage before = delta.current();
        ControllerResult<T> result;
        try {
            result = pending.plan.apply(before);
            requireLevel(pending, before.features().moldauVersion(), result.records());
        } catch (ApiException e) {
            pending.error = e;
            return 0;
        }
        long bytes = 0;
        int largest = 0;
        for (MetadataRecord record : result.records()) {
            int size = record.getSerializedSize() + 4;
            bytes += size;
            largest = Math.max(largest, size);
        }
        if ((result.atomic() ? bytes : largest) > MAX_ATOMIC_BYTES) {
            pending.error = new ApiException(
                    Errors.POLICY_VIOLATION,
                    "The request changes too much at once (" + bytes + " bytes of metadata, at most " + MAX_ATOMIC_BYTES
                            + "); split it.");
            return 0;
        }
        delta.replayAll(result.records());
        records.addAll(result.records());
        pending.response = result.response();
        if (pending.client != null
                && metrics.hearsChanges()
                && !result.records().isEmpty()) {
            pending.change =
                    new MetadataChange(pending.client, pending.name, before, delta.current(), result.records());
        }
        return (int) Math.min(bytes, MAX_ATOMIC_BYTES);
    }

    /// Nothing is written that a node of the finalized level could not read.
    private void requireLevel(Pending<?> pending, MoldauVersion finalized, List<MetadataRecord> records) {
        try {
            records.forEach(record -> formats.require(finalized, record));
        } catch (ApiException e) {
            if (pending.client == null) {
                // No person gets this error.
                LOG.warn("a controller operation is refused: operation={} reason=\"{}\"", pending.name, e.getMessage());
            }
            throw e;
        }
    }

    private void append(List<MetadataRecord> records, List<Pending<?>> operations) {
        var batches = batches(records);
        long now = time.nanoseconds();
        inFlight = new InFlight(epoch, batches, records.size(), operations, now);
        lastBatchNanos = now;
        appendNext();
    }

    /// The records as one batch, unless they are too many for one entry of the log.
    private ArrayDeque<MetadataBatch> batches(List<MetadataRecord> records) {
        var batches = new ArrayDeque<MetadataBatch>();
        var batch = newBatch();
        int bytes = 0;
        for (MetadataRecord record : records) {
            int size = record.getSerializedSize() + 4;
            if (bytes + size > MAX_ATOMIC_BYTES + MAX_BATCH_BYTES) {
                batches.add(batch.build());
                batch = newBatch();
                bytes = 0;
            }
            batch.addRecords(record);
            bytes += size;
        }
        batches.add(batch.build());
        return batches;
    }

    private MetadataBatch.Builder newBatch() {
        return MetadataBatch.newBuilder()
                .setEpoch(epoch)
                .setControllerId(nodeId)
                .setCreatedMs(time.milliseconds());
    }

    private void appendNext() {
        InFlight batch = inFlight;
        if (batch == null) {
            return;
        }
        MetadataBatch next = batch.rest().pollFirst();
        if (next != null) {
            var _ = quorum.append(next)
                    .whenCompleteAsync((applied, failure) -> appended(batch, applied, failure), loop);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A batch is identified by its object.
    private void appended(InFlight batch, @Nullable Applied applied, @Nullable Throwable failure) {
        if (inFlight != batch) {
            return; // deactivated meanwhile, and answered then
        }
        if (failure != null || applied == null) {
            appendFailed.accept(failure == null ? "a batch had no outcome" : String.valueOf(failure.getMessage()));
            return;
        }
        if (!batch.rest().isEmpty()) {
            appendNext();
            return;
        }
        base = applied.image();
        inFlight = null;
        metrics.batchCommitted(batch.operations().size(), batch.records(), time.nanoseconds() - batch.startNanos());
        complete(batch.operations(), applied.index());
        step();
    }

    private void complete(List<Pending<?>> operations, long index) {
        long now = time.nanoseconds();
        for (Pending<?> pending : operations) {
            metrics.operationDone(pending.name, now - pending.askedNanos);
            if (pending.change != null) {
                metrics.changed(pending.change);
            }
            pending.complete(index);
        }
    }

    /// While a batch hangs, those behind it still get an answer in time.
    void failOverdue(long now) {
        InFlight batch = inFlight;
        if (batch != null) {
            // A quorum whose disks hang keeps its leader and commits nothing.
            batch.operations().stream()
                    .filter(pending -> now - pending.deadlineNanos >= 0)
                    .forEach(pending -> pending.future.completeExceptionally(new ApiException(
                            Errors.REQUEST_TIMED_OUT,
                            "The quorum did not commit the change before the timeout; it may still take effect.")));
        }
        queue.removeIf(pending -> {
            if (now - pending.deadlineNanos < 0) {
                return false;
            }
            queued.decrementAndGet();
            pending.future.completeExceptionally(
                    new ApiException(Errors.REQUEST_TIMED_OUT, "The request timed out in the controller's queue."));
            return true;
        });
    }
}
