package io.moldau.broker.coordinator.runtime;

import io.moldau.common.Errors;
import io.moldau.common.time.TimerTask;
import io.moldau.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records of one or more operations that go to the log together, and who waits for them. Owned by the shard's mailbox,
/// except for the hand-over of the append's outcome.
final class WriteBatch implements CoordinatorLog.AppendListener {

    /// How the append ended.
    sealed interface Outcome {
        record Appended(long lastOffset, long highWatermark) implements Outcome {}

        record Rejected(Errors error, String message) implements Outcome {}

        /// Nobody has told yet, and the shard has stopped asking: whoever tells wakes it.
        record Awaited() implements Outcome {}
    }

    private static final Outcome AWAITED = new Outcome.Awaited();

    private final long sequence;
    /// Null once the batch is built: it may then wait long for its commit.
    private @Nullable BatchBuilder builder;

    /// Records after those of the builder, which are encoded only when the batch is built.
    private final List<Consumer<BatchBuilder>> deferred = new ArrayList<>();

    private int sizeInBytes;
    private int recordCount;

    private final @Nullable Transaction transaction;
    private final List<Completion> completions = new ArrayList<>();
    private final long plannedNanos;
    private final Runnable onLateOutcome;
    private final AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();
    private @Nullable TimerTask timeout;
    private boolean overdue;
    private long lastOffset = -1L;

    /// @param transaction what the batch belongs to, null if to none
    /// @param onLateOutcome called, on any thread, when the outcome comes after [#await]
    WriteBatch(
            long sequence,
            BatchBuilder builder,
            @Nullable Transaction transaction,
            long plannedNanos,
            Runnable onLateOutcome) {
        this.sequence = sequence;
        this.builder = builder;
        this.sizeInBytes = builder.sizeInBytes();
        this.recordCount = builder.recordCount();
        this.transaction = transaction;
        this.plannedNanos = plannedNanos;
        this.onLateOutcome = onLateOutcome;
    }

    long sequence() {
        return sequence;
    }

    @Nullable
    Transaction transaction() {
        return transaction;
    }

    long plannedNanos() {
        return plannedNanos;
    }

    boolean isEmpty() {
        return recordCount == 0;
    }

    int sizeInBytes() {
        return sizeInBytes;
    }

    int recordCount() {
        return recordCount;
    }

    void append(long timestamp, byte[] key, byte @Nullable [] value) {
        if (deferred.isEmpty()) {
            sizeInBytes = Objects.requireNonNull(builder)
                    .append(timestamp, key, value)
                    .sizeInBytes();
            recordCount++;
        } else {
            defer(
                    BatchBuilder.recordSizeBound(key.length, value == null ? 0 : value.length),
                    to -> to.append(timestamp, key, value));
        }
    }

    /// Adds a tombstone without encoding it yet. Each key of a clean-up repeats the group's id, so all its batches
    /// together can be far larger than the state that they remove.
    void appendTombstone(long timestamp, CoordinatorRecord tombstone, int sizeBound) {
        defer(sizeBound, to -> to.append(timestamp, tombstone.encodedKey(), null));
    }

    private void defer(int sizeBound, Consumer<BatchBuilder> append) {
        deferred.add(append);
        sizeInBytes += sizeBound;
        recordCount++;
    }

    /// Called once.
    ByteBuffer build() {
        var records = Objects.requireNonNull(builder);
        builder = null;
        deferred.forEach(append -> append.accept(records));
        deferred.clear();
        sizeInBytes = records.sizeInBytes();
        return records.build();
    }

    void await(List<Completion> more) {
        completions.addAll(more);
    }

    /// The completions, which are this batch's no more.
    List<Completion> takeCompletions() {
        var taken = List.copyOf(completions);
        completions.clear();
        return taken;
    }

    int operations() {
        return completions.size();
    }

    void expireBy(TimerTask task) {
        timeout = task;
    }

    boolean hasTimeout() {
        return timeout != null;
    }

    /// The timeout has fired; a completion that is added later needs a new one.
    void timedOut() {
        timeout = null;
        overdue = true;
    }

    boolean isOverdue() {
        return overdue;
    }

    void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel();
        }
    }

    void appendedUpTo(long offset) {
        lastOffset = offset;
    }

    long lastOffset() {
        return lastOffset;
    }

    @Override
    public void appended(long offset, long highWatermark) {
        arrive(new Outcome.Appended(offset, highWatermark));
    }

    @Override
    public void rejected(Errors error, String message) {
        arrive(new Outcome.Rejected(error, message));
    }

    private void arrive(Outcome result) {
        if (outcome.getAndSet(result) == AWAITED) {
            onLateOutcome.run();
        }
    }

    /// The outcome, or null if it is still to come; it is then announced.
    @Nullable
    Outcome pollOutcome() {
        return outcome.compareAndSet(null, AWAITED) ? null : knownOutcome();
    }

    private @Nullable Outcome knownOutcome() {
        var known = outcome.get();
        return known == AWAITED ? null : known;
    }
}
