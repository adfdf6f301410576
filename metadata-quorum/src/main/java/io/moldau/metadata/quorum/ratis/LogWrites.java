package io.moldau.metadata.quorum.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Lets one write of a leader into a follower's log at a time, so that a follower confirms only what it has fsynced.
///
/// Ratis confirms entries that are already in its memory without waiting for the disk, and a leader repeats entries
/// whose response is late. Comparing with the flush index is not enough: it stays too high until a queued truncation
/// has run. So no message about entries reaches Ratis while an earlier write of them is in progress.
///
/// One for each Ratis server. Thread-safe.
final class LogWrites {

    /// Shorter than the leader's timeout, so that it gets the reason and repeats never pile up here.
    private static final long WAIT_MS = 2000;

    private static final long NONE = Long.MAX_VALUE;

    /// Starts a write; completes when it is durable.
    interface Write<T> {
        CompletableFuture<T> start() throws IOException;
    }

    private final Semaphore turn = new Semaphore(1, true);
    /// The first index of the write in progress.
    private volatile long writingFrom = NONE;

    /// Runs the write after the one before it has ended.
    ///
    /// @throws IOException if that takes too long
    <T> CompletableFuture<T> write(long firstIndex, Write<T> write) throws IOException {
        awaitTurn();
        writingFrom = firstIndex;
        CompletableFuture<T> written;
        try {
            written = write.start();
        } catch (IOException | RuntimeException e) {
            ended();
            throw e;
        }
        return written.whenComplete((result, failure) -> ended());
    }

    /// Returns when no write is in progress for this index or a lower one.
    ///
    /// @throws IOException if that takes too long
    void awaitDurable(long index) throws IOException {
        if (index >= writingFrom) {
            awaitTurn();
            turn.release();
        }
    }

    private void ended() {
        writingFrom = NONE;
        turn.release();
    }

    private void awaitTurn() throws IOException {
        try {
            if (!turn.tryAcquire(WAIT_MS, TimeUnit.MILLISECONDS)) {
                throw new IOException("this voter's disk has not finished an earlier write of the metadata log");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the metadata log");
        }
    }
}
