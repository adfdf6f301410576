package io.moldau.log;

import io.moldau.common.time.Durations;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The segments a log has let go of whose files are still there, the oldest first. They get names
/// that end in `.deleted`, so that no start takes them for a part of the log, and go after
/// `file.delete.delay.ms`.
///
/// The disk is touched under the lock of the disk alone, one segment at a time; the queue has
/// another, which nobody holds for long. Thread-safe.
final class DoomedSegments {

    /// @param snapshot the producer snapshot that goes with it, under its own name; null if there
    ///     is none to go
    /// @param word what must be durable before its files are touched
    private record Unnamed(LogSegment segment, @Nullable Path snapshot, long deleteAtMs, long word) {}

    /// @param snapshot under the name it has now
    private record Named(LogSegment segment, @Nullable Path snapshot, long deleteAtMs) {}

    private final LogHome home;
    private final LogProducers producers;
    private final LogSettings settings;
    private final LogEnvironment environment;
    private final Object disk = new Object();
    // Guarded by this. Small, for most logs never have any.
    private final ArrayDeque<Unnamed> unnamed = new ArrayDeque<>(1);
    private final ArrayDeque<Named> named = new ArrayDeque<>(1);
    // Written under the lock.
    private volatile long nextMs = Long.MAX_VALUE;
    private volatile long nextDeletionMs = Long.MAX_VALUE;
    private volatile long bytes;

    DoomedSegments(LogHome home, LogProducers producers, LogSettings settings, LogEnvironment environment) {
        this.home = home;
        this.producers = producers;
        this.settings = settings;
        this.environment = environment;
    }

    // ---- what the log does, under its lock

    /// Takes a segment whose files keep their names until [#work].
    ///
    /// @param word what the journal has to [LogHome#settle] first
    void addLater(LogSegment segment, long nowMs, long word) {
        var next = new Unnamed(
                segment,
                producers.letGoOfSnapshot(segment.baseOffset()),
                Durations.afterMs(nowMs, settings.config().fileDeleteDelayMs()),
                word);
        synchronized (this) {
            unnamed.add(next);
            changedBy(segment.sizeInBytes());
        }
    }

    /// Takes a segment, whose files are renamed now.
    void add(LogSegment segment) throws IOException {
        segment.markDeleted();
        addRenamed(segment, true);
    }

    /// Takes a segment whose files have been renamed.
    ///
    /// @param withSnapshot whether the producer snapshot at its beginning goes with it
    void addRenamed(LogSegment segment, boolean withSnapshot) throws IOException {
        home.namesChanged();
        var snapshot = withSnapshot ? producers.letGoOfSnapshot(segment.baseOffset()) : null;
        long deleteAtMs = Durations.afterMs(
                environment.time().milliseconds(), settings.config().fileDeleteDelayMs());
        var next = new Named(segment, renamed(snapshot), deleteAtMs);
        synchronized (this) {
            named.add(next);
            changedBy(segment.sizeInBytes());
        }
    }

    /// Renames all that have their names still, before another segment gets one of them.
    void renameAll() throws IOException {
        synchronized (disk) {
            boolean more = true;
            while (more) {
                more = renameNext();
            }
        }
    }

    private @Nullable Path renamed(@Nullable Path snapshot) throws IOException {
        if (snapshot == null || !environment.storage().exists(snapshot)) {
            return null;
        }
        var to = snapshot.resolveSibling(snapshot.getFileName() + SegmentFiles.DELETED);
        environment.storage().rename(snapshot, to);
        return to;
    }

    private void changedBy(long change) {
        bytes += change;
        var first = named.peekFirst();
        nextDeletionMs = first == null ? Long.MAX_VALUE : first.deleteAtMs();
        nextMs = unnamed.isEmpty() ? nextDeletionMs : Long.MIN_VALUE;
        environment.watchList().add(home.topicPartition());
    }

    // ---- the disk, without the log's lock

    boolean isEmpty() {
        return nextMs == Long.MAX_VALUE;
    }

    /// Whether something is to be renamed or deleted now.
    boolean hasWork(long nowMs) {
        return nextMs <= nowMs;
    }

    /// Whether something should have been deleted before that time.
    boolean isOverdue(long sinceMs) {
        return nextDeletionMs < sinceMs;
    }

    /// How many bytes are still there.
    long bytes() {
        return bytes;
    }

    /// Renames what has to be, then deletes what is due.
    ///
    /// @param mayGoOn asked before each segment
    void work(long nowMs, BooleanSupplier mayGoOn) throws IOException {
        boolean more = hasWork(nowMs);
        while (more && mayGoOn.getAsBoolean()) {
            synchronized (disk) {
                more = renameNext() || deleteNext(nowMs);
            }
        }
    }

    private boolean renameNext() throws IOException {
        Unnamed next;
        synchronized (this) {
            next = unnamed.peekFirst();
        }
        if (next == null) {
            return false;
        }
        home.settle(next.word());
        next.segment().markDeleted();
        var snapshot = renamed(next.snapshot());
        synchronized (this) {
            unnamed.removeFirst();
            named.add(new Named(next.segment(), snapshot, next.deleteAtMs()));
            changedBy(0);
        }
        return true;
    }

    private boolean deleteNext(long nowMs) throws IOException {
        Named next;
        synchronized (this) {
            next = named.peekFirst();
            if (next == null || next.deleteAtMs() > nowMs) {
                return false;
            }
            named.removeFirst();
            changedBy(-next.segment().sizeInBytes());
        }
        next.segment().deleteFiles();
        if (next.snapshot() != null) {
            environment.storage().delete(next.snapshot());
        }
        return true;
    }

    /// Leaves all files as they are and lets go of them. Waits for whoever is at the disk.
    void close() {
        synchronized (disk) {
            synchronized (this) {
                unnamed.forEach(it -> it.segment().release());
                unnamed.clear();
                named.forEach(it -> it.segment().release());
                named.clear();
                bytes = 0;
                changedBy(0);
            }
        }
    }
}
