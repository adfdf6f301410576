package io.moldau.broker.share;

import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionWatcher;
import io.moldau.common.ApiException;
import io.moldau.wire.protocol.MalformedMessageException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [DelayedRecords] of a work queue on the follower that would lead next, so that it need not read the log
/// again when it does. It follows the state that the leader stores, and writes none.
///
/// Any thread; guarded by its own monitor. One background step runs at a time.
final class QueueStandby implements PartitionWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(QueueStandby.class);

    /// The coordinator renews it three times in that span.
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(35);

    /// What has become due since the last refresh is removed during a failover, so a large queue is refreshed sooner.
    private static final long LARGE_REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long SMALL_REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int LARGE_RECORDS = 10_000;

    interface Listener {
        /// This node has become the partition's leader. On a background thread.
        void promoted();

        void ended(QueueStandby standby);
    }

    /// What decides which records were found. If any of it changes, they have to be read again.
    private record View(QueueSettings settings, FetchIsolation isolation, long truncations) {}

    private final SharePartition.Key key;
    private final Partition partition;
    private final SharePartition.Services services;
    private final Listener listener;
    private final QueueReader reader;
    private final View view;
    private final AtomicBoolean promoted = new AtomicBoolean();
    private volatile long leaseNanos;
    private volatile long size;

    // Guarded by this.
    private @Nullable DelayedRecords delays;
    private boolean over;

    QueueStandby(SharePartition.Key key, Partition partition, SharePartition.Services services, Listener listener) {
        this.key = key;
        this.partition = partition;
        this.services = services;
        this.listener = listener;
        this.reader = QueueReader.ofFollower(partition, services.queues().buffers(), services.counters());
        this.view = view(services.settings()
                .queue(key.groupId(), partition.topicPartition().topic()));
        renew();
    }

    private View view(QueueSettings settings) {
        return new View(settings, services.settings().isolation(key.groupId()), partition.committedTruncations());
    }

    void start() {
        partition.watch(this);
        refresh();
    }

    void renew() {
        leaseNanos = services.time().nanoseconds() + LEASE_NANOS;
    }

    /// How many delayed records it knows.
    long size() {
        return size;
    }

    private void refresh() {

        QueueSettings settings = services.settings()
                .queue(key.groupId(), partition.topicPartition().topic());
        boolean wanted = leaseNanos - services.time().nanoseconds() > 0;
        if (!wanted || isOver() || partition.isRetired() || !view.equals(view(settings))) {
            close();
        } else if (partition.isLeader()) {
            refreshLater();
        } else {
            var _ = new StoredState(services.state(), key, partition.leaderEpoch())
                    .read()
                    .thenAccept(state -> step(() -> loaded(state)));
        }
    }

    /// Only a next step would notice the end of the lease, so one that fails ends the standby.
    private void step(Runnable work) {
        services.background().execute(() -> {
            try {
                work.run();
            } catch (RuntimeException e) {
                close();
                throw e;
            }
        });
    }

    private synchronized boolean isOver() {
        return over;
    }

    private void refreshLater() {
        long waitNanos = size >= LARGE_RECORDS ? LARGE_REFRESH_NANOS : SMALL_REFRESH_NANOS;
        services.timer().schedule(services.time().nanoseconds() + waitNanos, () -> step(this::refresh));
    }

    private void loaded(StoredState.Loaded state) {
        if (state instanceof StoredState.Loaded.Found found ? follow(found) : size > 0) {
            scan();
        } else {
            close();
        }
    }

    /// @return false if there is nothing to keep
    private synchronized boolean follow(StoredState.Loaded.Found found) {
        QueueState.Delays stored = delaysToFollow(found.queue());
        if (over || stored == null || stored.lowest() >= stored.end()) {
            return false;
        }
        long start = Math.max(found.startOffset(), partition.logStartOffset());
        // This log may not have reached the stored end yet.
        if (delays == null) {
            delays = new DelayedRecords(
                    stored, start, Long.MAX_VALUE, services.queues().delayMemory());
            delays.setStandby(true);
        } else if (!delays.follow(stored, start, Long.MAX_VALUE)) {
            return false;
        }
        size = delays.size();
        return true;
    }

    /// The delayed records of a parked key leave and enter the index outside the order of the cursor.
    private static QueueState.@Nullable Delays delaysToFollow(QueueState state) {
        return state.parked() == null ? state.delays() : null;
    }

    private void scan() {
        long from;
        long end = reader.readableEnd(view.isolation());
        synchronized (this) {
            if (delays == null) {
                return;
            }
            from = delays.rescanPosition();
            end = Math.min(end, delays.rescanEnd());
        }
        RecordFacts.Scan scan = from < end ? read(from, end) : null;
        if (scan == null) {
            refreshLater();
            return;
        }
        synchronized (this) {
            if (delays != null) {
                delays.rescanned(scan);
                size = delays.size();
            }
        }
        step(this::scan);
    }

    private RecordFacts.@Nullable Scan read(long from, long end) {
        try {
            var facts = new FactsReader(
                    key.groupId(),
                    partition.topicPartition().topic(),
                    view.settings(),
                    true,
                    view.settings().keyOrder());
            return reader.rescan(from, end, view.isolation(), facts);
        } catch (IOException | ApiException | MalformedMessageException e) {
            // No delivery depends on it: as the leader, this node would read on from here and report the failure.
            LOG.debug("A standby cannot read the log and will retry key={} offset={}", key, from, e);
            return null;
        }
    }

    @Override
    public void partitionChanged(int bytes) {
        if (partition.isLeader() && !promoted.getAndSet(true)) {
            services.background().execute(listener::promoted);
        }
    }

    /// Ends the standby. May take long, so not on an event loop.
    ///
    /// @return the delayed records of what the new leader has loaded; null if they have to be read again
    @Nullable
    DelayedRecords takeOver(Partition led, QueueSettings settings, QueueRecords.Loaded loaded) {
        DelayedRecords kept = end();
        if (kept == null) {
            return null;
        }
        QueueState.Delays stored = delaysToFollow(loaded.state());
        if (stored == null
                || !led.equals(partition)
                || !view.equals(view(settings))
                || !kept.follow(stored, loaded.start(), loaded.logEnd())) {
            kept.close();
            return null;
        }
        kept.setStandby(false);
        services.counters().tookOver();
        return kept;
    }

    void close() {
        DelayedRecords kept = end();
        if (kept != null) {
            kept.close();
        }
    }

    private @Nullable DelayedRecords end() {
        DelayedRecords kept;
        synchronized (this) {
            over = true;
            kept = delays;
            delays = null;
        }
        partition.unwatch(this);
        listener.ended(this);
        return kept;
    }
}
