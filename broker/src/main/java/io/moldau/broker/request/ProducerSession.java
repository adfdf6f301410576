package io.moldau.broker.request;

import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// What produce requests remember of one connection: whether its batch headers are trusted, how much decompression
/// its event loop still does for it, and its batches that wait for another thread.
///
/// Batches take turns, so that they reach their partitions in the order they were sent. The event loop has the turn
/// while the session [#isIdle], otherwise the deferred task that runs. Only the holder of the turn calls the other
/// methods, except [#defer].
public final class ProducerSession {
    /// So many compressed batches of a connection are decompressed before its headers are trusted.
    public static final int BATCHES_UNTIL_TRUSTED = 8;

    /// The most that an event loop decompresses for one connection at a time: a few milliseconds of the slowest
    /// codec.
    public static final int MAX_CREDIT_BYTES = 1 << 20;

    /// Credit comes with received bytes, so that the loop's work stays in proportion to them, and slowly with time.
    private static final int CREDIT_PER_RECEIVED_BYTE = 8;

    private static final int NANOS_PER_CREDIT_BYTE = 64;

    private final RecordBatches batches = new RecordBatches();
    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();

    private int correctHeaders;
    private boolean everWrong;
    private long creditBytes = MAX_CREDIT_BYTES;
    private long creditNanos;

    /// A reusable view of the batch that the bytes begin with; null if they begin with no whole batch.
    public @Nullable RecordBatch firstBatch(ByteBuffer records) {
        return batches.reset(records).tryNext() == RecordBatches.Step.BATCH ? batches.batch() : null;
    }

    /// Whether a plausible header of a compressed batch is taken as it is.
    public boolean isTrusted() {
        return !everWrong && correctHeaders >= BATCHES_UNTIL_TRUSTED;
    }

    /// A compressed batch was what its header said.
    public void headerWasRight() {
        correctHeaders = Math.min(correctHeaders + 1, BATCHES_UNTIL_TRUSTED);
    }

    /// A batch was not what its header said: the connection is never trusted again.
    public void headerWasWrong() {
        everWrong = true;
    }

    /// How many bytes the event loop may decompress for a batch of that size that arrived at that time.
    public long earnCredit(int batchBytes, long receivedNanos) {
        long earned = (long) batchBytes * CREDIT_PER_RECEIVED_BYTE
                + Math.max(0, receivedNanos - creditNanos) / NANOS_PER_CREDIT_BYTE;
        creditNanos = receivedNanos;
        creditBytes = Math.min(MAX_CREDIT_BYTES, creditBytes + earned);
        return creditBytes;
    }

    public void spendCredit(long bytes) {
        creditBytes -= bytes;
    }

    /// Whether no deferred task is waiting or running.
    public boolean isIdle() {
        return pending.get() == 0;
    }

    /// Runs the task after those deferred before it. On the event loop. The queue is bounded by the memory for
    /// requests, which their frames keep reserved.
    public void defer(Executor threads, Runnable task) {
        deferred.add(task);
        if (pending.getAndIncrement() == 0 && !handOver(threads)) {
            runPending(threads);
        }
    }

    /// One task for each hand-over, so that other connections get the threads in between.
    private void runPending(Executor threads) {
        boolean more = true;
        while (more) {
            try {
                deferred.remove().run();
            } finally {
                more = pending.decrementAndGet() > 0 && !handOver(threads);
            }
        }
    }

    /// False if the node is stopping. The tasks still have to run, since they hold buffers.
    private boolean handOver(Executor threads) {
        try {
            threads.execute(() -> runPending(threads));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
