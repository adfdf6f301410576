package io.moldau.broker.coordinator.runtime;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryShare;

/// Reports that a coordinator refuses state for lack of memory, which most responses have no field to explain. One
/// check at a time.
public final class RefusalHazard {
    private final MemoryShare share;
    private final Hazards hazards;
    private final Hazard kind;
    private final String state;
    private final String advice;
    private long seenRefusals;
    private boolean raised;

    /// @param state what the share holds
    /// @param advice the consequence and the remedy
    public RefusalHazard(MemoryShare share, Hazards hazards, Hazard kind, String state, String advice) {
        this.share = share;
        this.hazards = hazards;
        this.kind = kind;
        this.state = state;
        this.advice = advice;
    }

    /// Raises the hazard after a refusal. It stays while the share is full, also if the refused clients have given up.
    public void check() {
        long refusals = share.refusals();
        boolean refused = refusals != seenRefusals;
        seenRefusals = refusals;
        if (!refused && share.fits(share.limit() / 100)) {
            raised = false;
            hazards.clear(kind, state);
        } else if (refused && !raised) {
            raised = true;
            hazards.raise(
                    kind,
                    state,
                    "The memory for " + state + " is full (" + share.used() + " of " + share.limit()
                            + " bytes, with the reserve for a failover). " + advice);
        }
    }
}
