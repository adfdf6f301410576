package io.moldau.broker.coordinator.runtime;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryShare;

/// Reports that a coordinator refuses state for lack of memory, which most responses have no field to explain. One
/// check at a time.
public final class RefusalHazard {
    /// A client may retry a large request less often than this is checked.
    private static final int QUIET_CHECKS = 30;

    private final MemoryShare share;
    private final Hazards hazards;
    private final Hazard kind;
    private final String state;
    private final String advice;
    private long seenRefusals;
    private boolean raised;
    private long usedAtRefusal;
    private int quietChecks;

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
        quietChecks = refused ? 0 : Math.min(quietChecks + 1, QUIET_CHECKS);
        usedAtRefusal = refused ? share.used() : usedAtRefusal;
        boolean ended = share.used() < usedAtRefusal || quietChecks == QUIET_CHECKS;
        if (ended && share.fits(share.limit() / 100)) {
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
