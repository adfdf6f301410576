package io.moldau.metadata.balance;

/// The balancer's state for metrics.
///
/// @param blockedReplicas those that cannot leave a draining broker
public record BalanceGauges(
        BalanceMode mode,
        boolean paused,
        int runningMoves,
        int plannedMoves,
        long plannedBytes,
        int blockedReplicas,
        int slowBrokers,
        long copyBytesPerSecond,
        RunningMoves.Totals totals) {}
