package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.component.tier.LostTier.Offsets;
import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionHistory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each piece has ten offsets.
class LostTierTest {
    private static final Uuid STORE = new Uuid(7, 7);
    private static final Uuid TOPIC = new Uuid(8, 8);
    private static final String PREFIX = TierNames.partition(STORE, TOPIC, 0);

    private final Random random = new Random(1);
    private final SimulatedStore objects = new SimulatedStore("file:/tier", random, () -> 0, _ -> {});

    /// The store gets no request for a limit of 0.
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "never older metadata, , 5, false, 0",
        "never older metadata and tiered, 900, 5, false, 0",
        "restored from a backup, , 9000, false, 0",
        "created after the recovery, , 5, true, 0",
        "a pointer from before the recovery, 900, 9000, true, 0",
        "no pointer after a recovery, , 9000, true, 9000",
        "no pointer in accepted metadata, , 65536, false, 65536",
        "a first pointer in epoch 8192, 137438953999, 20000, true, 8192"
    })
    void onlyOlderMetadataWithoutAPointerNeedsASearch(
            String partition, @Nullable Long generation, int leaderEpoch, boolean recovered, int limit) {
        TierPointer tier = generation == null ? null : new TierPointer(generation, 0, 10, 0, 0, "m");

        assertThat(LostTier.epochLimit(tier, leaderEpoch, recovered)).isEqualTo(limit);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "before the recovery, 2, 3, 0, true",
        "the current tier, 1, 9000, 0, false",
        "the current tier before a second recovery, 2, 9000, 0, false",
        "another cluster, 3, 3, 0, false",
        "a lost partition of that number, 2, 3, 8500, false"
    })
    void onlyThePartitionsOwnPastIsLost(String writer, long incarnation, int epoch, int firstEpoch, boolean lost) {
        var names =
                LostTier.names(new Uuid(0, 1), List.of(new Uuid(0, 2)), PartitionHistory.addedAt(firstEpoch, 1), 9000);

        assertThat(names.test(TierNames.fresh(new Uuid(0, incarnation), epoch, 1, random)))
                .isEqualTo(lost);
    }

    @Test
    void theNewestManifestIsFoundAmongOtherStoreIdsAndFolders() throws Exception {
        var own = new Uuid(1, 1);
        new TierMarker(own).write(objects);
        for (String key : List.of("0", "00/a", "00/b", "backup/a")) {
            objects.put(key, new byte[0]);
        }
        List<Piece> pieces = List.of(piece(0), piece(10), piece(20));
        manifest(9, pieces.subList(0, 2));
        String newest = manifest(10, pieces.subList(1, 3));

        assertThat(find(own)).isEqualTo(new LostTier(PREFIX, newest, new Offsets(10, 30)));
    }

    @Test
    void aTierWhoseRecordsWereDeletedIsNotLost() throws Exception {
        Piece piece = piece(0);
        manifest(1, List.of(piece));
        objects.delete(Pieces.keys(PREFIX + piece.name()));

        assertThat(find(Uuid.ZERO)).isNull();
    }

    @Test
    void aCorruptManifestIsReported() throws Exception {
        objects.put(PREFIX + manifest(1, List.of(piece(0))), new byte[3]);

        assertThat(Objects.requireNonNull(find(Uuid.ZERO)).describe(new TopicPartition("orders", 0), 10, "file:/tier"))
                .contains("has records of orders-0", "below offset 10.");
    }

    @Test
    void anUnmountedStoreProvesNothing() throws Exception {
        assertThatThrownBy(() -> find(STORE)).isInstanceOf(StoreException.class);
        assertThat(LostTierSearch.begin(objects, Uuid.ZERO).isConclusive()).isFalse();
    }

    private @Nullable LostTier find(Uuid storeId) throws StoreException {
        return LostTierSearch.begin(objects, storeId).find(TOPIC, 0, _ -> true);
    }

    private String manifest(long generation, List<Piece> pieces) throws StoreException {
        String name = TierNames.fresh(Uuid.ZERO, 0, generation, random) + TierNames.MANIFEST;
        new TierManifest(pieces, List.of()).put(objects, PREFIX + name);
        return name;
    }

    private Piece piece(long offset) throws StoreException {
        String name = TierNames.fresh(Uuid.ZERO, 0, 1, random);
        var index = new PieceIndex(offset, offset + 10, List.of(), List.of(), ByteBuffer.allocate(0));
        Pieces.put(objects, PREFIX + name, ObjectContent.of(new byte[0]), index);
        return new Piece(name, offset + 10, 0, 0, 0);
    }
}
