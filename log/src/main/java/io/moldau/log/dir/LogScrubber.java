package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.scrub.Mending;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all logs of a node again and again to find damage while there are other copies, and mends what is found, here
/// or by a reader, from those. Makes no thread: who calls [#mendNext] and [#scrubNext] does the work. One caller at a
/// time, and one scrubber for each log.
public final class LogScrubber {

    private static final Logger LOG = LoggerFactory.getLogger(LogScrubber.class);
    private static final long FIRST_RETRY_MS = 5_000;
    private static final long LAST_RETRY_MS = 600_000;
    private static final long LASTING_READ_ERROR_MS = 120_000;

    /// @param damages how many corrupt ranges the log had
    private record Retry(int failures, long atMs, int damages) {}

    private record Segment(TopicPartition partition, long baseOffset) {}

    private final LogDirs dirs;
    private final Time time;
    private final LogMetrics metrics;
    private final RandomGenerator random;
    private final Deque<TopicPartition> left = new ArrayDeque<>();
    private final Map<TopicPartition, Retry> retries = new HashMap<>();
    private final Map<Segment, Long> unreadableSince = new HashMap<>();
    private final Set<TopicPartition> suspects;
    private final Predicate<PartitionLog> scope;
    private long passBeganMs;
    private boolean begun;

    LogScrubber(LogDirs dirs, Time time, LogMetrics metrics, RandomGenerator random) {
        this(dirs, time, metrics, random, ConcurrentHashMap.newKeySet(), _ -> true);
    }

    private LogScrubber(
            LogDirs dirs,
            Time time,
            LogMetrics metrics,
            RandomGenerator random,
            Set<TopicPartition> suspects,
            Predicate<PartitionLog> scope) {
        this.suspects = suspects;
        this.scope = scope;
        this.dirs = dirs;
        this.time = time;
        this.metrics = metrics;
        this.random = random;
    }

    /// A scrubber for the logs of one directory, to be used instead of this one, so that no other disk can hold it up.
    public LogScrubber of(Path directory) {
        return new LogScrubber(
                dirs, time, metrics, random, suspects, log -> log.logDir().equals(directory));
    }

    // ---- mending

    /// Repairs one corrupt segment or retries one refused log, if its back-off has ended.
    ///
    /// @return whether there was one
    public boolean mendNext(SoundRecords source, CleaningPace pace) {
        tell();
        long nowMs = time.milliseconds();
        for (var log : dirs.watchedLogs()) {
            if (!scope.test(log)) {
                continue;
            }
            var partition = log.topicPartition();
            var retry = retries.get(partition);
            boolean due = retry == null || nowMs >= retry.atMs();
            if (due && log.awaitsRetry()) {
                retryOpen(log);
                return true;
            }
            try {
                log.reportSkippedRange();
            } catch (ApiException | StorageException e) {
                LOG.debug("A skipped range cannot be read partition={}", partition, e);
            }
            if (log.damages().isEmpty()) {
                continue;
            }
            // Corruption that was found since the last attempt does not wait for that attempt's back-off.
            boolean hasMore = retry != null && log.damages().size() > retry.damages();
            if ((due || hasMore) && dirs.cleaner().claim(partition)) {
                try {
                    // In turn, so that a segment that cannot be repaired does not block the others.
                    var damages = log.damages();
                    if (!damages.isEmpty()) {
                        int turn = retry == null ? 0 : retry.failures() % damages.size();
                        mend(log, hasMore ? damages.getLast() : damages.get(turn), source, pace);
                    }
                } finally {
                    dirs.cleaner().release(partition);
                }
                return true;
            }
        }
        retries.keySet().removeIf(partition -> {
            var log = dirs.get(partition);
            return log == null || (log.damages().isEmpty() && !log.awaitsRetry());
        });
        unreadableSince.keySet().removeIf(segment -> !retries.containsKey(segment.partition()));
        return false;
    }

    private void retryOpen(PartitionLog log) {
        try {
            log.retryOpen();
            if (log.unreadableFile() instanceof Path file) {
                later(log, "'" + file + "' is still unreadable");
            } else if (log.awaitsRetry()) {
                later(log, "there is still no space to set its tail aside");
            } else {
                retries.remove(log.topicPartition());
            }
        } catch (ApiException | StorageException e) {
            later(log, String.valueOf(e.getMessage()));
        }
    }

    private void tell() {
        int places = 0;
        int hopeless = 0;
        for (var log : dirs.watchedLogs()) {
            for (var damage : log.damages()) {
                places++;
                hopeless += damage.hopeless() ? 1 : 0;
            }
        }
        metrics.damages(places, hopeless);
    }

    private void mend(PartitionLog log, Damage damage, SoundRecords source, CleaningPace pace) {
        Mending.Swap swap = (seen, old, repaired, restored) -> {
            compactAgainFrom(log, seen, damage);
            if (log.config().compact()) {
                // The source may have compacted the batch that ends at the recovery point, which a start looks for.
                log.flush();
                dirs.directoryAt(log.logDir()).saveDurably(log);
            }
            return log.replaceRepaired(seen, old, repaired, restored);
        };
        var repair = new Mending(log, swap, log.config().indexIntervalBytes(), source, pace);
        try {
            if (damage.ofRecords() && !repair.isStillCorrupt(damage)) {
                // First, so that a scrub that finds the same range again does not bypass the back-off.
                later(log, "offsets " + damage.fromOffset() + "-" + damage.toOffset() + " are checked again");
                log.forgetDamage(damage);
                // Some of them may still be corrupt.
                suspect(log.topicPartition());
                return;
            }
            if (damage.segment() >= log.view().activeSegmentBaseOffset()) {
                log.roll();
            }
            switch (repair.mend(damage)) {
                case MENDED -> repaired(log, damage, repair.readError());
                case NOT_TO_BE_HAD ->
                    notSupplied(log, damage, repair.readError(), true, "no other in-sync replica could supply them");
                case INDEX_UNREADABLE -> indexNotRebuilt(log, Objects.requireNonNull(repair.readError()));
                case LATER -> later(log, "the log changed meanwhile");
            }
        } catch (ApiException e) {
            // A replica that may have the records could not be asked.
            notSupplied(log, damage, repair.readError(), false, String.valueOf(e.getMessage()));
        } catch (CorruptLogException e) {
            later(log, String.valueOf(e.getMessage()));
        } catch (StorageException e) {
            later(log, "its log directory failed");
        } catch (IOException e) {
            if (e instanceof DiskException disk && disk.isReadError()) {
                notSupplied(log, damage, disk, false, String.valueOf(e.getMessage()));
            } else {
                later(log, e.toString());
            }
        }
    }

    private void repaired(PartitionLog log, Damage damage, @Nullable DiskException readError) {
        retries.remove(log.topicPartition());
        unreadableSince.remove(new Segment(log.topicPartition(), damage.segment()));
        dirs.cleaner().repaired(log);
        LOG.info(
                "Repaired a corrupt segment partition={} offsets={} file={}",
                log.topicPartition(),
                damage.ofRecords() ? damage.fromOffset() + "-" + damage.toOffset() : "all",
                damage.what());
        metrics.mended(log.topicPartition());
        if (readError != null) {
            dirs.directoryAt(log.logDir()).repairedAfter(readError);
        }
    }

    private void indexNotRebuilt(PartitionLog log, DiskException readError) {
        if (dirs.directoryAt(log.logDir()).staysOnlineAfter(readError) && retries.containsKey(log.topicPartition())) {
            // As a leader it cannot serve read_committed consumers, which another replica can.
            log.setOutdated(true);
        }
        later(
                log,
                readError.getMessage() + ". Unless another replica is in sync, restart the node to have it rebuilt"
                        + " from the records");
    }

    /// @param readError null if the attempt found only wrong bytes
    /// @param allAsked whether every replica that may have the records has responded
    private void notSupplied(
            PartitionLog log, Damage damage, @Nullable DiskException readError, boolean allAsked, String reason) {
        var before = retries.get(log.topicPartition());
        if (readError != null && !dirs.directoryAt(log.logDir()).staysOnlineAfter(readError)) {
            later(log, "its log directory failed");
            return;
        }
        if (before != null && damage.ofRecords() && damage.toOffset() > log.highWatermark()) {
            // No follower can fetch past them, so the partition commits nothing while this replica leads.
            log.setOutdated(true);
        }
        // Readers skip records that count as lost, so a read error has to last.
        log.hopeless(damage, allAsked && (readError == null || hasLasted(log, damage)));
        later(log, reason);
    }

    private boolean hasLasted(PartitionLog log, Damage damage) {
        long nowMs = time.milliseconds();
        long sinceMs = unreadableSince.computeIfAbsent(new Segment(log.topicPartition(), damage.segment()), _ -> nowMs);
        return nowMs - sinceMs >= LASTING_READ_ERROR_MS;
    }

    /// The source may still have values that later records here have replaced. The next compaction must read those
    /// keys again, or it would drop a tombstone and keep its value. The repair of an index may fetch records too.
    private static void compactAgainFrom(PartitionLog log, SegmentSet seen, Damage damage) {
        // Also if they are equal: an earlier attempt may have lowered it and failed to write that.
        if (log.cleanedUpTo() >= damage.segment()) {
            log.cleaned(seen, damage.segment());
        }
    }

    private void later(PartitionLog log, String reason) {
        var before = retries.get(log.topicPartition());
        int failures = before == null ? 1 : before.failures() + 1;
        long pause = Math.min(LAST_RETRY_MS, FIRST_RETRY_MS << Math.min(failures - 1, 10));
        retries.put(
                log.topicPartition(),
                new Retry(failures, time.milliseconds() + pause, log.damages().size()));
        LOG.warn(
                "Corrupt records are not repaired yet partition={} reason=\"{}\" retryInMs={}",
                log.topicPartition(),
                reason,
                pause);
    }

    // ---- looking

    /// Reads one log, if one is due.
    ///
    /// @param intervalMs how long after one pass over all logs began the next one does
    /// @return whether there was one
    public boolean scrubNext(CleaningPace pace, long intervalMs) {
        var log = next(intervalMs);
        if (log == null) {
            return false;
        }
        try {
            long bytes = log.hasFiles() ? new LogScrub(pace).scrub(log) : 0;
            if (bytes >= 0) {
                metrics.scrubbed(bytes, time.milliseconds());
            }
        } catch (StorageException e) {
            LOG.warn("The scrub stopped at a failing log directory path={}", e.directory());
        } catch (ApiException | IOException e) {
            LOG.warn("A log cannot be checked partition={} cause={}", log.topicPartition(), e.toString());
        }
        return true;
    }

    /// Has the log read next. Any thread may call this.
    void suspect(TopicPartition partition) {
        suspects.add(partition);
    }

    private @Nullable PartitionLog next(long intervalMs) {
        for (var suspect : suspects) {
            var log = dirs.get(suspect);
            if ((log == null || scope.test(log)) && suspects.remove(suspect) && log != null) {
                return log;
            }
        }
        long nowMs = time.milliseconds();
        if (left.isEmpty() && (!begun || nowMs - passBeganMs >= intervalMs)) {
            var all = new ArrayList<TopicPartition>();
            dirs.logs().stream().filter(scope).forEach(log -> all.add(log.topicPartition()));
            all.sort(Comparator.comparing(TopicPartition::toString));
            // Else a node that is restarted often would only ever come to the first ones.
            Collections.rotate(all, all.isEmpty() ? 0 : random.nextInt(all.size()));
            left.addAll(all);
            passBeganMs = nowMs;
            begun = true;
        }
        var partition = left.poll();
        while (partition != null) {
            var log = dirs.get(partition);
            if (log != null && scope.test(log)) {
                return log;
            }
            partition = left.poll();
        }
        return null;
    }
}
