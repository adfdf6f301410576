package io.moldau.broker.quota;

import io.moldau.metadata.quota.QuotaKey;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// What one quota leaves to those who share it on this node. Thread-safe, without locks.
///
/// Bytes are counted as such and time in nanoseconds of one thread, so that `request_percentage` of 50 is half a
/// second a second.
public final class Allowance {

    private static final double NANOS_PER_PERCENT = 1e7;

    private final QuotaKey key;
    private final String user;
    private final String clientId;
    private final RateWindow window;
    private final long longestNanos;
    private final long burstSeconds;
    private final int sampleSeconds;
    private final LongAdder throttled = new LongAdder();
    private final LongAdder throttledMs = new LongAdder();

    /// Bytes that were counted for a response whose connection ended before it was sent.
    private final AtomicLong returnedCredit = new AtomicLong();

    private volatile double limit;
    private volatile boolean retired;

    /// When [#useSpare] first counted something after the last response; null if it has not.
    private volatile @Nullable Long onlyCreditsSinceNanos;

    /// @param samples `quota.window.num`
    /// @param sampleSeconds `quota.window.size.seconds`
    Allowance(QuotaKey key, String user, String clientId, double limit, int samples, int sampleSeconds) {
        this.key = key;
        this.user = user;
        this.clientId = clientId;
        this.window = new RateWindow(samples, TimeUnit.SECONDS.toNanos(sampleSeconds));
        this.burstSeconds = (long) (samples - 1) * sampleSeconds;
        this.sampleSeconds = sampleSeconds;
        // Time is measured roughly, so one slow request must not shut a client out for long (KIP-124).
        this.longestNanos =
                key == QuotaKey.REQUEST_PERCENTAGE ? TimeUnit.SECONDS.toNanos(sampleSeconds) : Long.MAX_VALUE;
        this.limit = limit;
    }

    public QuotaKey key() {
        return key;
    }

    /// Empty if the quota does not go by users.
    public String user() {
        return user;
    }

    /// Empty if the quota does not go by client ids.
    public String clientId() {
        return clientId;
    }

    /// As configured: bytes a second, or percent.
    public double limit() {
        return limit;
    }

    void limit(double now) {
        limit = now;
    }

    private double unitsPerSecond() {
        return key == QuotaKey.REQUEST_PERCENTAGE ? limit * NANOS_PER_PERCENT : limit;
    }

    /// What is used now, in the unit of the limit.
    public double rate(long nowNanos) {
        double used = window.rate(nowNanos);
        return key == QuotaKey.REQUEST_PERCENTAGE ? used / NANOS_PER_PERCENT : used;
    }

    /// Counts what was used, whether there was enough left or not.
    public void use(long amount, long nowNanos) {
        window.add(amount, nowNanos);
        served();
    }

    private void served() {
        if (onlyCreditsSinceNanos != null) {
            onlyCreditsSinceNanos = null;
        }
    }

    /// How long whoever shares this has to wait, in milliseconds; 0 if it is not used up.
    public int throttleMs(long nowNanos) {
        long nanos = Math.min(longestNanos, window.excessNanos(unitsPerSecond(), nowNanos));
        return (int) Math.min(Integer.MAX_VALUE, (nanos + 500_000) / 1_000_000);
    }

    /// Counts what is about to be used if there is enough left; what is larger than the whole allowance of a window
    /// has to find it unused, since it would never go through else.
    ///
    /// @return 0, or how long to wait in milliseconds; then nothing was counted
    public int tryUse(long amount, long nowNanos) {
        boolean tooLarge = amount > mostAtOnce();
        // A credit ends with its connection, so a client that reconnects could fill the window with them for ever.
        boolean onlyCredits = onlyCreditsSinceNanos instanceof Long since && nowNanos - since >= window.lengthNanos();
        if (onlyCredits || (tooLarge && window.isEmpty(nowNanos))) {
            use(amount, nowNanos);
            return 0;
        }
        window.add(amount, nowNanos);
        int waitMs = throttleMs(nowNanos);
        if (waitMs > 0) {
            window.add(-amount, nowNanos);
        } else {
            served();
        }
        return tooLarge ? (int) Math.min(waitMs, TimeUnit.NANOSECONDS.toMillis(window.lengthNanos())) : waitMs;
    }

    /// The size for a response that should fit beside what others use. It is at least a sample's allowance, or
    /// a client at its quota would get ever smaller responses instead of a pause.
    public long fitting(long nowNanos) {
        double spare = window.left(unitsPerSecond(), nowNanos) - perSample();
        return Math.min(mostAtOnce(), (long) Math.max(perSample(), spare));
    }

    /// Uses up to that much of what is left, and leaves some to the others.
    ///
    /// @return how much was used
    long useSpare(long most, long nowNanos) {
        double left = window.left(unitsPerSecond(), nowNanos);
        long used = Math.clamp((long) Math.max(left / 4, left - perSample()), 0, most);
        if (used > 0) {
            window.add(used, nowNanos);
            if (onlyCreditsSinceNanos == null) {
                onlyCreditsSinceNanos = nowNanos;
            }
        }
        return used;
    }

    void returnCredit(long bytes) {
        // Not their sum, which a client could save up for a burst.
        returnedCredit.accumulateAndGet(bytes, Math::max);
    }

    long takeReturnedCredit(long most) {
        return Math.min(most, returnedCredit.getAndUpdate(left -> Math.max(0, left - most)));
    }

    long sampleMs() {
        return TimeUnit.SECONDS.toMillis(sampleSeconds);
    }

    double perSample() {
        return unitsPerSecond() * sampleSeconds;
    }

    /// More than this at once is never within the quota.
    public long mostAtOnce() {
        return (long) Math.min(Long.MAX_VALUE, unitsPerSecond() * burstSeconds);
    }

    /// Somebody was told to wait.
    public void throttled(int ms) {
        throttled.increment();
        throttledMs.add(ms);
    }

    /// How often somebody was told to wait.
    public long throttledCount() {
        return throttled.sum();
    }

    /// For how long in all.
    public long throttledMs() {
        return throttledMs.sum();
    }

    boolean isUnused(long nowNanos) {
        return window.isEmpty(nowNanos);
    }

    /// Forgotten: who still holds it has to look up the one that counts now.
    void retire() {
        retired = true;
    }

    boolean isRetired() {
        return retired;
    }
}
