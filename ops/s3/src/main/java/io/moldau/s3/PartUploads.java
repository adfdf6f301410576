package io.moldau.s3;

import io.moldau.log.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the parts of an object, several at a time if the link and the server allow it. Thread-safe.
///
/// One connection is idle while a part is hashed and while the server stores it. But concurrent parts share the
/// bandwidth, and on a slow link all of them would time out. So the last upload's speed limits their number, and only
/// a part that fails alone fails the upload.
final class PartUploads {

    private static final Logger LOG = LoggerFactory.getLogger(PartUploads.class);

    /// How long uploads stay sequential after concurrency has failed, which can waste three timeouts.
    private static final int SEQUENTIAL_TIMEOUTS = 20;

    /// Sends the part with an index from 0.
    interface Sender {
        void send(int index) throws StoreException;
    }

    private final long timeoutNanos;
    private final LongSupplier nanoTime;
    private final Executor executor;

    /// How many parts the last upload sent in half of the timeout; 0 if it failed.
    private volatile long partsInTime;

    private volatile long sequentialUntilNanos;

    PartUploads(int timeoutMs, LongSupplier nanoTime, Executor executor) {
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.nanoTime = nanoTime;
        this.executor = executor;
        this.sequentialUntilNanos = nanoTime.getAsLong();
    }

    /// Returns or throws only after every sender has ended, since the caller then closes the source.
    ///
    /// @param maxThreads with 1, only the caller's thread sends
    void send(long size, long partBytes, int maxThreads, Sender sender) throws StoreException {
        int parts = Math.toIntExact(Math.ceilDiv(size, partBytes));
        long start = nanoTime.getAsLong();
        long threads = isSequential() ? 1 : Math.min(partsInTime, Math.min(maxThreads, parts));
        Set<Integer> sent = threads > 1 ? new ConcurrentAttempt(parts, sender).run(threads) : Set.of();
        try {
            for (int index = 0; index < parts; index++) {
                if (!sent.contains(index)) {
                    sender.send(index);
                }
            }
        } catch (StoreException e) {
            partsInTime = 0;
            throw e;
        }
        if (threads > 1 && sent.size() < parts) {
            staySequential();
        }
        double nanosPerPart = (nanoTime.getAsLong() - start) * (double) partBytes / size;
        partsInTime = (long) (timeoutNanos / (2 * nanosPerPart));
    }

    private boolean isSequential() {
        return nanoTime.getAsLong() - sequentialUntilNanos < 0;
    }

    /// Makes all uploads send one part at a time for [#SEQUENTIAL_TIMEOUTS].
    void staySequential() {
        sequentialUntilNanos = nanoTime.getAsLong() + SEQUENTIAL_TIMEOUTS * timeoutNanos;
    }

    /// Ends at its first failure.
    private final class ConcurrentAttempt {

        private final int parts;
        private final Sender sender;
        private final AtomicInteger next = new AtomicInteger();
        private final Set<Integer> sent = ConcurrentHashMap.newKeySet();

        ConcurrentAttempt(int parts, Sender sender) {
            this.parts = parts;
            this.sender = sender;
        }

        /// @return the parts that were sent
        Set<Integer> run(long threads) {
            List<CompletableFuture<Void>> running = new ArrayList<>();
            try {
                while (running.size() < threads) {
                    running.add(CompletableFuture.runAsync(this::sendRemaining, executor));
                }
            } catch (OutOfMemoryError noThread) {
                stop(noThread);
            }
            // No thread is interrupted: that would close the segment file for all of its readers.
            running.forEach(CompletableFuture::join);
            return sent;
        }

        private void sendRemaining() {
            try {
                for (int index = next.getAndIncrement(); index < parts; index = next.getAndIncrement()) {
                    sender.send(index);
                    sent.add(index);
                    if (isSequential()) {
                        return;
                    }
                }
            } catch (StoreException | RuntimeException | Error e) {
                // If the cause lasts, the caller meets it on its own thread.
                stop(e);
            }
        }

        private void stop(Throwable cause) {
            next.set(parts);
            LOG.warn("A part of a concurrent upload failed, and is retried alone: {}", cause.toString());
        }
    }
}
