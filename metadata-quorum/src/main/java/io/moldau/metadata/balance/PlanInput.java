package io.moldau.metadata.balance;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.LoadReportRequest;
import java.util.Map;
import java.util.Set;

/// Everything that a plan depends on. Immutable, so that another thread can plan.
///
/// @param reports the recent ones, by broker
/// @param nowMs the wall clock
/// @param movesLeaders `auto.leader.rebalance.enable`
/// @param alsoDraining brokers to treat as draining, whatever their mode
/// @param avoided brokers on which a move got stuck lately; they get replicas only if a drain has no other target
public record PlanInput(
        MetadataImage image,
        Map<Integer, LoadReportRequest> reports,
        BalanceSettings settings,
        long nowMs,
        boolean movesLeaders,
        Set<Integer> alsoDraining,
        Set<Integer> avoided) {

    public PlanInput withDraining(int brokerId) {
        return new PlanInput(image, reports, settings, nowMs, movesLeaders, Set.of(brokerId), avoided);
    }

    boolean isDraining(int brokerId) {
        return alsoDraining.contains(brokerId)
                || !image.cluster().mode(brokerId).takesReplicas();
    }
}
