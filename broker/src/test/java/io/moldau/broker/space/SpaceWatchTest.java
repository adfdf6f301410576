package io.moldau.broker.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.MarkSettings;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpaceWatchTest {

    /// The monotonic clock may overflow too.
    @ParameterizedTest
    @ValueSource(longs = {0, Long.MAX_VALUE - 5_000_000_000L})
    void aDirectoryDoesNotStayFullAfterTheClockIsSetBack(long nanos) throws IOException {
        var time = new MockTime(1_780_000_000_000L, nanos);
        var storage = new SimulatedStorage(time, new Random(1));
        var space = new DirectorySpace(storage, Path.of("/data"));
        storage.createDirectories(space.path());
        List<Set<Path>> reported = new ArrayList<>();
        try (var watch = new SpaceWatch(
                List.of(space),
                List::of,
                () -> new MarkSettings(2_000, 1_000, 1_000),
                () -> true,
                reported::add,
                time,
                Executors.newSingleThreadScheduledExecutor(),
                new FaultHandler.Recording())) {
            space.ranOut(new IOException("No space left on device"));
            watch.look();

            time.setWallClock(time.milliseconds() - Duration.ofHours(1).toMillis());
            time.advance(Duration.ofSeconds(10));
            watch.look();
        }

        assertThat(space.level()).isEqualTo(SpaceLevel.AMPLE);
        assertThat(reported).containsExactly(Set.of(space.path()), Set.of());
    }
}
