package io.moldau.broker.lifecycle;

import static io.moldau.broker.lifecycle.ReturningBroker.FLUSHED;
import static io.moldau.broker.lifecycle.ReturningBroker.REPLICATED;
import static io.moldau.broker.lifecycle.ReturningBroker.TOPICS;
import static io.moldau.broker.lifecycle.ReturningBroker.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.log.storage.StorageException;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.StagesFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which replicas of a returning broker may lead: none that lacks an acknowledged record, and all that provably do not.
@StagesFaults
class EligibilityTest {

    private static final int DIRECTORIES = 3;
    /// The one that fails; it is neither the first nor the last to be written.
    private static final int FAILING = 1;

    /// What the broker is doing when it dies.
    enum Activity {
        ROUND,
        REPEATED_ROUND,
        RECORDING_A_FAILURE,
        STOP,
        START_AFTER_STOP,
        START_AFTER_KILL
    }

    enum Death {
        KILL,
        POWER_LOSS
    }

    /// What happens to a directory before the next start.
    enum Change {
        NONE,
        ANOTHER_ADDED,
        REMOVED,
        EMPTIED,
        REATTACHED,
        OLD_SNAPSHOT,
        RECENT_COPY,
        RECENT_SNAPSHOT
    }

    static Stream<Arguments> deaths() {
        return Stream.of(Activity.values())
                .flatMap(activity -> Stream.of(Death.values()).map(death -> Arguments.of(activity, death)));
    }

    @ParameterizedTest
    @MethodSource("deaths")
    @RunsIn(Part.CI)
    void aDeathAtEveryStepAndEveryChangeOfADirectory(Activity activity, Death death) throws IOException {
        for (Change change : Change.values()) {
            int step = 1;
            while (play(activity, step, death, change)) {
                step++;
            }
            assertThat(step).as("the steps of %s", activity).isGreaterThan(DIRECTORIES);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSwitchToFlushedThatTheBrokerMissedDoesNotKeepItEligible(boolean listIsLost) throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LATEST);
        broker.serve(1);
        die(broker, Death.POWER_LOSS);

        if (listIsLost) {
            broker.disk.delete(path(0).resolve("moldau-flushed-topics"));
        }
        broker.setDurability(ReturningBroker.REPLICATED, FLUSHED);
        broker.start();

        assertThat(broker.isEligible(ReturningBroker.REPLICATED, 0)).isFalse();
        assertThat(broker.isEligible(FLUSHED, 0)).isEqualTo(!listIsLost);
    }

    /// @return whether the activity had that many steps
    private static boolean play(Activity activity, int step, Death death, Change change) throws IOException {
        var broker = new ReturningBroker(DIRECTORIES, MoldauVersion.LATEST);
        broker.serve(1);
        SimulatedStorage old = broker.disk.copy();
        // The next round is one that fsyncs.
        while (broker.logs.runMarks().writeCount() < 31) {
            broker.round();
        }
        SimulatedStorage recent = broker.disk.copy();
        broker.produce();
        boolean interrupted = interrupt(broker, activity, step);
        die(broker, death);
        int changed = step % DIRECTORIES;
        change(broker, path(changed), change, change == Change.OLD_SNAPSHOT ? old : recent);

        broker.start();

        for (String topic : TOPICS) {
            for (int index = 0; index < DIRECTORIES; index++) {
                String what = "%s-%d after step %d, with disk %d %s".formatted(topic, index, step, changed, change);
                boolean failed = activity == Activity.RECORDING_A_FAILURE && index == FAILING;
                boolean untouched =
                        !failed && (index != changed || change == Change.NONE || change == Change.ANOTHER_ADDED);
                // A directory that is older than another's clean stop counts as a copy.
                boolean provable =
                        death == Death.KILL || (activity == Activity.STOP ? !interrupted : topic.equals(FLUSHED));
                // Only another replica can show that fsynced records of the last seconds are missing.
                if (index == changed && change == Change.RECENT_SNAPSHOT && topic.equals(FLUSHED)) {
                    continue;
                }
                if (broker.isEligible(topic, index)) {
                    assertThat(broker.isComplete(topic, index))
                            .as("completeness of %s", what)
                            .isTrue();
                } else {
                    assertThat(untouched && provable)
                            .as("needless exclusion of %s", what)
                            .isFalse();
                }
            }
        }
        return interrupted;
    }

    private static boolean interrupt(ReturningBroker broker, Activity activity, int step) throws IOException {
        switch (activity) {
            case ROUND, STOP -> {}
            case REPEATED_ROUND -> {
                broker.disk.failForces(DIRECTORIES);
                broker.round();
                broker.disk.failForces(0);
            }
            case RECORDING_A_FAILURE -> fail(broker);
            case START_AFTER_STOP -> broker.stop();
            case START_AFTER_KILL -> broker.disk.killProcess();
        }
        broker.time.advanceMillis(1);
        broker.disk.crashAt(step);
        try {
            switch (activity) {
                case ROUND, REPEATED_ROUND, RECORDING_A_FAILURE -> broker.round();
                case STOP -> broker.stop();
                case START_AFTER_STOP, START_AFTER_KILL -> {
                    broker.start();
                    broker.mark();
                }
            }
        } catch (IOException | StorageException e) {
            if (!broker.disk.hasCrashed()) {
                throw e;
            }
        }
        return broker.disk.hasCrashed();
    }

    private static void fail(ReturningBroker broker) {
        broker.disk.failForces(1);
        assertThatThrownBy(() -> broker.append(new TopicPartition(FLUSHED, FAILING)))
                .isInstanceOf(StorageException.class);
        broker.disk.failForces(0);
    }

    private static void die(ReturningBroker broker, Death death) {
        switch (death) {
            case KILL -> broker.disk.killProcess();
            case POWER_LOSS -> broker.disk.cutPower(Unforced.LOST);
        }
        broker.time.advanceMillis(1);
    }

    private static void change(ReturningBroker broker, Path directory, Change change, SimulatedStorage snapshot)
            throws IOException {
        SimulatedStorage disk = broker.disk;
        switch (change) {
            case NONE -> {}
            case ANOTHER_ADDED -> broker.addDirectory(DIRECTORIES);
            case REMOVED -> broker.directories.remove(directory);
            case EMPTIED -> disk.deleteTree(directory);
            case REATTACHED -> disk.reattach(directory, Unforced.LOST);
            case OLD_SNAPSHOT -> disk.rollBack(directory, snapshot);
            case RECENT_SNAPSHOT -> {
                disk.rollBack(directory, snapshot);
                disk.reattach(directory, Unforced.LOST);
            }
            case RECENT_COPY -> {
                disk.rollBack(directory, snapshot);
                for (var file : disk.files(directory).entrySet()) {
                    disk.replace(directory.resolve(file.getKey()), file.getValue(), true);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"KILL, RECENT_COPY", "POWER_LOSS, RECENT_COPY", "POWER_LOSS, EMPTIED"})
    void aSoleDirectoryShowsItsChangeToAControllerThatHasHeardNothing(Death death, Change change) throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LEVEL_4);
        broker.produce();
        SimulatedStorage snapshot = broker.disk.copy();
        broker.produce();
        die(broker, death);
        change(broker, path(0), change, snapshot);

        broker.start();

        assertThat(TOPICS).noneMatch(topic -> broker.isEligible(topic, 0));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "OLD_SNAPSHOT"})
    void theStoredWriteCountOutlivesTheControllerAndAStartThatEndsEarly(Change change) throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LATEST);
        SimulatedStorage snapshot = broker.disk.copy();
        broker.serve(20);
        assertThat(broker.storeWriteCounts()).isTrue();
        assertThat(broker.storeWriteCounts()).isFalse();
        broker.changeController();
        die(broker, Death.POWER_LOSS);
        change(broker, path(0), change, snapshot);

        for (int start = 0; start < 2; start++) {
            broker.start();
            assertThat(broker.isEligible(FLUSHED, 0)).isEqualTo(change == Change.NONE);
            broker.changeController();
            die(broker, Death.KILL);
        }
    }

    @Test
    void anotherMountAfterAKillLeavesOnlyFlushedTopicsEligible() throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LEVEL_4);
        broker.serve(1);
        change(broker, path(0), Change.RECENT_SNAPSHOT, broker.disk.copy());

        broker.start();

        assertThat(TOPICS).filteredOn(topic -> broker.isEligible(topic, 0)).containsExactly(FLUSHED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCleanStopsMarkerCoversOnlyACopyFromAfterTheStop(boolean copiedAfter) throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LATEST);
        broker.serve(1);
        SimulatedStorage before = broker.disk.copy();
        broker.produce();
        broker.stop();
        die(broker, Death.POWER_LOSS);
        Path marker = path(0).resolve(CleanShutdownMarker.FILE_NAME);
        byte[] content = broker.disk.readAll(marker);
        if (copiedAfter) {
            change(broker, path(0), Change.RECENT_COPY, broker.disk.copy());
        } else {
            // As if the files were overwritten in place, which leaves the marker as the only evidence.
            broker.disk.rollBack(path(0), before);
        }
        broker.disk.replace(marker, content, true);

        broker.start();

        assertThat(TOPICS).allMatch(topic -> broker.isEligible(topic, 0) == copiedAfter);
    }

    /// The manual's step after a restore.
    @ParameterizedTest
    @CsvSource({"true, KILL", "false, KILL", "false, POWER_LOSS"})
    void deletingTheWitnessEndsEligibility(boolean stopped, Death death) throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LATEST);
        broker.serve(1);
        if (stopped) {
            broker.stop();
        }
        die(broker, death);
        broker.disk.delete(path(0).resolve("moldau-run-witness"));

        broker.start();

        assertThat(TOPICS).noneMatch(topic -> broker.isEligible(topic, 0));
    }

    @Test
    void aDirectoryWithACorruptMarkMayBeACopyOfAnyAge() throws IOException {
        var broker = new ReturningBroker(2, MoldauVersion.LATEST);
        broker.serve(1);
        die(broker, Death.POWER_LOSS);
        broker.disk.flipBit(path(1).resolve("moldau-run"), 0);

        broker.start();

        assertThat(broker.isEligible(FLUSHED, 0)).isTrue();
        assertThat(broker.isEligible(FLUSHED, 1)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCleanStopBeforeTheFirstMarkOutlivesAPowerLossUnlessTheMarkIsCorrupt(boolean corrupt) throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LATEST);
        broker.serve(2);
        die(broker, Death.KILL);
        broker.start();
        broker.stop();
        die(broker, Death.POWER_LOSS);
        if (corrupt) {
            broker.disk.flipBit(path(0).resolve("moldau-run"), 0);
        }

        broker.start();

        assertThat(TOPICS).allMatch(topic -> broker.isEligible(topic, 0) != corrupt);
    }

    @Test
    void noWriteCountIsStoredBelowLevel7() throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LEVEL_6);
        broker.serve(1);

        assertThat(broker.storeWriteCounts()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCleanStopCountsUntilTheBrokerIsUnfencedAgain(boolean unfenced) throws IOException {
        var broker = new ReturningBroker(1, MoldauVersion.LATEST);
        broker.serve(1);
        broker.stop();
        die(broker, Death.POWER_LOSS);
        broker.start();
        if (unfenced) {
            broker.unfence();
        }
        die(broker, Death.POWER_LOSS);

        broker.start();

        assertThat(broker.isEligible(REPLICATED, 0)).isEqualTo(!unfenced);
    }

    @Test
    void theOtherDirectoriesExposeOneThatFailedAndKeptItsWitness() throws IOException {
        var broker = new ReturningBroker(DIRECTORIES, MoldauVersion.LATEST);
        broker.serve(1);
        SimulatedStorage before = broker.disk.copy();
        fail(broker);
        broker.logs.runMarks().recordFailures();
        die(broker, Death.KILL);
        broker.disk.rollBack(path(FAILING), before);

        broker.start();

        assertThat(IntStream.range(0, DIRECTORIES).filter(index -> !broker.isEligible(REPLICATED, index)))
                .containsExactly(FAILING);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "REMOVED"})
    void aReplicaThatIsAssignedToTheTargetOfAMoveDependsOnItsSource(Change change) throws IOException {
        var broker = new ReturningBroker(2, MoldauVersion.LEVEL_4);
        broker.serve(1);
        broker.assign(REPLICATED, 0, 1);
        die(broker, Death.KILL);
        change(broker, path(0), change, broker.disk);

        broker.start();

        assertThat(broker.isEligible(REPLICATED, 0)).isEqualTo(change == Change.NONE);
        assertThat(broker.isEligible(REPLICATED, 1)).isTrue();
    }
}
