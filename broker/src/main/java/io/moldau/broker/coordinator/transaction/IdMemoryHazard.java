package io.moldau.broker.coordinator.transaction;

import io.moldau.broker.coordinator.runtime.RefusalHazard;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryShare;

/// Reports that transactional ids are refused for lack of memory, which InitProducerId has no field to explain. One
/// check at a time.
public final class IdMemoryHazard {
    private final RefusalHazard hazard;

    public IdMemoryHazard(MemoryShare share, Hazards hazards) {
        this.hazard = new RefusalHazard(
                share,
                hazards,
                Hazard.TRANSACTIONAL_IDS_REFUSED,
                "transactional ids",
                "New ids get COORDINATOR_NOT_AVAILABLE, so their producers time out at the start; existing ids are"
                        + " kept. Restart the brokers with a larger MOLDAU_HEAP, or with a lower"
                        + " transactional.id.expiration.ms if no producer is idle for that long.");
    }

    public void check() {
        hazard.check();
    }
}
