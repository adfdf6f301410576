package io.moldau.metadata.balance;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.LoadReportRequest;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Everything that a plan depends on. Immutable, so that another thread can plan.
///
/// @param reports the recent ones, by broker
/// @param nowMs the wall clock
/// @param movesLeaders `auto.leader.rebalance.enable`
/// @param alsoDraining brokers to treat as draining, whatever their mode
/// @param avoided brokers on which a move got stuck lately; they get replicas only if a drain has no other target
/// @param gone brokers that have been down for longer than a restart takes
public record PlanInput(
        MetadataImage image,
        Map<Integer, LoadReportRequest> reports,
        BalanceSettings settings,
        long nowMs,
        boolean movesLeaders,
        Set<Integer> alsoDraining,
        Set<Integer> avoided,
        Set<Integer> gone) {

    /// No broker has been down for long.
    public PlanInput(
            MetadataImage image,
            Map<Integer, LoadReportRequest> reports,
            BalanceSettings settings,
            long nowMs,
            boolean movesLeaders,
            Set<Integer> alsoDraining,
            Set<Integer> avoided) {
        this(image, reports, settings, nowMs, movesLeaders, alsoDraining, avoided, Set.of());
    }

    /// For a preview, in which a broker that is down stays down.
    public PlanInput withDraining(int brokerId) {
        var staysDown = new HashSet<>(gone);
        staysDown.add(brokerId);
        return new PlanInput(image, reports, settings, nowMs, movesLeaders, Set.of(brokerId), avoided, staysDown);
    }

    boolean isDraining(int brokerId) {
        return alsoDraining.contains(brokerId)
                || !image.cluster().mode(brokerId).takesReplicas();
    }
}
