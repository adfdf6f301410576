package io.moldau.broker.coordinator.transaction;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryShare;

/// Reports that transactional ids are refused for lack of memory, which InitProducerId has no field to explain. One
/// check at a time.
public final class IdMemoryHazard {
    private final MemoryShare share;
    private final Hazards hazards;
    private long seenRefusals;

    public IdMemoryHazard(MemoryShare share, Hazards hazards) {
        this.share = share;
        this.hazards = hazards;
    }

    /// Raises the hazard after a refusal. It stays while the share is full, also if the refused producers have given
    /// up.
    public void check() {
        long refusals = share.refusals();
        boolean refused = refusals != seenRefusals;
        seenRefusals = refusals;
        if (!refused && share.fits(share.limit() / 100)) {
            hazards.clear(Hazard.TRANSACTIONAL_IDS_REFUSED, "");
        } else if (refused && hazards.count(Hazard.TRANSACTIONAL_IDS_REFUSED) == 0) {
            hazards.raise(
                    Hazard.TRANSACTIONAL_IDS_REFUSED,
                    "",
                    "The memory for transactional ids is full (" + share.used() + " of " + share.limit()
                            + " bytes, with the reserve for a failover). New ids get COORDINATOR_NOT_AVAILABLE, so"
                            + " their producers time out at the start; existing ids are kept. Restart the brokers with"
                            + " a larger MOLDAU_HEAP, or with a lower transactional.id.expiration.ms if no producer is"
                            + " idle for that long.");
        }
    }
}
