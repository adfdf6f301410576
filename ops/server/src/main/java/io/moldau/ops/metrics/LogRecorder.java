package io.moldau.ops.metrics;

import io.moldau.common.TopicPartition;
import io.moldau.log.LogMetrics;
import io.moldau.log.clean.CleaningStats;
import io.moldau.log.scrub.Damage;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts what happens to logs.
final class LogRecorder implements LogMetrics, MetricSource {

    private final LongAdder appended = new LongAdder();
    private final LongAdder contended = new LongAdder();
    private final Histogram flushes = new Histogram();
    private final LongAdder rolled = new LongAdder();
    private final LongAdder deleted = new LongAdder();
    private final LongAdder deletedBytes = new LongAdder();
    private final LongAdder recoveries = new LongAdder();
    private final LongAdder recoveredBytes = new LongAdder();
    private final LongAdder cutBytes = new LongAdder();
    private final LongAdder indexes = new LongAdder();
    private final LongAdder cleanings = new LongAdder();
    private final LongAdder cleaningFailures = new LongAdder();
    private final LongAdder cleanerRead = new LongAdder();
    private final LongAdder cleanerWritten = new LongAdder();
    private final Map<Path, Uncleanable> uncleanable = new ConcurrentHashMap<>();
    private volatile Recovery recovery = new Recovery(0, 0);
    private volatile Retention retention = new Retention(0, 0);
    private final LongAdder damagesFound = new LongAdder();
    private final LongAdder mended = new LongAdder();
    private final LongAdder scrubbed = new LongAdder();
    private volatile int expiringCopies;
    private volatile int damaged;
    private volatile int hopeless;
    private volatile double dirtiest;
    private volatile long deferred;
    private volatile double lookedSeconds;
    private volatile Last last = new Last(0, 0, 0);

    private record Uncleanable(int logs, long bytes) {}

    private record Recovery(int logsLeft, long bytesLeft) {}

    private record Retention(int heldByFuture, long doomedBytes) {}

    /// The last compaction.
    private record Last(double recopied, double seconds, double keys) {}

    @Override
    public void appended(int bytes) {
        appended.add(bytes);
    }

    @Override
    public void appendLockContended(TopicPartition partition) {
        contended.increment();
    }

    @Override
    public void flushed(long nanos) {
        flushes.record(nanos);
    }

    @Override
    public void segmentRolled(TopicPartition partition) {
        rolled.increment();
    }

    @Override
    public void segmentDeleted(TopicPartition partition, long bytes) {
        deleted.increment();
        deletedBytes.add(bytes);
    }

    @Override
    public void recovered(TopicPartition partition, long bytesScanned, long bytesCut) {
        recoveries.increment();
        recoveredBytes.add(bytesScanned);
        cutBytes.add(bytesCut);
    }

    @Override
    public void recovering(int logsLeft, long bytesLeft) {
        recovery = new Recovery(logsLeft, bytesLeft);
    }

    @Override
    public void retentionLooked(int heldByFuture, long doomedBytes) {
        retention = new Retention(heldByFuture, doomedBytes);
    }

    @Override
    public void expiringCopies(int folders) {
        expiringCopies = folders;
    }

    @Override
    public void indexRebuilt(TopicPartition partition) {
        indexes.increment();
    }

    @Override
    public void damaged(TopicPartition partition, Damage damage) {
        damagesFound.increment();
    }

    @Override
    public void damages(int places, int withoutCopy) {
        damaged = places;
        hopeless = withoutCopy;
    }

    @Override
    public void mended(TopicPartition partition) {
        mended.increment();
    }

    @Override
    public void scrubbed(long bytes, long nowMs) {
        scrubbed.add(bytes);
    }

    @Override
    public void cleanerLooked(double share, long nowMs) {
        dirtiest = share;
        lookedSeconds = nowMs / 1e3;
    }

    @Override
    public void cleaned(TopicPartition partition, CleaningStats stats, long nanos) {
        cleanings.increment();
        cleanerRead.add(stats.bytesRead());
        cleanerWritten.add(stats.bytesWritten());
        last = new Last(
                stats.bytesBefore() == 0 ? 1 : (double) stats.bytesAfter() / stats.bytesBefore(),
                nanos / 1e9,
                stats.mapUtilization());
    }

    @Override
    public void cleaningFailed(TopicPartition partition) {
        cleaningFailures.increment();
    }

    @Override
    public void expiryDeferred(long records) {
        deferred = records;
    }

    @Override
    public void uncleanable(Path directory, int logs, long bytes) {
        uncleanable.put(directory, new Uncleanable(logs, bytes));
    }

    @Override
    public void collect(Samples into) {
        collectCleaner(into);
        into.add(LogCatalog.LOG_APPENDED, appended);
        into.add(LogCatalog.LOCK_CONTENDED, contended);
        into.add(LogCatalog.FLUSH_SECONDS, flushes);
        into.add(LogCatalog.SEGMENTS_ROLLED, rolled);
        into.add(LogCatalog.SEGMENTS_DELETED, deleted);
        into.add(LogCatalog.LOG_DELETED, deletedBytes);
        into.add(LogCatalog.HELD_BY_FUTURE, retention.heldByFuture());
        into.add(LogCatalog.DOOMED_BYTES, retention.doomedBytes());
        into.add(LogCatalog.RECOVERY_LOGS_LEFT, recovery.logsLeft());
        into.add(LogCatalog.RECOVERY_BYTES_LEFT, recovery.bytesLeft());
        into.add(LogCatalog.RECOVERIES, recoveries);
        into.add(LogCatalog.RECOVERED_BYTES, recoveredBytes);
        into.add(LogCatalog.CUT_BYTES, cutBytes);
        into.add(LogCatalog.EXPIRING_COPIES, expiringCopies);
        into.add(LogCatalog.INDEX_REBUILDS, indexes);
        into.add(LogCatalog.DAMAGES_FOUND, damagesFound);
        into.add(LogCatalog.DAMAGES, damaged);
        into.add(LogCatalog.DAMAGES_HOPELESS, hopeless);
        into.add(LogCatalog.SEGMENTS_MENDED, mended);
        into.add(LogCatalog.SCRUBBED, scrubbed);
    }

    private void collectCleaner(Samples into) {
        into.add(LogCatalog.MAX_DIRTY_PERCENT, 100 * dirtiest);
        uncleanable.forEach((directory, logs) -> {
            into.add(LogCatalog.UNCLEANABLE, logs.logs(), directory.toString());
            into.add(LogCatalog.UNCLEANABLE_BYTES, logs.bytes(), directory.toString());
        });
        into.add(LogCatalog.DEFERRED_TOMBSTONES, deferred);
        into.add(LogCatalog.RECOPY_PERCENT, 100 * last.recopied());
        into.add(LogCatalog.MAX_CLEAN_TIME, last.seconds());
        into.add(LogCatalog.KEYS_UTILIZATION, 100 * last.keys());
        into.add(LogCatalog.CLEANER_LOOKED, lookedSeconds);
        into.add(LogCatalog.CLEANINGS, cleanings);
        into.add(LogCatalog.CLEANING_FAILURES, cleaningFailures);
        into.add(LogCatalog.CLEANER_READ, cleanerRead);
        into.add(LogCatalog.CLEANER_WRITTEN, cleanerWritten);
    }
}
