package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.log.BatchReader;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.RemovalGate;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.Cleaning;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.clean.CleaningPolicy;
import io.moldau.log.clean.Expiry;
import io.moldau.log.clean.ExpiryGate;
import io.moldau.log.clean.PinnedSegments;
import io.moldau.log.scrub.OffsetChecks;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the logs of a node, the one with the largest dirty share first. Makes no thread: each call of [#cleanNext]
/// takes one log and compacts it on the thread of its caller; several may be at work at once.
///
/// A log that cannot be compacted is left alone for a while, longer after each failure, counted as uncleanable and
/// tried again.
public final class LogCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
    private static final long FIRST_RETRY_MS = 60_000;
    private static final long LAST_RETRY_MS = 3_600_000;

    /// A log that cannot be compacted and is left alone for a while.
    ///
    /// @param failures in a row
    /// @param retryAtMs when it is tried again, by the wall clock
    /// @param bytes of the log when it failed last
    /// @param reason of the last failure; names the file if it is one
    public record Uncleanable(
            TopicPartition partition, int failures, long retryAtMs, Path directory, long bytes, String reason) {}

    /// @param truncations of the log when the verdict was reached, whose offsets mean nothing after another one
    private record Choice(PartitionLog log, CleaningPolicy.Verdict verdict, int truncations) {}

    /// What a log's next compaction needs of its previous ones.
    private static final class Expiring {
        private final ExpiryGate gate = new ExpiryGate();
        private Expiry.Deferred deferred = Expiry.Deferred.NONE;
        private boolean repaired;
    }

    private final LogDirs dirs;
    private final Time time;
    private final LogMetrics metrics;
    private final Queue<Cleaning.Workspace> workspaces = new ConcurrentLinkedQueue<>();
    private final AtomicLong releases = new AtomicLong();

    // All three guarded by this.
    private final Map<TopicPartition, @Nullable Path> inProgress = new HashMap<>();
    private final Map<TopicPartition, Uncleanable> failures = new HashMap<>();
    private final Map<PartitionLog, Expiring> expiring = new HashMap<>();

    private volatile BooleanSupplier paused = () -> false;
    private volatile ToLongFunction<PartitionLog> otherReplicas = _ -> ExpiryGate.NO_OTHER_REPLICA;

    LogCleaner(LogDirs dirs, Time time, LogMetrics metrics) {
        this.dirs = dirs;
        this.time = time;
        this.metrics = metrics;
    }

    /// Compacts one log, if one is due.
    ///
    /// @return whether there was one, so that it is worth asking again at once
    public boolean cleanNext(CleanerConfig config, CleaningPace pace) {
        var choice = choose();
        if (choice == null) {
            return false;
        }
        try {
            clean(choice, config, pace);
        } finally {
            release(choice.log().topicPartition());
        }
        return true;
    }

    /// No compaction starts while the condition holds; those that have started go on.
    public void pauseWhile(BooleanSupplier condition) {
        paused = condition;
    }

    /// Keeps tombstones and transaction markers until the other replicas no longer need them.
    ///
    /// @param compactedUpTo by all other replicas of a log: -1 if unknown, [Long#MAX_VALUE] if there are none
    public void waitForReplicas(ToLongFunction<PartitionLog> compactedUpTo) {
        otherReplicas = compactedUpTo;
    }

    /// Whether segments of any log are being replaced.
    public synchronized boolean isAtWork() {
        return !inProgress.isEmpty();
    }

    /// The same, without the logs in stalled directories.
    public synchronized boolean isAtWorkOutsideStalls() {
        return inProgress.values().stream()
                .anyMatch(directory -> directory == null || !dirs.stalled().contains(directory));
    }

    /// The logs whose segments are being replaced.
    public synchronized Set<TopicPartition> atWork() {
        return Set.copyOf(inProgress.keySet());
    }

    /// A stalled directory that a compaction or repair is waiting for.
    public synchronized Optional<Path> awaitedDirectory() {
        return dirs.stalled().stream().filter(inProgress::containsValue).findAny();
    }

    /// The logs that could not be compacted and are left alone for a while.
    public synchronized Set<TopicPartition> uncleanable() {
        return Set.copyOf(failures.keySet());
    }

    /// Why this log cannot be compacted; null if nothing is known that speaks against it.
    public synchronized @Nullable Uncleanable uncleanable(TopicPartition partition) {
        return failures.get(partition);
    }

    /// Keeps the cleaner away from a log until [#release], so that another may replace its segments.
    ///
    /// @return false if it is at work there
    synchronized boolean claim(TopicPartition partition) {
        if (inProgress.containsKey(partition)) {
            return false;
        }
        // With the directory, since the log may be deleted while the work hangs.
        inProgress.put(partition, dirs.get(partition) instanceof PartitionLog log ? log.logDir() : null);
        return true;
    }

    synchronized void release(TopicPartition partition) {
        releases.incrementAndGet();
        inProgress.remove(partition);
    }

    /// The log is due whatever its dirty ratio. Until then its lower compaction point holds back the other replicas'
    /// tombstones, and can rule it out as the source of their repairs.
    synchronized void repaired(PartitionLog log) {
        expiring(log).repaired = true;
        retryNow(log.topicPartition());
    }

    /// The log has been repaired or replaced.
    synchronized void retryNow(TopicPartition partition) {
        if (failures.remove(partition) != null) {
            tellUncleanable();
        }
    }

    // ---- which

    /// Reads the logs outside the monitor, which a disk that hangs would otherwise keep from all other threads.
    private @Nullable Choice choose() {
        if (paused.getAsBoolean()) {
            return null;
        }
        long nowMs = time.milliseconds();
        long releasesBefore = releases.get();
        var due = new ArrayList<Choice>();
        double dirtiest = 0;
        for (var log : dirs.logs()) {
            if (log.config().compact() && isAvailable(log, nowMs) && look(log, nowMs) instanceof Choice choice) {
                dirtiest = Math.max(dirtiest, choice.verdict().dirtyRatio());
                if (choice.verdict().due()) {
                    due.add(choice);
                }
            }
        }
        report(dirtiest, nowMs);
        due.sort(Comparator.comparingDouble(choice -> -choice.verdict().dirtyRatio()));
        for (var choice : due) {
            if (begin(choice.log(), nowMs)) {
                // Another thread may have compacted or repaired the log since its verdict.
                var current = releases.get() == releasesBefore ? choice : look(choice.log(), nowMs);
                if (current != null && current.verdict().due()) {
                    return current;
                }
                release(choice.log().topicPartition());
            }
        }
        return null;
    }

    private synchronized boolean isAvailable(PartitionLog log, long nowMs) {
        var failure = failures.get(log.topicPartition());
        return !inProgress.containsKey(log.topicPartition())
                && !dirs.stalled().contains(log.logDir())
                && (failure == null || nowMs >= failure.retryAtMs());
    }

    /// Under one monitor with [#isAtWork], so that nothing begins after a pause has found no compaction.
    private synchronized boolean begin(PartitionLog log, long nowMs) {
        return !paused.getAsBoolean()
                && log.config().compact()
                && isAvailable(log, nowMs)
                && claim(log.topicPartition());
    }

    private synchronized void report(double dirtiest, long nowMs) {
        failures.keySet().removeIf(partition -> dirs.get(partition) == null);
        expiring.keySet()
                .removeIf(log ->
                        dirs.get(log.topicPartition()) != log || !log.config().compact());
        metrics.cleanerLooked(dirtiest, nowMs);
        metrics.expiryDeferred(expiring.values().stream()
                .mapToLong(it -> it.deferred.records())
                .sum());
        tellUncleanable();
    }

    private @Nullable Choice look(PartitionLog log, long nowMs) {
        try {
            // Most logs can be passed over without opening their files.
            if (!log.hasFiles()
                    || log.view().activeSegmentBaseOffset()
                            <= Math.max(log.cleanedUpTo(), log.view().localLogStartOffset())) {
                return null;
            }
            try (var view = log.pinSegments()) {
                return view == null ? null : new Choice(log, look(log, view, nowMs), view.truncations());
            }
        } catch (StorageException e) {
            // The directory is offline, and has said so.
            return null;
        } catch (ApiException | IOException e) {
            failed(log, e);
            return null;
        }
    }

    private CleaningPolicy.Verdict look(PartitionLog log, SegmentSet view, long nowMs) throws IOException {
        var verdict = look(log, view, view.lastStableOffset(), nowMs);
        long wanted = verdict.due() ? verdict.upTo() : RemovalGate.NOTHING;
        long permitted = dirs.removalGate().permittedEnd(log, RemovalGate.Kind.COMPACTION, wanted);
        return permitted < wanted ? look(log, view, permitted, nowMs) : verdict;
    }

    private CleaningPolicy.Verdict look(PartitionLog log, SegmentSet view, long end, long nowMs) throws IOException {
        var config = log.config();
        boolean repaired;
        long deferredBytes;
        synchronized (this) {
            Expiring known = expiring.get(log);
            repaired = known != null && known.repaired;
            deferredBytes = known == null ? 0 : known.deferred.bytes();
        }
        var policy = new CleaningPolicy(
                repaired ? 0 : config.minCleanableDirtyRatio(),
                config.minCompactionLagMs(),
                config.maxCompactionLagMs());
        return policy.look(
                view.segments().stream().map(SegmentLook::new).toList(),
                view.cleanedUpTo(),
                view.localLogStartOffset(),
                view.logEndOffset(),
                end,
                deferredBytes,
                nowMs);
    }

    private record SegmentLook(LogSegment segment) implements CleaningPolicy.Segment {
        @Override
        public long baseOffset() {
            return segment.baseOffset();
        }

        @Override
        public long sizeInBytes() {
            return segment.sizeInBytes();
        }

        @Override
        public long newestMs() throws IOException {
            return segment.retentionTimestamp();
        }

        @Override
        public long firstMs() throws IOException {
            segment.loadIndexes(ByteBuffer.allocate(4096));
            return segment.firstBatchTimestamp();
        }
    }

    // ---- compacting

    private void clean(Choice choice, CleanerConfig config, CleaningPace pace) {
        var log = choice.log();
        var workspace = workspaces.poll();
        try {
            if (workspace == null || workspace.ioBytes() != config.ioBytes()) {
                workspace = new Cleaning.Workspace(config.ioBytes());
            }
            long from = choice.verdict().firstDirty();
            long upTo = choice.verdict().upTo();
            while (from < upTo) {
                from = cleanOnce(choice, from, config, workspace, pace);
            }
        } catch (StorageException e) {
            LOG.warn("Compaction stopped at a failing log directory path={}", e.directory());
        } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError e) {
            // Whatever it was: the log has lost nothing by it, and the others are still to be compacted.
            failed(log, e);
        } finally {
            if (workspace != null) {
                workspaces.add(workspace);
            }
        }
    }

    /// @return where to go on; `upTo` if there is nothing more to do
    private long cleanOnce(
            Choice choice, long from, CleanerConfig config, Cleaning.Workspace workspace, CleaningPace pace)
            throws IOException {
        var log = choice.log();
        long upTo = choice.verdict().upTo();
        var view = log.pinSegments();
        if (view == null) {
            return upTo;
        }
        try (var pinned = new PinnedSegments(view)) {
            if (view.truncations() != choice.truncations()) {
                return upTo;
            }
            // A power loss must not take a record, or its commit marker, after its older values are gone.
            log.flush();
            // Recovery looks for the batch with which the journal saw the log end, so compaction must not remove it.
            dirs.directoryAt(log.logDir()).saveDurably(log);
            long began = time.nanoseconds();
            try {
                var topic = log.config();
                var settings = new Cleaning.Settings(
                        topic.deleteRetentionMs(),
                        topic.segmentBytes(),
                        topic.segmentIndexBytes(),
                        topic.indexIntervalBytes());
                var reader = new BatchReader(log.recordMemory().decompression());
                long nowMs = time.milliseconds();
                var checks = new OffsetChecks(view);
                var freeing = new SpaceFreeingPace(dirs, log, pace);
                var result = new Cleaning(log, pinned, settings, reader, checks::of, config, workspace, freeing, nowMs)
                        .run(from, upTo, expiry(log, view, nowMs), log::raiseExpiredBelow);
                return switch (result) {
                    case Cleaning.Result.Ended ignored -> upTo;
                    case Cleaning.Result.Done done -> {
                        log.cleaned(view, done.upTo());
                        succeeded(log, done, time.nanoseconds() - began);
                        yield log.hasChangedSince(view) ? upTo : done.upTo();
                    }
                };
            } catch (IOException e) {
                if (log.hasChangedSince(view)) {
                    LOG.debug(
                            "Compaction aborted because the log was truncated or deleted partition={}",
                            log.topicPartition(),
                            e);
                    return upTo;
                }
                throw e;
            }
        }
    }

    private synchronized Expiry expiry(PartitionLog log, SegmentSet view, long nowMs) {
        return expiring(log).gate.next(view.cleanedUpTo(), otherReplicas.applyAsLong(log), nowMs);
    }

    private Expiring expiring(PartitionLog log) {
        return expiring.computeIfAbsent(log, _ -> new Expiring());
    }

    private synchronized void succeeded(PartitionLog log, Cleaning.Result.Done done, long nanos) {
        expiring(log).deferred = done.deferred();
        expiring(log).repaired = false;
        if (failures.remove(log.topicPartition()) != null) {
            LOG.info("Compaction has resumed partition={}", log.topicPartition());
            tellUncleanable();
        }
        var stats = done.stats();
        LOG.debug(
                "Compacted partition={} upTo={} before={} after={} keys={} ms={}",
                log.topicPartition(),
                done.upTo(),
                stats.bytesBefore(),
                stats.bytesAfter(),
                stats.keys(),
                nanos / 1_000_000);
        metrics.cleaned(log.topicPartition(), stats, nanos);
    }

    private synchronized void failed(PartitionLog log, Throwable cause) {
        var before = failures.get(log.topicPartition());
        int count = before == null ? 1 : before.failures() + 1;
        long pause = Math.min(LAST_RETRY_MS, FIRST_RETRY_MS << Math.min(count - 1, 10));
        failures.put(
                log.topicPartition(),
                new Uncleanable(
                        log.topicPartition(),
                        count,
                        time.milliseconds() + pause,
                        log.logDir(),
                        log.isInDoubt() ? 0 : log.view().sizeInBytes(),
                        String.valueOf(cause.getMessage())));
        LOG.error(
                "Compaction failed and will be retried; the log grows meanwhile partition={} failures={}"
                        + " inMs={} cause={}",
                log.topicPartition(),
                count,
                pause,
                cause.toString());
        if (!(cause instanceof IOException || cause instanceof ApiException)) {
            // No file says where to look.
            LOG.error("Compaction failed with an internal error partition={}", log.topicPartition(), cause);
        }
        if (cause instanceof CorruptLogException || (cause instanceof DiskException disk && !disk.outOfSpace())) {
            // The longer it waits for a repair, the further the other replicas' compaction gets ahead.
            dirs.scrubber().suspect(log.topicPartition());
        }
        metrics.cleaningFailed(log.topicPartition());
        tellUncleanable();
    }

    private void tellUncleanable() {
        var counts = new TreeMap<Path, Integer>();
        var bytes = new TreeMap<Path, Long>();
        dirs.directories().forEach(directory -> {
            counts.put(directory.path(), 0);
            bytes.put(directory.path(), 0L);
        });
        failures.values().forEach(failure -> {
            counts.merge(failure.directory(), 1, Integer::sum);
            bytes.merge(failure.directory(), failure.bytes(), Long::sum);
        });
        counts.forEach((directory, count) -> metrics.uncleanable(directory, count, bytes.getOrDefault(directory, 0L)));
    }
}
