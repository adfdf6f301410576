package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.LogFixture;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A file whose `stat` fails is not a missing file. A link to itself stands in for a corrupt inode.
class FailedLookUpTest {

    @TempDir
    private Path data;

    @ParameterizedTest
    @ValueSource(strings = {OffsetCheckpoint.LOG_START, "topic-0/partition.metadata", "topic-1"})
    void aDirectoryIsNotAdoptedWithoutALogOrItsStartOrTopicId(String name) throws IOException {
        var fixture = new LogFixture(new NioLogStorage(), data, new MockTime());
        fixture.append(fixture.batch(2));
        fixture.log().setHighWatermark(2);
        fixture.log().advanceLogStartOffset(1);
        fixture.dirs().close();
        Files.delete(data.resolve(LogDirJournal.CHECKPOINT));
        Path file = data.resolve(name);
        Files.deleteIfExists(file);
        Files.createSymbolicLink(file, file);

        assertThatThrownBy(fixture::reopen).hasStackTraceContaining("'" + file + "': stat failed");
    }
}
