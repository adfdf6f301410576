package io.moldau.broker.component.maintenance;

import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataWeight;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the metadata and this node's replicas in the memory budget, and logs the refusals of all shares: most error
/// codes of the protocol carry no message, so the log is where an operator finds the cause. One round at a time, on
/// the timer's thread, or on a background thread if the metadata has changed.
public final class MemoryUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryUpkeep.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final int nodeId;
    private final MemoryBudget budget;
    private final Supplier<MetadataImage> image;
    private final Time time;
    private final Timer timer;
    private final Executor background;
    private final Map<MemoryUse, Long> loggedRefusals = new EnumMap<>(MemoryUse.class);
    private long countedOffset = Long.MIN_VALUE;
    private long countedBytes;
    private boolean closed;

    public MemoryUpkeep(
            int nodeId,
            MemoryBudget budget,
            Supplier<MetadataImage> image,
            Time time,
            Timer timer,
            Executor background) {
        this.nodeId = nodeId;
        this.budget = budget;
        this.image = image;
        this.time = time;
        this.timer = timer;
        this.background = background;
    }

    public void schedule() {
        timer.schedule(time.nanoseconds() + INTERVAL_NANOS, this::round);
    }

    private synchronized void round() {
        if (closed) {
            return;
        }
        logRefusals();
        MetadataImage now = image.get();
        if (now.offset() == countedOffset) {
            schedule();
            return;
        }
        background.execute(() -> {
            long bytes = MetadataWeight.of(now).bytesOf(nodeId);
            budget.share(MemoryUse.PARTITIONS).reserve(bytes - countedBytes);
            countedBytes = bytes;
            countedOffset = now.offset();
            schedule();
        });
    }

    private void logRefusals() {
        for (MemoryShare share : budget.shares()) {
            long refusals = share.refusals();
            long fresh = refusals - loggedRefusals.getOrDefault(share.use(), 0L);
            if (fresh > 0) {
                loggedRefusals.put(share.use(), refusals);
                LOG.warn(
                        "A memory limit is reached, and requests were rejected. Remove what is no longer"
                                + " needed, or restart the node with a larger MOLDAU_HEAP share={} refused={}"
                                + " usedBytes={} limitBytes={}",
                        share.use().label(),
                        fresh,
                        share.used(),
                        share.limit());
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
