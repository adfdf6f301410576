package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.log.LogFixture;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Kills between two steps that belong together, and what the next starts make of them.
@StagesFaults
class InterruptedRestartTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path SEGMENT = DIRECTORY.resolve("topic-0").resolve("00000000000000000000.log");

    private final MockTime time = new MockTime();

    @Test
    void aKillAtAnyStepOfARestartKeepsWhatIsKnownOfTheLogs() throws Exception {
        boolean killed = true;
        for (int step = 1; killed; step++) {
            var storage = new SimulatedStorage(time, new Random(1));
            var fixture = new LogFixture(storage, DIRECTORY, time);
            fixture.append(fixture.batch(3));
            fixture.log().flush();
            fixture.dirs().checkpoint();
            storage.crashAt(step);
            var failure = catchThrowable(() -> {
                fixture.dirs().close();
                fixture.reopen();
            });
            killed = storage.hasCrashed();
            assertThat(killed || failure == null).as("%s", failure).isTrue();
            storage.killProcess();
            storage.overwrite(SEGMENT, new byte[0]);

            assertThatThrownBy(
                            () -> new LogFixture(storage, DIRECTORY, time).log().open(), "step %d", step)
                    .hasMessageContaining("corrupt");
        }
    }

    @Seeds(count = 20)
    void aSegmentThatAKilledTruncationDroppedDoesNotReturnAfterAPowerCut(long seed) {
        boolean killed = true;
        for (int step = 1; killed; step++) {
            var storage = new SimulatedStorage(time, new Random(seed * 7919));
            var fixture = new LogFixture(storage, DIRECTORY, time);
            fixture.append(fixture.batch(5));
            fixture.log().roll();
            fixture.append(fixture.batch(3));
            fixture.log().flush();
            fixture.dirs().checkpoint();
            storage.crashAt(step);
            var failure = catchThrowable(() -> fixture.log().truncateTo(5));
            killed = storage.hasCrashed();
            assertThat(killed || failure == null).as("%s", failure).isTrue();
            storage.killProcess();
            fixture.reopen().truncateTo(5);
            fixture.append(fixture.batch(10));

            storage.cutPower(SimulatedStorage.Unforced.RANDOM);

            assertThat(LogFixture.records(fixture.reopen()).size())
                    .as("step %d", step)
                    .isIn(5, 15);
        }
    }
}
