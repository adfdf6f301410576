package io.moldau.broker.quota;

import java.util.concurrent.atomic.AtomicLong;

/// What one connection has already drawn from a fetch quota for a response that was throttled. Clients that share a
/// quota may never leave enough for a large batch at once, so it is counted in parts. Thread-safe.
public final class FetchCredit {
    private final AtomicLong bytes = new AtomicLong();

    /// As [Allowance#tryUse], but a throttled response may count in part, and the next ones then count that much less.
    public int tryUse(Allowance quota, long amount, long nowNanos) {
        long credit = bytes.getAndSet(0);
        if (amount <= credit) {
            bytes.addAndGet(credit - amount);
            return 0;
        }
        int waitMs = quota.tryUse(amount - credit, nowNanos);
        if (waitMs == 0) {
            return 0;
        }
        bytes.addAndGet(credit + quota.useSpare(amount - credit, nowNanos));
        // Others would take what becomes free during a longer pause.
        return (int) Math.min(waitMs, quota.throttleMs(nowNanos) + quota.sampleMs() / 2);
    }
}
