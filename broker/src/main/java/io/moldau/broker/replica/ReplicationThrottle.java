package io.moldau.broker.replica;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// Holds back the copying of some replicas, so that a reassignment leaves clients their share of
/// the network (KIP-73). One for what this node sends to followers, one for what it fetches as one.
/// Thread-safe.
public final class ReplicationThrottle {

    /// No limit.
    public static final long UNLIMITED = Long.MAX_VALUE;

    /// A new limit takes effect after this at the latest.
    private static final long LONGEST_TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier clock;

    /// Guarded by itself.
    private final ByteRate rate;

    private final LongAdder waits = new LongAdder();

    private volatile long limit = UNLIMITED;

    /// Guarded by `rate`.
    private long nextTurnNanos;

    /// @param clock nanoseconds, monotonic
    /// @param samples how many samples the rate is measured by (`replication.quota.window.num`)
    /// @param sampleNanos length of each (`replication.quota.window.size.seconds`)
    public ReplicationThrottle(LongSupplier clock, int samples, long sampleNanos) {
        this.clock = clock;
        this.rate = new ByteRate(samples, sampleNanos, clock.getAsLong());
        this.nextTurnNanos = clock.getAsLong();
    }

    /// One that nobody sets a limit to.
    static ReplicationThrottle unlimited() {
        return new ReplicationThrottle(() -> 0L, 1, TimeUnit.SECONDS.toNanos(1));
    }

    /// So many bytes per second from now on.
    public void limit(long bytesPerSecond) {
        limit = bytesPerSecond;
    }

    /// Whether what is throttled has to wait.
    boolean isExceeded() {
        long most = limit;
        if (most == UNLIMITED || bytesPerSecond() <= most) {
            return false;
        }
        waits.increment();
        return true;
    }

    /// Spaces requests for about so many bytes evenly. The rate is an average over seconds, so by itself it allows
    /// bursts that delay clients and the in-sync replicas that share the fetch.
    ///
    /// @return false if another replica has just had its turn
    boolean takeTurn(int bytes) {
        synchronized (rate) {
            long now = clock.getAsLong();
            if (now - nextTurnNanos < 0) {
                return false;
            }
            nextTurnNanos = now + Math.min(LONGEST_TURN_NANOS, (long) (bytes * 1e9 / limit));
            return true;
        }
    }

    /// How much passes now.
    public double bytesPerSecond() {
        synchronized (rate) {
            return rate.bytesPerSecond(clock.getAsLong());
        }
    }

    /// Bytes per second, or [#UNLIMITED].
    public long limit() {
        return limit;
    }

    /// How often something had to wait.
    public long waits() {
        return waits.sum();
    }

    /// Bytes of a throttled replica passed.
    void record(int bytes) {
        if (bytes > 0) {
            synchronized (rate) {
                rate.record(bytes, clock.getAsLong());
            }
        }
    }

    /// When it is not exceeded any more if nothing passes until then.
    long openNanos() {
        synchronized (rate) {
            long below = rate.belowNanos((double) limit, clock.getAsLong());
            return below - nextTurnNanos < 0 ? nextTurnNanos : below;
        }
    }
}
