package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.broker.component.backup.PartitionFaults.Stage;
import io.moldau.common.Uuid;
import io.moldau.metadata.message.CutResponse.Offsets;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedStalePartition;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import org.junit.jupiter.api.Test;

class PartitionFaultsTest {
    private static final long PATIENCE = 18_000;

    private PartitionFaults faults = new PartitionFaults(true, PATIENCE);

    @Test
    void aPartitionBecomesStaleOnlyAfterThePatience() {
        assertThat(fails(1, 0, 500, 1_000, PATIENCE - 1)).isFalse();
        assertThatThrownBy(faults::requireNoneAwaited).hasMessage("Cause.");

        assertThat(fails(1, PATIENCE)).isTrue();
        faults.requireNoneAwaited();
    }

    @Test
    void twoFailuresAreNotEnoughHoweverFarApart() {
        assertThat(fails(1, 0, 10 * PATIENCE)).isFalse();
    }

    @Test
    void briefElectionsDoNotAddUp() {
        for (int epoch = 1; epoch <= 5; epoch++) {
            assertThat(fails(epoch, epoch * PATIENCE, epoch * PATIENCE + 500, epoch * PATIENCE + 1_000))
                    .isFalse();
        }
    }

    @Test
    void endlessElectionsDo() {
        for (int epoch = 1; epoch < 10; epoch++) {
            fails(epoch, epoch * PATIENCE);
        }
        assertThat(fails(10, 10 * PATIENCE)).isTrue();
    }

    @Test
    void onlyProgressInTheSameStageStartsTheWaitAgain() {
        fails(1, 0, 1, 2);
        faults.passed(Stage.COPY, target("t", 1));
        assertThat(fails(1, PATIENCE, PATIENCE + 1)).isFalse();

        faults.passed(Stage.OFFSETS, target("t", 1));
        assertThat(fails(1, 2 * PATIENCE)).isTrue();
    }

    @Test
    void theNextBackupDoesNotWaitAgainUnlessTheLeaderHasChanged() {
        faults.continueFrom(SavedCut.newBuilder()
                .addStale(SavedStalePartition.newBuilder().setTopicId(id("t")).setLeaderEpoch(1))
                .build());

        assertThat(fails(2, 0)).isFalse();
        assertThat(fails(1, 0)).isTrue();
    }

    @Test
    void belowLevel13TheBackupFailsAndNamesTheRemedy() {
        faults = new PartitionFaults(false, PATIENCE);

        assertThat(fails(1, 0, 1, 2, 10 * PATIENCE)).isFalse();
        assertThat(faults.isCountingDown()).isFalse();
        assertThatThrownBy(faults::requireNoneAwaited)
                .hasMessageContainingAll("Cause.", "topic t moldau.backup.exclude=true");

        faults.failed(Stage.OFFSETS, target("__consumer_offsets", 1), "No exclusion helps.", 0);
        assertThatThrownBy(faults::requireNoneAwaited).hasMessage("No exclusion helps.");
    }

    /// Fails one attempt at each time, and returns whether the partition is stale then.
    private boolean fails(int epoch, long... timesMs) {
        for (long nowMs : timesMs) {
            faults.beginAttempt();
            faults.failed(Stage.COPY, target("t", epoch), "Cause.", nowMs);
        }
        return faults.stale(target("t", epoch)) != null;
    }

    static Target target(String topic, int epoch) {
        return new Target(
                topic,
                1,
                Offsets.newBuilder().setTopicId(id(topic)).setLeaderEpoch(epoch).build());
    }

    static Id id(String topic) {
        return MetadataRecords.id(new Uuid(1, topic.hashCode()));
    }
}
