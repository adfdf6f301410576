package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.storage.LogStorage.Access;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `FailedFsyncIT` shows on real processes that the repair prevents a loss.
class FailedFsyncsTest {

    private static final Path FOLDER = Path.of("/data/t-0");
    private static final Path FILE = FOLDER.resolve("00000000000000000000.log");
    private static final Path MARKER = FOLDER.resolve("00000000000000000000.log.fsync-failed.tmp");

    private final SimulatedStorage storage = new SimulatedStorage(new MockTime(), new Random(1));
    private final byte[] content = new byte[600_001];

    @BeforeEach
    void failAnFsync() throws IOException {
        new Random(2).nextBytes(content);
        storage.createDirectories(FOLDER);
        try (var file = storage.open(FILE, Access.CREATE)) {
            file.write(ByteBuffer.wrap(content), 0);
        }
        FailedFsyncs.mark(FILE, storage::open);
    }

    @Test
    void theFileKeepsItsContentAndLosesItsMarker() throws IOException {
        FailedFsyncs.repair(storage, MARKER);

        assertThat(storage.readAll(FILE)).isEqualTo(content);
        assertThat(storage.exists(MARKER)).isFalse();
    }

    @Test
    void theMarkerStaysIfTheFsyncFailsAgain() {
        storage.failForces(1);

        assertThatThrownBy(() -> FailedFsyncs.repair(storage, MARKER)).hasMessageContaining("Input/output error");
        assertThat(storage.exists(MARKER)).isTrue();
    }

    @Test
    void aBadSectorIsSkipped() throws IOException {
        // The chunk and then the page.
        storage.failReadsAt(FILE, 300_000, 2);

        FailedFsyncs.repair(storage, MARKER);

        assertThat(storage.readAll(FILE)).isEqualTo(content);
        assertThat(storage.exists(MARKER)).isFalse();
    }

    @Test
    void aDeletedFileIsNotCreatedAgain() throws IOException {
        storage.delete(FILE);

        FailedFsyncs.repair(storage, MARKER);

        assertThat(storage.list(FOLDER)).isEmpty();
    }
}
