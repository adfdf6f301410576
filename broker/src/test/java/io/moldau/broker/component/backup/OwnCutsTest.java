package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.CutName;
import io.moldau.metadata.image.ActivationIds;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataHistory.Activation;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.record.BackupRecord;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePVector;

/// The cluster's first activation ended at 2,000 ms, and the second one is current. A third one is a copy's.
class OwnCutsTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Activation> activations = List.of(
            new Activation(ActivationIds.after(1_000, random), 0),
            new Activation(ActivationIds.after(2_000, random), 10),
            new Activation(ActivationIds.after(2_000, random), 10));

    @ParameterizedTest(name = "{5}")
    @CsvSource(textBlock = """
            0, 2000, true,  true,  false, an unreported cut from before a failover
            0, 2001, true,  false, true,  the original has continued after the snapshot
            1, 3000, true,  true,  false, an unreported cut of the current activation
            1, 3000, false, false, false, no run was interrupted
            2, 3000, true,  false, true,  a copy's cut
            """)
    void onlyACutOfThisHistoryIsContinued(
            int activation, long timeMs, boolean interrupted, boolean isOwn, boolean isReported, String why) {
        var state = BackupRecord.newBuilder()
                .setProblem(interrupted ? "failed" : "")
                .build();
        String run = new OwnCuts(history(activations.subList(activation, activation + 1)), state).newRun(random);
        var name = new CutName("source", timeMs, run);
        var own = new OwnCuts(history(activations.subList(0, 2)), state);

        assertThat(own.contains(name)).as(why).isEqualTo(isOwn);
        assertThat(own.hazard(name).isPresent()).as(why).isEqualTo(isReported);
        assertThat(own.contains(name.asIncomplete())).as(why).isEqualTo(isOwn);
        assertThat(own.hazard(name.asIncomplete()).isPresent()).as(why).isEqualTo(isReported);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", "2, false"})
    void aCheckpointCountsByTheActivationOfItsLastWrite(int activation, boolean isOwn) {
        var state = BackupRecord.getDefaultInstance();
        String run = new OwnCuts(history(activations.subList(0, 1)), state).newRun(random);
        SavedCut checkpoint = SavedCut.newBuilder()
                .setTimeMs(3_000)
                .addRecords(
                        MetadataHistory.activation(activations.get(activation).id(), -1))
                .build();
        var own = new OwnCuts(history(activations.subList(0, 2)), state);

        assertThat(own.contains(new CutName("source", 1_500, run), checkpoint)).isEqualTo(isOwn);
    }

    private static MetadataHistory history(List<Activation> activations) {
        return new MetadataHistory(TreePVector.from(activations), TreePVector.empty());
    }
}
