package io.moldau.broker.share;

import io.moldau.broker.share.DeadLetters.Attempt;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.common.time.TimerTask;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The records of one share partition that wait for their dead letters. It makes one attempt at a time, and retries
/// until it is closed. The records stay in flight, so the partition's limits bound it.
///
/// Any thread; guarded by its own monitor, under which the owner is never called.
final class DeadLetterBacklog {

    /// @param write see [DeadLetters#write]
    /// @param archive takes records that wait no longer
    /// @param attempted runs after each attempt
    record Owner(
            String groupId,
            Function<List<DeadRecords>, CompletableFuture<Attempt>> write,
            Consumer<List<DeadRecords>> archive,
            Runnable attempted) {}

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterBacklog.class);

    private static final int RANGES_PER_ATTEMPT = 1_000;
    private static final long FIRST_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 5_000;

    /// After a failed or refused download, whose end wakes nobody.
    private static final long MAX_DOWNLOAD_PAUSE_MS = 1_000;

    /// Longer than a change of leader. Also the time between updates of the hazard, since each change is logged.
    private static final long HAZARD_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Owner owner;
    private final DeadLetterHazards hazards;
    private final Time time;
    private final Timer timer;
    private final Executor background;

    /// By first offset. An attempt is running or scheduled unless it is empty.
    private final TreeMap<Long, DeadRecords> waiting = new TreeMap<>();

    /// 0 unless the last attempt failed.
    private long pauseMs;

    private long nextHazardNanos;
    private @Nullable CompletableFuture<Void> retry;
    private boolean loggedException;
    private boolean closed;

    DeadLetterBacklog(Owner owner, DeadLetterHazards hazards, Time time, Timer timer, Executor background) {
        this.owner = owner;
        this.hazards = hazards;
        this.time = time;
        this.timer = timer;
        this.background = background;
    }

    void add(List<DeadRecords> records) {
        boolean starts;
        synchronized (this) {
            if (closed || records.isEmpty()) {
                return;
            }
            starts = waiting.isEmpty();
            records.forEach(it -> waiting.put(it.first(), it));
        }
        if (starts) {
            background.execute(this::attempt);
        }
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Whether the last attempt failed.
    synchronized boolean isBlocked() {
        return pauseMs > 0;
    }

    /// The next load finds the records unfinished in the stored state.
    synchronized void close() {
        closed = true;
        waiting.clear();
        if (retry != null) {
            retry.complete(null);
        }
        unblock();
    }

    private synchronized List<DeadRecords> next() {
        return waiting.values().stream().limit(RANGES_PER_ATTEMPT).toList();
    }

    private void attempt() {
        List<DeadRecords> records = next();
        if (records.isEmpty()) {
            return;
        }
        var _ = CompletableFuture.completedFuture(records)
                .thenCompose(owner.write())
                .exceptionally(this::unexpected)
                .thenAccept(outcome -> background.execute(() -> attempted(records, outcome)));
    }

    private synchronized Attempt unexpected(Throwable failure) {
        if (!loggedException && !closed) {
            loggedException = true;
            LOG.error("Writing to the dead-letter topic failed and will be retried group={}", owner.groupId(), failure);
        }
        return new DeadLetters.Failed("an unexpected error occurred; see this broker's log", null);
    }

    private void attempted(List<DeadRecords> records, Attempt outcome) {
        switch (outcome) {
            case DeadLetters.Failed failed -> retryLater(failed);
            case DeadLetters.Done(long lastOffset) -> {
                // First, or the owner could find nothing pending and end without archiving them.
                owner.archive().accept(DeadRecords.between(records, 0, lastOffset));
                if (removeUpTo(records, lastOffset)) {
                    background.execute(this::attempt);
                }
            }
        }
        owner.attempted().run();
    }

    /// Records with lower offsets may have been added during the attempt; they stay.
    ///
    /// @return whether any are left
    private synchronized boolean removeUpTo(List<DeadRecords> attempted, long lastOffset) {
        if (closed) {
            return false;
        }
        attempted.forEach(it -> waiting.remove(it.first()));
        DeadRecords.between(attempted, lastOffset + 1, Long.MAX_VALUE).forEach(it -> waiting.put(it.first(), it));
        unblock();
        return !waiting.isEmpty();
    }

    private void unblock() {
        if (isBlocked()) {
            pauseMs = 0;
            loggedException = false;
            hazards.clear(owner.groupId(), this);
        }
    }

    /// Polling alone would never find tiered records while each upload replaces the manifest that it has downloaded.
    private synchronized void retryLater(DeadLetters.Failed failed) {
        CompletableFuture<Void> due = Objects.requireNonNullElseGet(failed.download(), CompletableFuture::new);
        if (closed) {
            due.complete(null);
            return;
        }
        long now = time.nanoseconds();
        if (!isBlocked()) {
            nextHazardNanos = now + HAZARD_NANOS;
        } else if (now - nextHazardNanos >= 0) {
            nextHazardNanos = now + HAZARD_NANOS;
            hazards.raise(owner.groupId(), this, failed.reason());
        }
        pauseMs = Math.clamp(
                2 * pauseMs, FIRST_PAUSE_MS, failed.download() != null ? MAX_DOWNLOAD_PAUSE_MS : MAX_PAUSE_MS);
        TimerTask pause = timer.schedule(now + TimeUnit.MILLISECONDS.toNanos(pauseMs), () -> due.complete(null));
        retry = due;
        var _ = due.thenRun(() -> {
            pause.cancel();
            if (!isEmpty()) {
                background.execute(this::attempt);
            }
        });
    }
}
