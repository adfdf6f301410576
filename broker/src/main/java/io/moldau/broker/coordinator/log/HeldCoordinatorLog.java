package io.moldau.broker.coordinator.log;

import io.moldau.broker.coordinator.runtime.CoordinatorLog;
import io.moldau.common.TopicPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Can hold back a coordinator's appends for a moment, so that a backup finds its log unchanged around a cut. A shard
/// has
/// one append under way, so at most one for each waits. Thread-safe.
public final class HeldCoordinatorLog implements CoordinatorLog {
    private final CoordinatorLog log;

    // Written under this object's monitor; null while nothing is held.
    private volatile @Nullable List<Runnable> held;
    private long holder;

    public HeldCoordinatorLog(CoordinatorLog log) {
        this.log = log;
    }

    /// The caller must [#release] soon.
    ///
    /// @return false if there is a hold already
    public synchronized boolean hold(long token) {
        if (held != null) {
            return false;
        }
        held = new ArrayList<>();
        holder = token;
        return true;
    }

    public void release(long token) {
        List<Runnable> waiting;
        synchronized (this) {
            waiting = held;
            if (waiting == null || holder != token) {
                return;
            }
            held = null;
        }
        waiting.forEach(Runnable::run);
    }

    private synchronized boolean defer(Runnable append) {
        List<Runnable> waiting = held;
        return waiting != null && waiting.add(append);
    }

    @Override
    public void append(TopicPartition partition, int leaderEpoch, ByteBuffer batch, AppendListener listener) {
        if (held == null || !defer(() -> log.append(partition, leaderEpoch, batch, listener))) {
            log.append(partition, leaderEpoch, batch, listener);
        }
    }

    @Override
    public @Nullable Range range(TopicPartition partition, int leaderEpoch) {
        return log.range(partition, leaderEpoch);
    }

    @Override
    public ByteBuffer read(TopicPartition partition, int leaderEpoch, long offset, int maxBytes) {
        return log.read(partition, leaderEpoch, offset, maxBytes);
    }

    @Override
    public void whenCommitted(TopicPartition partition, int leaderEpoch, long offset, Runnable callback) {
        log.whenCommitted(partition, leaderEpoch, offset, callback);
    }
}
