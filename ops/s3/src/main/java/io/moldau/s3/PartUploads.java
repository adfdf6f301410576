package io.moldau.s3;

import io.moldau.log.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Sends the parts of an object, several at a time if the link allows it. Thread-safe.
///
/// One connection is idle while a part is hashed and while the server stores it. But concurrent parts share the
/// bandwidth, and on a slow link all of them would time out. So the last upload's speed limits their number.
final class PartUploads {

    /// Sends the part with an index from 0.
    interface Sender {
        void send(int index) throws StoreException;
    }

    private final long timeoutNanos;
    private final LongSupplier nanoTime;
    private final Executor executor;

    /// How many parts the last upload sent in half of the timeout; 0 if it failed.
    private volatile long partsInTime;

    PartUploads(int timeoutMs, LongSupplier nanoTime, Executor executor) {
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.nanoTime = nanoTime;
        this.executor = executor;
    }

    /// Returns or throws only after every sender has ended, since the caller then closes the source.
    ///
    /// @param maxThreads includes the caller's
    void send(long size, long partBytes, int maxThreads, Sender sender) throws StoreException {
        var upload = new Upload(Math.toIntExact(Math.ceilDiv(size, partBytes)), sender);
        long start = nanoTime.getAsLong();
        try {
            upload.run(Math.min(partsInTime, Math.min(maxThreads, upload.parts)));
        } catch (StoreException e) {
            partsInTime = 0;
            throw e;
        }
        double nanosPerPart = (nanoTime.getAsLong() - start) * (double) partBytes / size;
        partsInTime = (long) (timeoutNanos / (2 * nanosPerPart));
    }

    private final class Upload {

        private final int parts;
        private final Sender sender;
        private final AtomicInteger next = new AtomicInteger();
        private final AtomicReference<@Nullable StoreException> failure = new AtomicReference<>();

        Upload(int parts, Sender sender) {
            this.parts = parts;
            this.sender = sender;
        }

        void run(long threads) throws StoreException {
            List<CompletableFuture<Void>> others = new ArrayList<>();
            try {
                for (int i = 1; i < threads; i++) {
                    others.add(CompletableFuture.runAsync(this::sendRemaining, executor));
                }
                sendRemaining();
            } finally {
                // No thread is interrupted: that would close the segment file for all of its readers.
                CompletableFuture.allOf(others.toArray(CompletableFuture<?>[]::new))
                        .join();
            }
            StoreException first = failure.get();
            if (first != null) {
                throw first;
            }
        }

        private void sendRemaining() {
            try {
                for (int index = next.getAndIncrement(); index < parts; index = next.getAndIncrement()) {
                    sender.send(index);
                }
            } catch (StoreException e) {
                StoreException first = failure.compareAndExchange(null, e);
                if (first != null) {
                    first.addSuppressed(e);
                }
            } finally {
                next.set(parts);
            }
        }
    }
}
