package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedPage;
import io.moldau.metadata.message.SavedRange;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A page of a backup at level 3, byte for byte. The stored backup of `OldBackupIT` has too few pieces for one.
class StoredPageTest {
    private static final String PAGE = "4d425047000112090a016110031809206431dc43c4";

    @Test
    void isReadAndWritten() throws StoreException {
        var objects = new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {});
        var store = new BackupStore(objects);
        var piece = SavedRange.newBuilder()
                .setName("a")
                .setBaseOffset(3)
                .setEndOffset(9)
                .setBytes(100)
                .build();
        var older = SavedRange.newBuilder().setName("stored.page").setEndOffset(9);
        var chain = SavedChain.newBuilder()
                .setNewest(SavedPage.newBuilder().setOlder(older))
                .build();
        objects.put("stored.page", HexFormat.of().parseHex(PAGE));

        assertThat(store.pieces("", chain, 0, _ -> true)).containsExactly(piece);
        store.writePage("written.page", SavedPage.newBuilder().addPieces(piece).build());
        assertThat(HexFormat.of().formatHex(objects.get("written.page", 1024))).isEqualTo(PAGE);
    }
}
