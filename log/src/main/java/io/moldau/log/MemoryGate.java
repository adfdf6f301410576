package io.moldau.log;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Hands out a share of the node's memory for short pieces of work, in the order of asking. Thread-safe.
///
/// A piece that is larger than the share, up to [#largest], runs alone. Nobody may ask while holding a lease of the
/// same gate: two such threads could wait for each other.
public final class MemoryGate {
    private static final int WAIT_SECONDS = 30;

    private final MemoryShare share;
    private final int capacity;
    private final long largest;
    private final Semaphore free;

    /// Reserved memory. Closed once, on any thread.
    public final class Lease implements AutoCloseable {
        private long bytes;

        private Lease(long bytes) {
            this.bytes = bytes;
            share.reserve(bytes);
        }

        /// Releases all but so many bytes.
        public void shrinkTo(long kept) {
            if (kept < bytes) {
                share.release(bytes - kept);
                free.release(permits(bytes) - permits(kept));
                bytes = kept;
            }
        }

        @Override
        public void close() {
            shrinkTo(0);
        }
    }

    /// @param share has a constant limit
    /// @param aloneBytes what one piece of work may take while no other runs
    public MemoryGate(MemoryShare share, long aloneBytes) {
        this.share = share;
        this.capacity = Math.clamp(share.limit(), 1, Integer.MAX_VALUE);
        this.largest = Math.max(share.limit(), aloneBytes);
        this.free = new Semaphore(capacity, true);
    }

    /// The most that one lease may have.
    public long largest() {
        return largest;
    }

    /// Never waits; null if the memory is not free or others are waiting for it.
    public @Nullable Lease tryReserve(long bytes) {
        return !free.hasQueuedThreads() && free.tryAcquire(permits(bytes)) ? new Lease(bytes) : null;
    }

    /// Waits for the memory, so not on an event loop.
    ///
    /// @throws ApiException `REQUEST_TIMED_OUT` if it does not become free in time
    public Lease reserve(long bytes) {
        try {
            if (free.tryAcquire(permits(bytes), WAIT_SECONDS, TimeUnit.SECONDS)) {
                return new Lease(bytes);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new ApiException(Errors.REQUEST_TIMED_OUT, share.refuse());
    }

    /// Counts a refusal of work that needs more than [#largest].
    ///
    /// @return the cause and the remedy, to follow the name of the work
    public String refuseTooLarge(long bytes) {
        share.refuse();
        return "needs " + bytes + " bytes of memory, and this node has " + largest
                + " for one batch. Send smaller batches, or restart the node with a larger MOLDAU_HEAP";
    }

    private int permits(long bytes) {
        return (int) Math.min(bytes, capacity);
    }
}
