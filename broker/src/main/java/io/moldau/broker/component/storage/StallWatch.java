package io.moldau.broker.component.storage;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.log.storage.WatchedStorage;
import io.moldau.metadata.image.MetadataImage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Finds the log directories whose disk hangs. Runs on the timer, because any thread that uses a disk may be the one
/// that hangs. A stall ends by itself when the call returns.
public final class StallWatch implements AutoCloseable {

    static final int BLOCKED_SECONDS = 10;

    /// An overloaded disk can take many seconds for an fsync, and still accepts writes meanwhile.
    static final int SLOW_SECONDS = 60;

    /// Called each second during a stall, and once after it. Must not wait.
    @FunctionalInterface
    public interface Listener {
        /// @param stalled the directories where any call hangs
        /// @param blocked those of them where a write or read does
        void onStall(Set<Path> stalled, Set<Path> blocked);
    }

    private final WatchedStorage storage;
    private final List<Path> directories;
    private final MetadataCache metadata;
    private final Hazards hazards;
    private final Time time;
    private final Timer timer;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private boolean stalling;
    private long publishingOffset = -1;
    private int publishingSeconds;
    private volatile boolean closed;

    StallWatch(
            WatchedStorage storage,
            List<Path> directories,
            MetadataCache metadata,
            Hazards hazards,
            Time time,
            Timer timer) {
        this.storage = storage;
        this.directories = directories;
        this.metadata = metadata;
        this.hazards = hazards;
        this.time = time;
        this.timer = timer;
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    void start() {
        timer.schedule(time.nanoseconds() + TimeUnit.SECONDS.toNanos(1), () -> {
            if (!closed) {
                start();
                tick();
            }
        });
    }

    private void tick() {
        var texts = new HashMap<String, String>();
        var stalled = new HashSet<Path>();
        var blocked = new HashSet<Path>();
        for (Path directory : directories) {
            WatchedStorage.Calls calls = storage.callsOf(directory);
            boolean isBlocked = calls.quick().tick() >= BLOCKED_SECONDS;
            boolean isSlow = calls.slow().tick() >= SLOW_SECONDS;
            if (isBlocked) {
                blocked.add(directory);
            }
            if (isBlocked || isSlow) {
                stalled.add(directory);
            }
        }
        boolean paused = tickPublishers() >= BLOCKED_SECONDS;
        stalled.forEach(it -> texts.put(it.toString(), describe(it, blocked.contains(it), paused)));
        if (stalling || !stalled.isEmpty()) {
            stalling = !stalled.isEmpty();
            hazards.replace(Hazard.LOG_DIRECTORY_STALLED, texts);
            listeners.forEach(listener -> listener.onStall(stalled, blocked));
        }
    }

    /// A publisher can begin to use a disk just before its stall is detected, and cannot be interrupted.
    ///
    /// @return for how many ticks the publishers have worked on the same image
    private int tickPublishers() {
        long offset = metadata.beingPublished() instanceof MetadataImage image ? image.offset() : -1;
        publishingSeconds = offset >= 0 && offset == publishingOffset ? publishingSeconds + 1 : 0;
        publishingOffset = offset;
        return publishingSeconds;
    }

    private static String describe(Path directory, boolean blocked, boolean metadataPaused) {
        return (blocked
                        ? "A write, read or file operation in " + directory + " has not returned for " + BLOCKED_SECONDS
                        : "An fsync or deletion in " + directory + " has not returned for " + SLOW_SECONDS)
                + " s. Other in-sync replicas take over its leaders, and partitions without one can be unavailable."
                + (metadataPaused
                        ? " The broker's metadata waits too, so it misses elections and new topics in all directories."
                        : "")
                + " Backups can fail. Check the disk and the kernel"
                + " log. The directory is used again when the disk responds. If it does not, stop the broker and repair"
                + " the disk. Do not start without this directory while it has the metadata log or a partition's only"
                + " replica: such a partition would restart empty.";
    }

    @Override
    public void close() {
        closed = true;
    }
}
