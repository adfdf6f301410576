package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.log.LogMetrics;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

@StagesFaults
class FlushedTopicFilesTest {

    private static final Path FIRST = Path.of("/first");
    private static final Path SECOND = Path.of("/second");
    private static final Path FILE = FIRST.resolve(FlushedTopicFiles.FILE_NAME);
    private static final Uuid EARLIER = new Uuid(1, -1);
    private static final Uuid LATER = new Uuid(-2, 2);

    private final MockTime time = new MockTime();
    private final Random random = new Random(1);
    private final SimulatedStorage disk = new SimulatedStorage(time, random);

    @Test
    void aDirectoryThatFailedDoesNotHideLaterChanges() throws IOException {
        LogDirs logs = run(5, EARLIER, FIRST, SECOND);
        var _ = logs.directoryAt(FIRST).fail("A write failed", new IOException("Input/output error"));
        logs.runMarks().recordFailures();

        logs.runMarks().flushedTopics().update(List.of(LATER), _ -> false);

        assertThat(previous(FIRST, SECOND)).contains(Set.of(LATER));
    }

    @Test
    void anAbsentAndANewDirectoryDoNotHideLaterChanges() throws IOException {
        run(5, EARLIER, FIRST, SECOND);
        run(6, LATER, SECOND);

        assertThat(previous(FIRST, SECOND, Path.of("/new"))).contains(Set.of(EARLIER, LATER));
    }

    @Test
    void nothingIsKnownAfterARunOfAnEarlierRelease() throws IOException {
        run(5, EARLIER, FIRST);
        byte[] untouched = disk.readAll(FILE);
        run(6, LATER, FIRST);
        disk.overwrite(FILE, untouched);

        assertThat(previous(FIRST)).isEmpty();
    }

    @Test
    void aCorruptOrUnreadableFileListsNoTopic() throws IOException {
        run(5, EARLIER, FIRST);
        disk.failReadsAt(FILE, 0, 2);
        assertThat(previous(FIRST)).contains(Set.of());

        disk.flipBit(FILE, 3);
        assertThat(previous(FIRST)).contains(Set.of());
    }

    private LogDirs run(long epoch, Uuid added, Path... directories) throws IOException {
        LogDirs logs = restart(directories);
        logs.runMarks().registered(epoch);
        logs.runMarks().flushedTopics().update(List.of(added), _ -> true);
        return logs;
    }

    private Optional<Set<Uuid>> previous(Path... directories) throws IOException {
        return restart(directories).runMarks().flushedTopics().previous();
    }

    private LogDirs restart(Path... directories) throws IOException {
        disk.killProcess();
        return LogDirs.open(List.of(directories), disk, time, LogDirsConfig.defaults(random), LogMetrics.NONE);
    }
}
