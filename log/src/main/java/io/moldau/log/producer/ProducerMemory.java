package io.moldau.log.producer;

import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;

/// Keeps the producer states of all logs within their share of the heap. Pure; any thread may use it.
///
/// A producer that is forgotten while it still retries a batch gets that batch appended twice. So only producers that
/// have been idle for a minimum time are evicted, from 80 % of the share on, and at 100 % leaders refuse new ones.
/// Replication and recovery cannot be refused: beyond 125 % the longest idle producers
/// are evicted whatever their age.
public final class ProducerMemory {
    /// The longest default of the clients' delivery timeouts, which is librdkafka's.
    public static final long DEFAULT_MIN_IDLE_MS = 300_000;

    private static final int TARGET_PERCENT = 70;
    private static final int EVICT_PERCENT = 80;
    private static final int HARD_TARGET_PERCENT = 95;
    private static final int HARD_PERCENT = 125;

    /// A log that is opened keeps this much whatever the others hold.
    private static final int LEAST_LOADED_BYTES = 2048;

    private final MemoryShare share;
    private final long minIdleMs;
    private volatile long coarseNowMs;

    /// @param nowMs by the monotonic clock
    public ProducerMemory(MemoryShare share, long minIdleMs, long nowMs) {
        this.share = share;
        this.minIdleMs = minIdleMs;
        this.coarseNowMs = nowMs;
    }

    /// For tools and tests.
    public static ProducerMemory unlimited() {
        return new ProducerMemory(MemoryShare.unlimited(MemoryUse.PRODUCER_STATES), DEFAULT_MIN_IDLE_MS, 0);
    }

    public MemoryShare share() {
        return share;
    }

    /// The monotonic time of the last [#tick]: a step of the wall clock must not make active producers look idle.
    public long coarseNowMs() {
        return coarseNowMs;
    }

    public void tick(long nowMs) {
        coarseNowMs = nowMs;
    }

    /// Whether leaders refuse new producers.
    public boolean isFull() {
        return !share.fits(ProducerEntry.BYTES);
    }

    /// Counts a refusal, and returns its cause and remedy.
    public String refuseNewProducer() {
        return share.refuse() + " New producers are accepted again when others have been idle for " + minIdleMs
                + " ms (moldau.producer.id.min.idle.ms).";
    }

    /// Whether idle producers should be evicted.
    public boolean isShort() {
        return share.used() > percent(EVICT_PERCENT);
    }

    /// Whether producers have to be evicted even if they are not idle.
    public boolean isExceeded() {
        return share.used() > percent(HARD_PERCENT);
    }

    /// Whether producers that have been idle for that long are safe to evict.
    public boolean isSafe(long idleMs) {
        return idleMs >= minIdleMs;
    }

    /// For how long a producer must have been idle to be evicted now.
    ///
    /// @param idle of the producers of all logs
    public long idleToEvictMs(IdleBytes idle) {
        long used = share.used();
        long safe = Math.max(minIdleMs, idle.idleMsThatFrees(used - percent(TARGET_PERCENT)));
        return isExceeded() ? Math.min(safe, idle.idleMsThatFrees(used - percent(HARD_TARGET_PERCENT))) : safe;
    }

    /// Makes states that are being loaded, and are not counted in the share yet, fit beside those of the other logs.
    /// Snapshots and segments still name producers that were evicted since.
    ///
    /// @param nowMs by the wall clock
    /// @return the size of the states at which to call this again
    public long fitLoading(ProducerStates states, long nowMs) {
        long free = percent(EVICT_PERCENT) - share.used();
        if (states.bytes() <= free) {
            return free;
        }
        states.shrink();
        share.countEvictions(states.evictLoadedIdle(nowMs, minIdleMs));
        long most = Math.max(LEAST_LOADED_BYTES, percent(HARD_PERCENT) - share.used());
        if (states.bytes() > most) {
            share.countEvictions(states.evictOldest(most * 3 / 4));
        }
        return states.bytes() + Math.max(LEAST_LOADED_BYTES, Math.min(states.bytes(), most) / 4);
    }

    private long percent(int percent) {
        return share.limit() / 100 * percent;
    }
}
