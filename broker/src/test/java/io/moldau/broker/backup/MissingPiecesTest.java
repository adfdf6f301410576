package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MissingPiecesTest {
    private static final String SOURCE = "source";

    private final SimulatedStore objects = new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {});
    private final MissingPieces check = new MissingPieces(new BackupStore(objects), SOURCE);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 12, 100})
    void everyObjectIsCheckedWhereverARangeEnds(int maxObjects) throws StoreException {
        SavedCut cut =
                SavedCut.newBuilder().addChains(chain(1)).addChains(chain(2)).build();
        assertThat(check.of(cut, maxObjects)).isEmpty();

        for (String key : List.copyOf(objects.keys())) {
            objects.delete(List.of(key));
            assertThat(check.of(cut, maxObjects))
                    .singleElement()
                    .satisfies(piece -> assertThat(Pieces.keys(piece.name())).contains(key));
            objects.put(key, new byte[1]);
        }
    }

    @Test
    void excludingIsOfferedOnlyWhereARestoreAcceptsIt() {
        var piece = new MissingPieces.Piece(Id.getDefaultInstance(), "piece");

        assertThat(MissingPieces.describe(piece, List.of("orders"))).contains("--exclude", "orders");
        assertThat(MissingPieces.describe(piece, List.of("orders", "__transaction_state")))
                .contains("--at", "orders")
                .doesNotContain("--exclude");
    }

    private SavedChain chain(int topic) throws StoreException {
        var chain = SavedChain.newBuilder().setTopicId(MetadataRecords.id(new Uuid(1, topic)));
        for (int offset = 0; offset < 3; offset++) {
            String name = offset + "-00000000000000aa";
            for (String key : Pieces.keys(BackupStore.prefix(SOURCE, chain.build()) + name)) {
                objects.put(key, new byte[1]);
            }
            chain.getNewestBuilder()
                    .addPieces(SavedRange.newBuilder()
                            .setName(name)
                            .setBaseOffset(offset)
                            .setEndOffset(offset + 1)
                            .setBytes(1));
        }
        return chain.build();
    }
}
