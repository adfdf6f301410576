package io.moldau.broker.events;

import io.moldau.broker.coordinator.runtime.CoordinatorMetrics;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Logs one line for the coordinator partitions that are loaded together, and passes all events on. Thread-safe.
public final class CoordinatorLoadLog implements CoordinatorMetrics {

    private static final long COLLECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final CoordinatorMetrics metrics;
    private final EventLog log;
    private final Time time;
    private final Timer timer;

    // Guarded by this.
    private final Set<String> topics = new TreeSet<>();
    private int partitions;
    private long records;
    private long slowestNanos;

    public CoordinatorLoadLog(CoordinatorMetrics metrics, EventLog log, Time time, Timer timer) {
        this.metrics = metrics;
        this.log = log;
        this.time = time;
        this.timer = timer;
    }

    @Override
    public void shardLoaded(TopicPartition partition, long loadedRecords, long nanos) {
        metrics.shardLoaded(partition, loadedRecords, nanos);
        boolean first;
        synchronized (this) {
            first = partitions++ == 0;
            topics.add(partition.topic());
            records += loadedRecords;
            slowestNanos = Math.max(slowestNanos, nanos);
        }
        if (first) {
            var _ = timer.schedule(time.nanoseconds() + COLLECT_NANOS, () -> log.write(takeSummary()));
        }
    }

    private synchronized Event takeSummary() {
        Event summary = new Event("Coordinators loaded")
                .with("topics", String.join(",", topics))
                .with("partitions", partitions)
                .with("records", records)
                .with("slowestMs", TimeUnit.NANOSECONDS.toMillis(slowestNanos));
        topics.clear();
        partitions = 0;
        records = 0;
        slowestNanos = 0;
        return summary;
    }

    @Override
    public void shardFailedToLoad(TopicPartition partition) {
        metrics.shardFailedToLoad(partition);
    }

    @Override
    public void shardUnloaded(TopicPartition partition) {
        metrics.shardUnloaded(partition);
    }

    @Override
    public void batchAppended(TopicPartition partition, int appendedRecords, int bytes) {
        metrics.batchAppended(partition, appendedRecords, bytes);
    }

    @Override
    public void leadershipChecked(TopicPartition partition) {
        metrics.leadershipChecked(partition);
    }

    @Override
    public void batchFailed(TopicPartition partition, Errors error, int operations) {
        metrics.batchFailed(partition, error, operations);
    }

    @Override
    public void batchCommitted(TopicPartition partition, long nanos) {
        metrics.batchCommitted(partition, nanos);
    }
}
