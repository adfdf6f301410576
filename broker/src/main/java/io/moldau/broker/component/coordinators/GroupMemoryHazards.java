package io.moldau.broker.component.coordinators;

import io.moldau.broker.coordinator.runtime.RefusalHazard;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import java.util.List;

/// Reports that groups or offsets are refused for lack of memory. The errors that clients get name other causes. One
/// check at a time.
final class GroupMemoryHazards {
    private static final String REMEDY =
            " If memory gets shorter, heartbeats and acknowledgements of existing groups fail too. Delete unused groups"
                    + " with 'moldau groups delete', or restart the brokers with a larger MOLDAU_HEAP.";

    private final List<RefusalHazard> all;

    GroupMemoryHazards(MemoryBudget budget, Hazards hazards) {
        this.all = List.of(
                new RefusalHazard(
                        budget.share(MemoryUse.GROUPS),
                        hazards,
                        Hazard.GROUP_STATE_REFUSED,
                        "groups",
                        "New groups and members get GROUP_MAX_SIZE_REACHED or INVALID_COMMIT_OFFSET_SIZE, and share"
                                + " groups get no new partitions." + REMEDY),
                new RefusalHazard(
                        budget.share(MemoryUse.OFFSETS),
                        hazards,
                        Hazard.GROUP_STATE_REFUSED,
                        "committed offsets",
                        "Commits of new offsets get INVALID_COMMIT_OFFSET_SIZE; existing ones are kept." + REMEDY));
    }

    void check() {
        all.forEach(RefusalHazard::check);
    }
}
