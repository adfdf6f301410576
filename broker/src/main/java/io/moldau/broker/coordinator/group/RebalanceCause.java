package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.GroupChange.Departure;
import org.jspecify.annotations.Nullable;

/// Why a group rebalances.
///
/// @param clientReason what the member's request gave as its reason (KIP-800)
record RebalanceCause(
        String reason, @Nullable String memberId, @Nullable String clientReason) {

    static RebalanceCause of(String reason) {
        return new RebalanceCause(reason, null, null);
    }

    static RebalanceCause joined(String memberId, @Nullable String clientReason) {
        return new RebalanceCause("member joined", memberId, clientReason);
    }

    static RebalanceCause left(@Nullable String memberId, Departure why, @Nullable String clientReason) {
        return new RebalanceCause(
                why.isExpulsion()
                        ? "member expelled: " + why.text()
                        : why == Departure.LEFT ? "member left" : why.text(),
                memberId,
                clientReason);
    }

    GroupChange started(int epoch) {
        return new GroupChange.RebalanceStarted(
                epoch, reason, memberId, clientReason == null || clientReason.isEmpty() ? null : clientReason);
    }
}
