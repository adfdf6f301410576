package io.moldau.common.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final long PERCENT = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(116 * PERCENT, 100 * PERCENT);

    @Test
    void stateDrawsOnThePoolAndKeepsItsOwnPart() {
        MemoryShare groups = budget.share(MemoryUse.GROUPS);
        MemoryShare offsets = budget.share(MemoryUse.OFFSETS);
        assertThat(groups.limit()).isEqualTo(23 * PERCENT);

        offsets.reserve(13 * PERCENT);
        assertThat(groups.limit()).isEqualTo(13 * PERCENT);
        assertThat(offsets.limit()).isEqualTo(23 * PERCENT);

        offsets.reserve(50 * PERCENT);
        assertThat(groups.limit()).isEqualTo(3 * PERCENT);
        assertThat(budget.largestLimit(MemoryUse.GROUPS)).isEqualTo(23 * PERCENT);
        assertThat(budget.share(MemoryUse.PRODUCER_STATES).limit()).isEqualTo(22 * PERCENT);
    }

    @Test
    void whatExistsIsRefusedLaterThanWhatIsNew() {
        budget.share(MemoryUse.GROUPS).reserve(23 * PERCENT);
        assertThat(budget.admits(MemoryUse.GROUPS, Claim.NEW, 1)).isFalse();
        assertThat(budget.admits(MemoryUse.GROUPS, Claim.GROWTH, 29 * PERCENT)).isTrue();
        assertThat(budget.admits(MemoryUse.GROUPS, Claim.GROWTH, 30 * PERCENT)).isFalse();
        assertThat(budget.admits(MemoryUse.GROUPS, Claim.UPKEEP, 30 * PERCENT)).isTrue();

        budget.share(MemoryUse.GROUPS).reserve(40 * PERCENT);
        assertThat(budget.admits(MemoryUse.GROUPS, Claim.UPKEEP, 1)).isFalse();
        assertThat(budget.admits(MemoryUse.TRANSACTIONS, Claim.NEW, PERCENT))
                .as("within its own part")
                .isTrue();
    }
}
