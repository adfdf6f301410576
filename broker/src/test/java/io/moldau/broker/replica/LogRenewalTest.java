package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.LogRenewal.Step;
import io.moldau.common.Uuid;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogRenewalTest {

    private static final Uuid DIRECTORY = new Uuid(5, 5);

    /// Of broker 1, one of three replicas.
    private static Step step(int leader, List<Integer> isr, List<Integer> elr, Uuid directory, Integer... active) {
        return Step.of(partition(leader, isr, elr, directory), 1, Set.of(active)::contains);
    }

    private static boolean isSourceIncomplete(int leader, List<Integer> isr, List<Integer> elr, Integer... active) {
        return LogRenewal.isSourceIncomplete(
                partition(leader, isr, elr, PartitionRegistration.LOST), 1, Set.of(active)::contains);
    }

    private static PartitionRegistration partition(int leader, List<Integer> isr, List<Integer> elr, Uuid directory) {
        return new PartitionRegistration(
                List.of(1, 2, 3),
                List.of(directory, DIRECTORY, DIRECTORY),
                isr,
                List.of(),
                List.of(),
                elr,
                List.of(),
                leader,
                LeaderRecoveryState.RECOVERED,
                4,
                9);
    }

    @Test
    void aPartialCopyMayLeadOnlyAfterItsSourceHasReturnedIncomplete() {
        assertThat(isSourceIncomplete(-1, List.of(), List.of(), 1, 2)).isTrue();
        assertThat(isSourceIncomplete(-1, List.of(), List.of(), 1)).isFalse();
        assertThat(isSourceIncomplete(-1, List.of(), List.of(2), 1, 3)).isFalse();
        assertThat(isSourceIncomplete(-1, List.of(2), List.of(), 1, 3)).isFalse();
        assertThat(isSourceIncomplete(2, List.of(2), List.of(), 1, 2)).isFalse();
    }

    @Test
    void theLastCopyInSyncIsNeverSetAside() {
        assertThat(step(1, List.of(1), List.of(), DIRECTORY, 1, 2, 3)).isEqualTo(Step.KEEP);
        assertThat(step(-1, List.of(), List.of(1), DIRECTORY, 1, 2, 3)).isEqualTo(Step.KEEP);
        assertThat(step(-1, List.of(), List.of(), PartitionRegistration.LOST, 1, 2, 3))
                .isEqualTo(Step.KEEP);
        // The other one is away, and may not come back.
        assertThat(step(1, List.of(1, 2), List.of(), DIRECTORY, 1, 3)).isEqualTo(Step.KEEP);
    }

    @Test
    void aCorruptLogResignsIfAnotherCanBeShownToReplaceIt() {
        var withEligible = partition(1, List.of(1), List.of(2), DIRECTORY);
        assertThat(LogRenewal.mayResign(withEligible, 1, Set.of(1, 2)::contains, _ -> false, false))
                .isTrue();
        assertThat(LogRenewal.mayResign(withEligible, 1, Set.of(1, 3)::contains, _ -> false, true))
                .isFalse();

        var alone = partition(1, List.of(1), List.of(), DIRECTORY);
        assertThat(LogRenewal.mayResign(alone, 1, Set.of(1, 2)::contains, id -> id == 3, true))
                .isTrue();
        assertThat(LogRenewal.mayResign(alone, 1, id -> id == 1, id -> id != 1, true))
                .isFalse();
        assertThat(LogRenewal.mayResign(alone, 1, _ -> true, _ -> false, true)).isTrue();
        assertThat(LogRenewal.mayResign(alone, 1, _ -> true, _ -> false, false)).isFalse();
        assertThat(LogRenewal.mayResign(alone, 1, Set.of(1, 2)::contains, _ -> false, true))
                .isFalse();
    }

    @Test
    void theControllerHearsOfTheLossBeforeAnythingIsDone() {
        assertThat(step(1, List.of(1, 2), List.of(), DIRECTORY, 1, 2, 3)).isEqualTo(Step.GIVE_UP_ROLE);
        assertThat(step(2, List.of(1, 2), List.of(), DIRECTORY, 1, 2, 3)).isEqualTo(Step.GIVE_UP_ROLE);
        assertThat(step(2, List.of(2), List.of(1), DIRECTORY, 1, 2, 3)).isEqualTo(Step.GIVE_UP_ROLE);
        assertThat(step(2, List.of(2), List.of(), DIRECTORY, 1, 2, 3)).isEqualTo(Step.GIVE_UP_ROLE);
        assertThat(step(2, List.of(1, 2), List.of(), PartitionRegistration.LOST, 1, 2, 3))
                .isEqualTo(Step.GIVE_UP_ROLE);
    }

    @Test
    void itBeginsAgainWhereSomebodyLeads() {
        assertThat(step(2, List.of(2, 3), List.of(), PartitionRegistration.LOST, 1, 2, 3))
                .isEqualTo(Step.BEGIN_AGAIN);
        assertThat(step(2, List.of(2, 3), List.of(), PartitionRegistration.LOST, 1, 3))
                .isEqualTo(Step.WAIT);
        assertThat(step(-1, List.of(2, 3), List.of(), PartitionRegistration.LOST, 1, 2, 3))
                .isEqualTo(Step.WAIT);
    }
}
