package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {

    @Test
    void anEmptyDirectoryIsListedAgainOnlyOnRequest(@TempDir Path directory) throws IOException {
        try (RaftStorage raft = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            raft.initialize();
            var storage = new SnapshotStorage();
            storage.init(raft);
            Files.write(storage.getSnapshotFile(2, 7).toPath(), new byte[] {1});

            assertThat(storage.getLatestSnapshot()).isNull();

            storage.loadLatestSnapshot();
            assertThat(storage.getLatestSnapshot())
                    .extracting(it -> it.getIndex())
                    .isEqualTo(7L);
        }
    }
}
