package io.moldau.broker.space;

import io.moldau.common.FaultHandler;
import io.moldau.common.time.Time;
import io.moldau.log.PartitionLog;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.MarkSettings;
import io.moldau.log.space.SpaceLevel;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Looks how much room there is where logs and metadata are, and which topics have more than their budget where there
/// is little: ten times a second, or once while no disk could reach a mark in that time. Has a thread of its own, for
/// others wait for the disk in their upkeep, and a fast producer fills a small volume in less than a second.
public final class SpaceWatch implements AutoCloseable {

    private static final long INTERVAL_MS = 100;
    private static final long CALM_INTERVAL_MS = 1_000;

    /// More than a disk takes in the longer interval.
    private static final long CALM_BYTES = 16L << 30;

    private final List<DirectorySpace> spaces;
    private final Supplier<Collection<PartitionLog>> logs;
    private final Supplier<MarkSettings> settings;
    private final BooleanSupplier metadataLoaded;
    private final Consumer<Set<Path>> full;
    private final FullDirectories fullDirectories = new FullDirectories();
    private Set<Path> toldFull = Set.of();
    private final Time time;
    /// Only differences of the monotonic clock survive its overflow.
    private final long originNanos;

    private final FaultHandler faults;
    private final ScheduledExecutorService thread;

    /// @param spaces of every directory the node writes to
    /// @param logs all logs in them
    /// @param full hears which of the directories the controller is to take for full, whenever that changes
    /// @param thread ended by [#close]
    public SpaceWatch(
            List<DirectorySpace> spaces,
            Supplier<Collection<PartitionLog>> logs,
            Supplier<MarkSettings> settings,
            BooleanSupplier metadataLoaded,
            Consumer<Set<Path>> full,
            Time time,
            ScheduledExecutorService thread,
            FaultHandler faults) {
        this.spaces = List.copyOf(spaces);
        this.logs = logs;
        this.settings = settings;
        this.metadataLoaded = metadataLoaded;
        this.full = full;
        this.time = time;
        this.originNanos = time.nanoseconds();
        this.faults = faults;
        this.thread = thread;
    }

    /// Looks once, and from now on by itself.
    public void start() {
        lookAgainAfter(look());
    }

    /// Adds a check to the periodic ones. It may never complete if this is closed meanwhile.
    public synchronized CompletableFuture<Void> checkNow() {
        return thread.isShutdown()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(this::look, thread);
    }

    private synchronized void lookAgainAfter(long delayMs) {
        if (!thread.isShutdown()) {
            var _ = thread.schedule(this::lookGuarded, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    private void lookGuarded() {
        long delayMs = INTERVAL_MS;
        try {
            delayMs = look();
        } catch (RuntimeException e) {
            faults.handle("check of free disk space", e);
        }
        lookAgainAfter(delayMs);
    }

    /// One look.
    ///
    /// @return when the next one is due, in milliseconds
    long look() {
        // First, or the defaults could pass for the cluster's settings.
        boolean marksKnown = metadataLoaded.getAsBoolean();
        MarkSettings now = settings.get();
        // Not the wall clock: a step back would keep a directory full for as long.
        long nowMs = TimeUnit.NANOSECONDS.toMillis(time.nanoseconds() - originNanos);
        boolean anyShort = false;
        long leastRoom = Long.MAX_VALUE;
        Map<Path, SpaceLevel> levels = new HashMap<>();
        for (DirectorySpace space : spaces) {
            DirectorySpace.State state = space.look(now, marksKnown, nowMs);
            SpaceLevel level = state.level();
            leastRoom = Math.min(
                    leastRoom,
                    state.usableBytes() - now.marks(state.totalBytes()).shortBytes());
            anyShort |= level != SpaceLevel.AMPLE;
            levels.put(space.path(), level);
        }
        Set<Path> nowFull = fullDirectories.look(levels, nowMs);
        if (!nowFull.equals(toldFull)) {
            toldFull = nowFull;
            full.accept(nowFull);
        }
        if (anyShort) {
            Set<String> over = overBudget(logs.get());
            spaces.forEach(space -> space.overBudget(over));
        }
        return anyShort || !nowFull.isEmpty() || leastRoom < CALM_BYTES ? INTERVAL_MS : CALM_INTERVAL_MS;
    }

    /// Topics whose logs here have more bytes together than their budget.
    static Set<String> overBudget(Collection<PartitionLog> logs) {
        Map<String, Long> sizes = new HashMap<>();
        Set<String> over = new HashSet<>();
        for (PartitionLog log : logs) {
            long budget = log.config().storageBudgetBytes();
            if (budget >= 0 && !log.isInDoubt()) {
                String topic = log.topicPartition().topic();
                if (sizes.merge(topic, log.view().sizeInBytes(), Long::sum) > budget) {
                    over.add(topic);
                }
            }
        }
        return over;
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
    }
}
