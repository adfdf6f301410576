package io.moldau.log.dir;

import io.moldau.log.PartitionLog;
import io.moldau.log.producer.IdleBytes;
import io.moldau.log.producer.ProducerMemory;
import java.util.Collection;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Evicts the longest idle producers of all logs when their share of the heap runs short. Run by the maintenance
/// thread.
final class ProducerEviction {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerEviction.class);

    /// A pass visits every producer under its log's lock.
    private static final long PAUSE_MS = 5_000;

    private final ProducerMemory memory;
    private final Supplier<Collection<PartitionLog>> logs;
    private long lastPassMs;

    ProducerEviction(ProducerMemory memory, Supplier<Collection<PartitionLog>> logs) {
        this.memory = memory;
        this.logs = logs;
        this.lastPassMs = memory.coarseNowMs() - PAUSE_MS;
    }

    /// @param nowMs by the monotonic clock
    void runOnce(long nowMs) {
        memory.tick(nowMs);
        if (!memory.isShort() || (nowMs - lastPassMs < PAUSE_MS && !memory.isExceeded())) {
            return;
        }
        lastPassMs = nowMs;
        var idle = new IdleBytes();
        logs.get().forEach(log -> log.shrinkProducers(idle, nowMs));
        if (!memory.isShort()) {
            return;
        }
        long idleMs = memory.idleToEvictMs(idle);
        long evicted = 0;
        for (PartitionLog log : logs.get()) {
            evicted += log.evictProducers(nowMs, idleMs);
        }
        memory.share().countEvictions(evicted);
        if (evicted > 0 && memory.isSafe(idleMs)) {
            LOG.info("Evicted idle producer states to free memory count={} idleMs={}", evicted, idleMs);
        } else if (evicted > 0) {
            LOG.warn(
                    "Evicted producer states before moldau.producer.id.min.idle.ms, so a retried batch may be appended twice."
                            + " Restart the node with a larger MOLDAU_HEAP count={} idleMs={}",
                    evicted,
                    idleMs);
        }
    }
}
