package io.moldau.metadata.balance;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The balancer's state at one moment, from which another thread builds a status.
///
/// @param pause why no move for balance starts; null if one may
/// @param planning whether a plan is due that has not been made
/// @param plan what is left of the current plan
/// @param reasons of the balancer's running moves
public record BalanceSnapshot(
        PlanInput input,
        @Nullable String pause,
        boolean planning,
        BalancePlan plan,
        Map<PartitionKey, String> reasons,
        long copyBytesPerSecond,
        RunningMoves.Totals totals) {}
