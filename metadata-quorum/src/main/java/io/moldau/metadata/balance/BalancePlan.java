package io.moldau.metadata.balance;

import java.util.List;

/// @param moves at most one for each partition, the most urgent first
/// @param blockers one for each replica that cannot leave a draining broker
public record BalancePlan(List<Move> moves, List<Blocker> blockers) {

    public static final BalancePlan EMPTY = new BalancePlan(List.of(), List.of());
}
