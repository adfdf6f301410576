package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The objects of the tier at level 3, byte for byte. Stores hold them, so these bytes must stay readable.
class StoredObjectsTest {
    private static final String MANIFEST =
            "4d544d460001000000020161000000000000000a000000c80000000000000bb80000000000000fa00262620000000000"
                    + "000019000001f4ffffffffffffffff000000000000177000000001076f6c642e6c6f679e444b39";
    private static final String MARKER = "4d54534d00012afbba45";
    private static final String PIECE_INDEX =
            "4d5049580001000000000000000a000000000000001900000002000000c8000000000000000b000000000000000f0000"
                    + "000000000bb80000004d0000012c000000000000001000000000000000180000000000001388ffffffb2000000010000"
                    + "000000000009000000000000000c000000000000001400000003010203c58a1e6a";

    private final SimulatedStore store = new SimulatedStore("file:/tier", new Random(1), () -> 0, _ -> {});

    @Test
    void manifest() throws StoreException {
        var manifest = new TierManifest(
                List.of(
                        new TierManifest.Piece("a", 10, 200, 3000, 4000),
                        new TierManifest.Piece("bb", 25, 500, -1, 6000)),
                List.of("old.log"));
        put("00000000000000010000000000000002/00000000000000030000000000000004/5/stored", MANIFEST);
        String prefix = TierNames.partition(new Uuid(1, 2), new Uuid(3, 4), 5);

        assertThat(TierManifest.of(store, prefix, new TierPointer(1, 0, 25, 0, 700, "stored")))
                .isEqualTo(manifest);
        manifest.put(store, "written");
        assertThat(hex("written")).isEqualTo(MANIFEST);
    }

    @Test
    void marker() throws StoreException {
        put("00000000000000010000000000000002/marker", MARKER);

        assertThatCode(() -> new TierMarker(new Uuid(1, 2)).check(store)).doesNotThrowAnyException();
        assertThatThrownBy(() -> new TierMarker(new Uuid(1, 3)).check(store)).isInstanceOf(StoreException.class);
    }

    @Test
    void pieceIndex() throws StoreException {
        var index = new PieceIndex(
                10,
                25,
                List.of(
                        new PieceIndex.Chunk(0, 200, 11, 15, 3000, 77),
                        new PieceIndex.Chunk(200, 300, 16, 24, 5000, -78)),
                List.of(new PieceIndex.Aborted(9, 12, 20)),
                ByteBuffer.wrap(new byte[] {1, 2, 3}));
        put("stored.index", PIECE_INDEX);

        assertThat(Pieces.index(store, "stored")).isEqualTo(index);
        Pieces.put(store, "written", ObjectContent.of(new byte[500]), index);
        assertThat(store.keys()).containsExactlyInAnyOrder("stored.index", "written.index", "written.log");
        assertThat(hex("written.index")).isEqualTo(PIECE_INDEX);
    }

    private void put(String key, String hex) throws StoreException {
        store.put(key, HexFormat.of().parseHex(hex));
    }

    private String hex(String key) throws StoreException {
        return HexFormat.of().formatHex(store.get(key, 1024));
    }
}
