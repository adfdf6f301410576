package io.moldau.metadata.balance;

import java.util.HashMap;
import java.util.Map;

/// How fast one broker may copy for the balancer, as a share of the configured maximum. The share halves when
/// the produce latency of a broker that takes part in a move rises above what it was without moves, and grows
/// otherwise.
///
/// Owned by the controller's thread. Times are monotonic.
public final class CopyRate {

    /// Copying also starts here, since clients would suffer until the first measurement of a rate that is too high.
    private static final double LEAST_SHARE = 1.0 / 16;

    /// Latency has risen when it is above this factor times the baseline, plus the margin.
    private static final double RISE_FACTOR = 1.5;

    private static final long RISE_MARGIN_MICROS = 1_000;

    private final Map<Integer, Double> baselines = new HashMap<>();
    private double share = LEAST_SHARE;
    private boolean risen;
    private boolean measured;
    private long adjustedMs;

    /// @param micros the broker's produce latency, 0 if it has no producers
    /// @param moving whether it is the source or the target of a move
    public void reported(int brokerId, long micros, boolean moving) {
        if (micros == 0) {
            return;
        }
        // A controller that takes over during a move has no baseline, and goes by the lowest latency it sees.
        double baseline = baselines.getOrDefault(brokerId, (double) micros);
        if (moving) {
            measured = true;
            risen |= micros > RISE_FACTOR * baseline + RISE_MARGIN_MICROS;
        }
        boolean counts = !moving || micros < baseline;
        baselines.put(brokerId, counts ? baseline + (micros - baseline) / 4 : baseline);
    }

    public void adjust(boolean moving, BalanceSettings settings, long nowMs) {
        if (moving && nowMs - adjustedMs < 2L * settings.busyIntervalMs()) {
            return;
        }
        // Brokers with producers may not have reported yet.
        double factor = risen ? 0.5 : measured ? 1.25 : baselines.isEmpty() ? 2 : 1.1;
        share = moving ? Math.clamp(share * factor, LEAST_SHARE, 1) : LEAST_SHARE;
        risen = false;
        measured = false;
        adjustedMs = nowMs;
    }

    public long bytesPerSecond(BalanceSettings settings) {
        return Math.max(1, (long) (share * settings.maxBytesPerSecond()));
    }
}
