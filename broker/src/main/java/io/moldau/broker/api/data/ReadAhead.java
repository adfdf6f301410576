package io.moldau.broker.api.data;

import io.moldau.broker.replica.FileReads;
import io.moldau.log.LogSlice;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the disk busy while records are sent to a consumer that catches up, and keeps the event loop from waiting
/// for it. A segment is taken in windows; when a read enters one, the next is loaded into the page cache.
///
/// Whether bytes are cached is asked of the system. To find out by reading one of them would stop the kernel's own
/// read-ahead. Thread-safe.
final class ReadAhead {

    private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);

    static final int WINDOW_BYTES = 8 << 20;

    /// For a consumer of more partitions, windows could leave the page cache before their turn has come.
    static final int MOST_PARTITIONS = 8;

    /// With so many loads under way the disk has enough to do, and only what is asked for is loaded.
    static final int MOST_LOADS = 8;

    private record Window(FileChannel file, long position) {}

    private final Executor readers;
    private final Map<Window, CompletableFuture<?>> loads = new ConcurrentHashMap<>();

    /// @param readers threads that may wait for the disk
    ReadAhead(Executor readers) {
        this.readers = readers;
    }

    /// Starts the loads that a read of this region calls for. Does not wait, and leaves the region to the caller.
    ///
    /// @param partitions how many the consumer reads
    /// @param onCold is run if what follows is on the disk, and is not loaded ahead
    /// @return what to wait for before the region is sent, null if nothing
    @Nullable
    CompletableFuture<?> prepare(LogSlice region, int partitions, Runnable onCold) {
        long last = region.position() + region.sizeInBytes() - 1;
        long entered = last - last % WINDOW_BYTES;
        if (entered < region.position()) {
            return null;
        }
        var current = new Window(region.channel(), entered);
        var next = new Window(region.channel(), entered + WINDOW_BYTES);
        CompletableFuture<?> awaited = loads.get(current);
        if (region.isCachedBefore(next.position() + WINDOW_BYTES)) {
            return awaited;
        }
        if (!mayLoadFor(partitions)) {
            onCold.run();
            return load(region.retain(), null);
        }
        if (awaited == null && !region.isCachedBefore(next.position())) {
            awaited = loadOnce(current, region, region.position(), null);
        }
        // One after the other, so that the kernel sees a file that is read in order.
        loadOnce(next, region, next.position(), awaited);
        return awaited;
    }

    /// Starts the loads that a region calls for which a reader thread has just brought into the page cache.
    ///
    /// @return whether what follows is on the disk, so that the next read must stay off the event loop too
    boolean continueAfter(LogSlice region, int partitions) {
        long end = region.position() + region.sizeInBytes();
        if (!mayLoadFor(partitions)) {
            return !region.isCachedBefore(end + WINDOW_BYTES);
        }
        var _ = prepare(region, partitions, () -> {});
        // Within a window the event loop asks no more. How fast the region came says little: disks can be fast.
        return !region.isCachedBefore(Math.ceilDiv(end, WINDOW_BYTES) * WINDOW_BYTES);
    }

    private boolean mayLoadFor(int partitions) {
        return partitions <= MOST_PARTITIONS && loads.size() < MOST_LOADS;
    }

    private CompletableFuture<?> loadOnce(
            Window window, LogSlice region, long from, @Nullable CompletableFuture<?> after) {
        CompletableFuture<?> load = loads.computeIfAbsent(
                window, _ -> load(region.ofSameSegment(from, window.position() + WINDOW_BYTES), after));
        load.whenComplete((_, _) -> loads.remove(window, load));
        return load;
    }

    /// Takes over the reference.
    private CompletableFuture<?> load(LogSlice bytes, @Nullable CompletableFuture<?> after) {
        CompletableFuture<?> start = after == null ? CompletableFuture.completedFuture(null) : after;
        return start.thenRunAsync(() -> prefetch(bytes), readers).whenComplete((_, _) -> bytes.release());
    }

    private static void prefetch(LogSlice bytes) {
        try {
            FileReads.prefetch(bytes);
        } catch (IOException e) {
            // The log may have been cut. If the disk is at fault, whoever needs these bytes meets the same error.
            LOG.debug("Reading ahead failed position={}", bytes.position(), e);
        }
    }
}
