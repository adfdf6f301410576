package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import org.junit.jupiter.api.Test;

class GroupAdmissionTest {
    private final MemoryBudget budget = new MemoryBudget(1 << 20, 1 << 20);
    private final CoordinatorMemory groups = new CoordinatorMemory(budget, MemoryUse.GROUPS);
    private final GroupHarness harness =
            new GroupHarness().within(groups, new CoordinatorMemory(budget, MemoryUse.OFFSETS));

    private long used(MemoryUse use) {
        return budget.share(use).used();
    }

    private Errors commit(String group, int partition) {
        return GroupHarness.errorOf(harness.commit(harness.inGroup(group).commitRequest("", -1, "t", partition, 1))
                .get());
    }

    @Test
    void newGroupsAreRefusedBeforeNewOffsetsAndKnownOffsetsNever() {
        int groupCount = 0;
        while (commit("g" + groupCount, 0) == Errors.NONE) {
            assertThat(++groupCount).isLessThan(1000);
        }
        assertThat(harness.shard().groupCount())
                .as("a refusal leaves nothing behind")
                .isEqualTo(groupCount);
        assertThat(harness.inGroup("new").join("").get().errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        var refused = harness.heartbeat(harness.joining("m", "t"));
        assertThat(refused.errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(refused.errorMessage()).contains("memory for groups", "MOLDAU_HEAP");

        int partition = 1;
        while (commit("g0", partition) == Errors.NONE) {
            assertThat(++partition).isLessThan(10_000);
        }
        assertThat(partition).isGreaterThan(100);
        assertThat(commit("g0", partition)).isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
        assertThat(commit("g1", 0)).isEqualTo(Errors.NONE);

        assertThat(harness.inGroup("g0").deleteGroup()).isEqualTo(Errors.NONE);
        assertThat(commit("g0", 0)).isEqualTo(Errors.NONE);
    }

    @Test
    void whatLeavesOrIsNotWrittenIsReleased() {
        harness.topic("t", 10);
        var members = harness.stableGroup(3);
        long withMembers = used(MemoryUse.GROUPS);
        members.forEach(harness::leave);
        assertThat(used(MemoryUse.GROUPS)).isLessThan(withMembers - 3 * GroupWeights.MEMBER_BYTES);
        harness.deleteGroup();
        assertThat(used(MemoryUse.GROUPS)).isZero();

        harness.refuseNextWrite(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(commit("g", 0)).isNotEqualTo(Errors.NONE);
        assertThat(used(MemoryUse.OFFSETS)).isZero();

        commit("g", 0);
        harness.inGroup("c").heartbeat(harness.joining("m", "t"));
        assertThat(used(MemoryUse.OFFSETS)).isPositive();
        harness.shard().onUnloaded(Errors.NOT_COORDINATOR);
        assertThat(used(MemoryUse.GROUPS) + used(MemoryUse.OFFSETS)).isZero();
    }

    @Test
    void aBrokerLeavesMemoryForTheShardsItMayTakeOver() {
        harness.stableGroup(1);
        long own = used(MemoryUse.GROUPS);
        groups.placed(51, 17, 3);
        assertThat(used(MemoryUse.GROUPS)).isEqualTo(3 * own);
        groups.placed(51, 1, 3);
        assertThat(used(MemoryUse.GROUPS)).isEqualTo(3 * own);
        groups.placed(51, 51, 3);
        assertThat(used(MemoryUse.GROUPS)).isEqualTo(own);
    }

    @Test
    void memoryThatIsOnlyKeptForAFailoverStopsNoHeartbeat() {
        harness.topic("t", 1);
        int epoch = harness.heartbeat(harness.joining("m", "t")).memberEpoch();
        groups.placed(1000, 1, 1000);
        assertThat(used(MemoryUse.GROUPS)).isGreaterThan(budget.heapBytes());
        assertThat(harness.errorOf(harness.beat("m", epoch))).isEqualTo(Errors.NONE);
        assertThat(harness.errorOf(harness.joining("other", "t"))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    }
}
