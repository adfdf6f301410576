package io.moldau.broker.api.data;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.task.Task;
import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.log.LogSlice;
import io.moldau.log.PartitionLog;
import io.moldau.log.ReadOutcome;
import io.moldau.log.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the records that a consumer was sent last, once its fetch session has become idle. A Java consumer stops
/// fetching at a batch with a wrong checksum, so the broker gets no other sign of it. What is corrupt is repaired by
/// the scrub. Owned by its worker; fetches do nothing for it.
public final class StalledConsumers implements Task {

    private static final Logger LOG = LoggerFactory.getLogger(StalledConsumers.class);

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Consumers that are only slow are idle too, and must not keep the disk busy.
    private static final long BYTES_PER_SECOND = 8 << 20;

    /// More than the default of a consumer's `fetch.max.bytes`.
    private static final int MAX_BYTES_PER_SESSION = 64 << 20;

    private record Sent(TopicPartition partition, long offset, int maxBytes) {}

    private final FetchSessions sessions;
    private final PartitionRegistry partitions;
    private final Time time;
    private final LongAdder verifiedBytes = new LongAdder();

    /// Sessions that were last used up to then have been checked.
    private long checkedUpToNanos;

    public StalledConsumers(FetchSessions sessions, PartitionRegistry partitions, Time time) {
        this.sessions = sessions;
        this.partitions = partitions;
        this.time = time;
        this.checkedUpToNanos = time.nanoseconds() - IDLE_NANOS;
    }

    /// Any thread.
    public long verifiedBytes() {
        return verifiedBytes.sum();
    }

    @Override
    public long step(Pace pace) {
        long from = checkedUpToNanos;
        checkedUpToNanos = time.nanoseconds() - IDLE_NANOS;
        for (FetchSession session : sessions.lastUsedBetween(from, checkedUpToNanos)) {
            int left = MAX_BYTES_PER_SESSION;
            for (Sent sent : lastSent(session)) {
                int bytes = verify(sent, left);
                verifiedBytes.add(bytes);
                if (!pace.pause(TimeUnit.SECONDS.toNanos(bytes) / BYTES_PER_SECOND)) {
                    return INTERVAL_NANOS;
                }
                left -= bytes;
                if (left <= 0) {
                    break;
                }
            }
        }
        return INTERVAL_NANOS;
    }

    /// The partitions that gave records are at the end of the queue, and come first here.
    private List<Sent> lastSent(FetchSession session) {
        var sent = new ArrayList<Sent>();
        synchronized (session) {
            // Followers repeat their fetch. Others may have returned while earlier sessions were checked.
            if (session.privileged() || session.lastUsedNanos() - checkedUpToNanos > 0) {
                return sent;
            }
            for (FetchedPartition entry : session.queue().reversed()) {
                if (entry.partition instanceof Partition partition && entry.fetchOffset < entry.sentHighWatermark) {
                    sent.add(new Sent(partition.topicPartition(), entry.fetchOffset, entry.maxBytes));
                }
            }
        }
        return sent;
    }

    /// The log takes note of what is corrupt.
    ///
    /// @return how many bytes are intact
    private int verify(Sent sent, int maxBytes) {
        try {
            PartitionLog log = partitions.online(sent.partition()).log();
            if (log.readVerified(sent.offset(), Math.min(sent.maxBytes(), maxBytes), Long.MAX_VALUE, true)
                    instanceof ReadOutcome.Slice(LogSlice slice)) {
                int bytes = slice.sizeInBytes();
                slice.release();
                return bytes;
            }
        } catch (ApiException | StorageException e) {
            LOG.debug("A consumer's records cannot be read partition={} offset={}", sent.partition(), sent.offset(), e);
        }
        return 0;
    }
}
