package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.data.BreakableStorage;
import io.moldau.log.space.DirectorySpace;
import io.moldau.metadata.message.SavedRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreSpaceTest {
    private final BreakableStorage storage = new BreakableStorage();
    private final RestoreSpace space = new RestoreSpace();

    @TempDir
    private Path folder;

    @Test
    void theWholePiecesThatAllReplicasLackMustFit() throws IOException {
        var directory = new DirectorySpace(storage, folder);
        storage.leave(1L << 40);
        long margin = (1L << 40) - directory.bytesForReplication();
        space.add(directory, RestoreSpace.bytesFrom(List.of(piece(0, 5_000), piece(10, 300)), 5));
        space.add(directory, RestoreSpace.bytesFrom(List.of(piece(0, 700)), 0));

        storage.leave(margin + 999);
        assertThat(space.shortage().orElseThrow()).contains("at least 1000 more bytes, and 999 are available");
        storage.leave(margin + 1000);
        assertThat(space.shortage()).isEmpty();
    }

    @Test
    void loadedReplicasFitOnAFullDisk() {
        storage.leave(0);
        space.add(new DirectorySpace(storage, folder), RestoreSpace.bytesFrom(List.of(), 10));

        assertThat(space.shortage()).isEmpty();
    }

    @Test
    void theRemedyNamesTheTieredTopicThatNeedsMost() {
        var directory = new DirectorySpace(storage, folder);
        storage.leave(0);
        space.addTiered(directory, "a-small", 500);
        space.addTiered(directory, "z-large", 300);
        space.addTiered(directory, "z-large", 300);

        assertThat(space.shortage().orElseThrow()).contains("configs set topic z-large ");
    }

    private static SavedRange piece(long baseOffset, long bytes) {
        return SavedRange.newBuilder().setBaseOffset(baseOffset).setBytes(bytes).build();
    }
}
