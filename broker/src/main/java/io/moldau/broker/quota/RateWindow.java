package io.moldau.broker.quota;

import io.moldau.common.time.Durations;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// How much a client has used a second lately, as Kafka measures it for quotas: the sum of the latest samples by
/// the time since the first of them began, which counts as the whole window but one sample at least. A client that
/// was quiet may so use the window's allowance at once.
///
/// Thread-safe without locks: the samples are a chain, newest first, and each is a counter. A new one is made when the
/// newest is full, which costs an object a sample.
public final class RateWindow {

    private static final long SHORTEST_NANOS = 1_000_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private final int samples;
    private final long sampleNanos;
    private final AtomicReference<@Nullable Sample> newest = new AtomicReference<>();

    private static final class Sample {
        final long startNanos;
        final AtomicLong sum = new AtomicLong();
        volatile long lastNanos;
        volatile @Nullable Sample older;

        Sample(long startNanos, @Nullable Sample older) {
            this.startNanos = startNanos;
            this.lastNanos = startNanos;
            this.older = older;
        }
    }

    /// What the samples hold, and over which time.
    private record Total(long sum, long nanos) {}

    /// @param samples `quota.window.num`
    /// @param sampleNanos `quota.window.size.seconds`
    public RateWindow(int samples, long sampleNanos) {
        this.samples = samples;
        this.sampleNanos = Math.min(sampleNanos, Durations.LONGEST_NANOS / samples);
    }

    /// So much more was used; less than nothing takes back what was added before.
    public void add(long amount, long nowNanos) {
        Sample sample = newest.get();
        if (sample == null || nowNanos - sample.startNanos >= sampleNanos) {
            sample = next(sample, nowNanos);
        }
        sample.sum.addAndGet(amount);
        sample.lastNanos = nowNanos;
    }

    private Sample next(@Nullable Sample full, long nowNanos) {
        Sample made = new Sample(nowNanos, full);
        Sample found = newest.compareAndExchange(full, made);
        if (found != full) {
            // Another thread was quicker by a moment; its sample does.
            return found == null ? made : found;
        }
        Sample last = made;
        for (Sample older = full; older != null; older = older.older) {
            if (isForgotten(older, nowNanos)) {
                last.older = null;
                break;
            }
            last = older;
        }
        return made;
    }

    /// A sample that reaches into the window counts whole, even if it began before.
    private boolean isForgotten(Sample sample, long nowNanos) {
        return nowNanos - sample.lastNanos >= samples * sampleNanos;
    }

    private Total total(long nowNanos) {
        long sum = 0;
        long startNanos = nowNanos;
        for (Sample sample = newest.get(); sample != null && !isForgotten(sample, nowNanos); sample = sample.older) {
            sum += sample.sum.get();
            startNanos = sample.startNanos;
        }
        long elapsed = Math.max(0, nowNanos - startNanos);
        long missing = samples - 1 - elapsed / sampleNanos;
        return new Total(sum, Math.max(SHORTEST_NANOS, elapsed + Math.max(0, missing) * sampleNanos));
    }

    /// What is used a second.
    public double rate(long nowNanos) {
        Total total = total(nowNanos);
        return total.sum() * NANOS_PER_SECOND / total.nanos();
    }

    /// How long nothing more may be used until the rate is down to the limit; 0 if it is not above.
    ///
    /// @param limit a second
    public long excessNanos(double limit, long nowNanos) {
        Total total = total(nowNanos);
        double allowed = total.sum() * NANOS_PER_SECOND / limit;
        return allowed <= total.nanos() ? 0 : (long) Math.min(Long.MAX_VALUE / 4.0, allowed - total.nanos());
    }

    /// How much more may be used now; negative above the limit.
    ///
    /// @param limit a second
    double left(double limit, long nowNanos) {
        Total total = total(nowNanos);
        return limit * total.nanos() / NANOS_PER_SECOND - total.sum();
    }

    /// Whether nothing of what was used still counts.
    public boolean isEmpty(long nowNanos) {
        return total(nowNanos).sum() <= 0;
    }

    long lengthNanos() {
        return samples * sampleNanos;
    }
}
