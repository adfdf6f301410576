package io.moldau.broker.quota;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// What one connection has already drawn from a fetch quota for a response that was throttled. Clients that share a
/// quota may never leave enough for a large batch at once, so it is counted in parts. Thread-safe.
public final class FetchCredit {
    private final AtomicLong bytes = new AtomicLong();
    private volatile @Nullable Allowance drawnFrom;

    /// As [Allowance#tryUse], but a throttled response may count in part, and the next ones then count that much less.
    public int tryUse(Allowance quota, long amount, long nowNanos) {
        long credit = bytes.getAndSet(0);
        // Smaller responses fit by themselves, and would use up what a large one has saved.
        if (amount > credit && amount > quota.perSample()) {
            credit += quota.takeReturnedCredit(amount - credit);
        }
        if (amount <= credit) {
            bytes.addAndGet(credit - amount);
            return 0;
        }
        int waitMs = quota.tryUse(amount - credit, nowNanos);
        if (waitMs == 0) {
            return 0;
        }
        drawnFrom = quota;
        bytes.addAndGet(credit + quota.useSpare(amount - credit, nowNanos));
        // Others would take what becomes free during a longer pause.
        return (int) Math.min(waitMs, quota.throttleMs(nowNanos) + quota.sampleMs() / 2);
    }

    /// The connection has ended. Its client may continue on a new one, and must not pay twice.
    public void release() {
        if (drawnFrom instanceof Allowance quota) {
            quota.returnCredit(bytes.getAndSet(0));
        }
    }
}
