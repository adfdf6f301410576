package io.moldau.metadata.quota;

/// An allowance that fills up at a steady rate to a limit, and may be overdrawn once (KIP-599): whoever has
/// anything left may take any amount, and then waits until the debt is paid. Full at first. Not thread-safe.
public final class TokenBucket {

    private static final double NANOS_PER_SECOND = 1e9;

    private double tokens = Double.POSITIVE_INFINITY;
    private long lastNanos;

    /// What is there now, negative while there is a debt.
    ///
    /// @param rate tokens a second
    /// @param burst the most it holds
    public double tokens(double rate, double burst, long nowNanos) {
        if (tokens == Double.POSITIVE_INFINITY) {
            tokens = burst;
        } else if (nowNanos - lastNanos > 0) {
            tokens = tokens + rate * (nowNanos - lastNanos) / NANOS_PER_SECOND;
        }
        tokens = Math.min(burst, tokens);
        lastNanos = nowNanos;
        return tokens;
    }

    public void take(double amount, double rate, double burst, long nowNanos) {
        tokens = tokens(rate, burst, nowNanos) - amount;
    }

    /// Milliseconds until the debt is paid, 0 if there is none.
    public long waitMs(double rate, double burst, long nowNanos) {
        double left = tokens(rate, burst, nowNanos);
        return left < 0 ? Math.round(-left / rate * 1000) : 0;
    }
}
