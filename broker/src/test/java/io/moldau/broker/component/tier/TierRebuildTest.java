package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.broker.component.tier.TierRebuild.Found;
import io.moldau.common.Uuid;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionHistory;
import io.moldau.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each piece has ten offsets. The pointer knows two pieces, and two more were uploaded after it.
@SuppressWarnings("NullAway.Init")
class TierRebuildTest {
    private static final String PREFIX = "store/topic/0/";
    private static final TierPointer KNOWN = new TierPointer(2, 0, 20, 1, 0, "old.manifest");

    private final Random random = new Random(1);
    private final SimulatedStore objects = new SimulatedStore("file:/tier", random, () -> 0, _ -> {});
    private List<Piece> all;

    @BeforeEach
    void upload() throws StoreException {
        all = List.of(piece(0, 0), piece(10, 1), piece(20, 1), piece(30, 2));
    }

    @Test
    void aLostManifestIsRebuiltUpToTheLocalLog() throws Exception {
        manifest(4, all);

        assertThat(find(KNOWN, List.of(), 40)).isEqualTo(new Found(all, 0, 2));
        assertThat(find(KNOWN, List.of(), 25)).isEqualTo(new Found(all.subList(0, 3), 0, 1));
        assertThat(find(KNOWN, List.of(), 0)).isEqualTo(new Found(all.subList(0, 2), 0, 1));
        assertThat(find(KNOWN, List.of(), 41)).isNull();
    }

    @Test
    void recordsThatThePointerHasDeletedStayDeleted() throws Exception {
        manifest(4, all);

        assertThat(find(KNOWN.startingAt(25), List.of(), 40)).isEqualTo(new Found(all, 25, 2));
    }

    @Test
    void earlierManifestsDoNotCount() throws Exception {
        manifest(2, all);

        assertThat(find(KNOWN, List.of(), 40)).isNull();
    }

    @Test
    void whatALaterDeletionDroppedIsKeptWhileItIsInTheStore() throws Exception {
        manifest(5, all.subList(2, 4));
        assertThat(find(KNOWN, all.subList(0, 2), 40)).isEqualTo(new Found(all, 0, 2));

        manifest(4, all);
        assertThat(find(KNOWN, List.of(), 40)).isEqualTo(new Found(all, 0, 2));

        objects.delete(Pieces.keys(PREFIX + all.getFirst().name()));
        assertThat(find(KNOWN, List.of(), 40)).isEqualTo(new Found(all.subList(1, 4), 10, 2));
    }

    @Test
    void theStartDoesNotPassReadableRecords() throws Exception {
        manifest(5, all.subList(3, 4));
        assertThat(find(KNOWN, all.subList(0, 2), 40)).as("in the tier").isNull();

        manifest(4, all.subList(1, 4));
        assertThat(find(KNOWN, List.of(), 5)).as("in the local log").isNull();
    }

    @Test
    void aMissingManifestGivesUpNoRecordsThatTheStoreHas() throws Exception {
        manifest(5, all.subList(2, 4));

        assertThatThrownBy(() -> find(KNOWN, List.of(), 40)).hasMessageContaining("below 20 with DeleteRecords");
        assertThat(find(KNOWN.startingAt(20), List.of(), 40)).isEqualTo(new Found(all.subList(2, 4), 20, 2));
    }

    @Test
    void piecesThatAwaitTheirDeletionAreFoundInOverlappingManifests() throws Exception {
        manifest(3, all.subList(0, 2));
        manifest(4, all.subList(1, 3));
        manifest(5, all.subList(2, 4));

        assertThat(find(KNOWN, List.of(), 40)).isEqualTo(new Found(all, 0, 2));
    }

    @Test
    void aMissingPieceGivesUpNoEarlierOnes() throws Exception {
        manifest(4, all);
        objects.delete(List.of(Pieces.recordsKey(PREFIX + all.get(2).name())));

        assertThatThrownBy(() -> find(KNOWN, List.of(), 40)).hasMessageContaining("below 30 with DeleteRecords");
        assertThat(find(KNOWN.startingAt(30), List.of(), 40)).isEqualTo(new Found(all.subList(3, 4), 30, 2));
    }

    @Test
    void aManifestWhosePiecesAreDeletedIsIgnored() throws Exception {
        manifest(4, all.subList(3, 4));
        objects.delete(Pieces.keys(PREFIX + all.getLast().name()));

        assertThat(find(TierPointer.NONE, List.of(), 40)).isNull();
    }

    @Test
    void manifestsOfTwoHistoriesAreNamed() throws Exception {
        String own = manifest(4, all);
        String copy = manifest(4, List.of(all.get(0), all.get(1), all.get(2), piece(30, 3)));

        assertThatThrownBy(() -> find(KNOWN, List.of(), 40)).hasMessageContainingAll(own, copy);
        assertThat(find(KNOWN, List.of(), 30)).isEqualTo(new Found(all.subList(0, 3), 0, 1));
    }

    @Test
    void aSecondUploadOfTheSameRecordsIsNoContradiction() throws Exception {
        manifest(4, all);
        manifest(5, List.of(all.get(0), all.get(1), all.get(2), piece(30, 2)));

        assertThat(find(KNOWN, List.of(), 40)).isEqualTo(new Found(all, 0, 2));
    }

    @Test
    void aManifestThatDoesNotDescendFromThePointerIsRefused() throws Exception {
        manifest(4, List.of(all.get(0), piece(10, 7), piece(20, 7)));

        assertThatThrownBy(() -> find(KNOWN, List.of(), 30)).hasMessageContaining("another history");
    }

    @Test
    void anEmptyReplicaStartsAfterTheLastPiece() throws Exception {
        manifest(3, all.subList(0, 3));
        String last = manifest(4, all);
        var rebuild = new TierRebuild(objects, PREFIX, KNOWN, List.of());

        assertThat(rebuild.furthest(_ -> true)).isEqualTo(new TierPointer(2, 0, 40, 2, 0, last));
        assertThat(rebuild.furthest(_ -> false)).isNull();

        new TierManifest(all.subList(0, 2), List.of()).put(objects, PREFIX + KNOWN.manifest());
        assertThat(rebuild.furthest(_ -> true)).isEqualTo(new TierPointer(2, 0, 40, 2, 0, last));
    }

    @Test
    void anEmptyReplicaStartsAfterTheLastPieceAlthoughAnEarlierOneIsMissing() throws Exception {
        String last = manifest(4, all);
        objects.delete(Pieces.keys(PREFIX + all.get(2).name()));

        assertThat(new TierRebuild(objects, PREFIX, KNOWN, List.of()).furthest(_ -> true))
                .isEqualTo(new TierPointer(2, 30, 40, 2, 0, last));
    }

    @Test
    void onlyTheSecondManifestAfterThePointerShowsAnotherCommit() throws Exception {
        var rebuild = new TierRebuild(objects, PREFIX, KNOWN, List.of());
        manifest(3, all.subList(0, 3));
        rebuild.requireNoOtherCommit(_ -> false);

        String second = manifest(4, all);
        rebuild.requireNoOtherCommit(_ -> true);
        assertThatThrownBy(() -> rebuild.requireNoOtherCommit(_ -> false))
                .hasMessageContainingAll(second, "up to offset 39", "from 20 again");
    }

    @Test
    void anEmptyReplicaDoesNotChooseTheLongerOfTwoHistories() throws Exception {
        String shorter = manifest(3, List.of(all.get(0), all.get(1), piece(20, 3)));
        String longer = manifest(4, all);

        assertThatThrownBy(() -> new TierRebuild(objects, PREFIX, KNOWN, List.of()).furthest(_ -> true))
                .hasMessageContainingAll(shorter, longer);
    }

    @Test
    void aManifestIsDerivedFromThePiecesBetweenThePointersOffsets() throws Exception {
        piece(10, 1);

        assertThat(derive(new TierPointer(3, 0, 30, 1, bytesOf(3), "m"))).containsExactly(10L, 20L, 30L);
        assertThat(derive(new TierPointer(3, 15, 30, 1, bytesOf(3), "m"))).containsExactly(20L, 30L);
    }

    @Test
    void noManifestIsDerivedFromPiecesThatDoNotMatchThePointer() throws Exception {
        assertThat(derive(new TierPointer(3, 0, 30, 2, bytesOf(3), "m")))
                .as("epoch")
                .isNull();
        assertThat(derive(new TierPointer(3, 0, 30, 1, bytesOf(2), "m")))
                .as("size")
                .isNull();

        objects.put(Pieces.recordsKey(PREFIX + all.getFirst().name()), new byte[1]);
        assertThat(derive(new TierPointer(3, 0, 30, 1, bytesOf(3), "m")))
                .as("truncated")
                .isNull();
        assertThat(derive(new TierPointer(3, 10, 30, 1, bytesOf(3), "m"))).containsExactly(20L, 30L);
    }

    @Test
    void noManifestIsDerivedFromTwoHistories() throws Exception {
        Piece other = piece(10, 7);

        assertThatThrownBy(() -> derive(new TierPointer(3, 0, 30, 1, bytesOf(3), "m")))
                .hasMessageContainingAll(all.get(1).name(), other.name());
    }

    @Test
    void thePiecesOfALostPartitionAreIgnored() throws Exception {
        Piece added = piece(0, 9000);

        TierManifest derived = new DerivedManifest(objects)
                .of(PREFIX, new TierPointer(3, 0, 10, 9000, bytesOf(1), "m"), PartitionHistory.addedAt(9000, 1));

        assertThat(Objects.requireNonNull(derived).pieces())
                .extracting(Piece::name)
                .containsExactly(added.name());
    }

    private long bytesOf(int pieces) {
        return new TierManifest(all.subList(0, pieces), List.of()).bytes();
    }

    /// The end offsets of the pieces.
    private @Nullable List<Long> derive(TierPointer tier) throws StoreException {
        TierManifest derived = new DerivedManifest(objects).of(PREFIX, tier, PartitionHistory.NONE);
        return derived == null
                ? null
                : derived.pieces().stream().map(Piece::endOffset).toList();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "before a restore, 1, 3, 65536, true",
        "before a recovery, 2, 3, 2000, true",
        "a failed commit or a snapshot, 1, 3, 4, false",
        "a drill of a restore, 1, 65536, 4, false",
        "a drill of a recovery, 3, 3, 4, false"
    })
    void anEmptyTierTakesOnlyItsOwnPast(String writer, long incarnation, int epoch, int leaderEpoch, boolean taken) {
        String name = TierNames.fresh(new Uuid(0, incarnation), epoch, 1, random) + TierNames.MANIFEST;

        assertThat(TierNames.predatesRestore(name, new Uuid(0, 1), List.of(new Uuid(0, 2)), leaderEpoch))
                .isEqualTo(taken);
    }

    private @Nullable Found find(TierPointer known, List<Piece> readable, long localStart) throws StoreException {
        return new TierRebuild(objects, PREFIX, known, readable).find(localStart, _ -> true);
    }

    private String manifest(long generation, List<Piece> pieces) throws StoreException {
        String name = TierNames.fresh(Uuid.ZERO, 0, generation, random) + TierNames.MANIFEST;
        new TierManifest(pieces, List.of()).put(objects, PREFIX + name);
        return name;
    }

    private Piece piece(long offset, int leaderEpoch) throws StoreException {
        var batch = new BatchBuilder().baseOffset(offset).partitionLeaderEpoch(leaderEpoch);
        for (int i = 0; i < 10; i++) {
            batch.append(0, null, null);
        }
        ByteBuffer built = batch.build();
        byte[] bytes = new byte[built.remaining()];
        built.get(bytes);
        ObjectContent records = ObjectContent.of(bytes);
        var chunks = Pieces.scan(records, offset, offset + 10, Pieces.CHUNK_BYTES);
        String name = TierNames.fresh(Uuid.ZERO, leaderEpoch, offset / 10 + 1, random);
        Pieces.put(
                objects,
                PREFIX + name,
                records,
                new PieceIndex(offset, offset + 10, chunks, List.of(), ByteBuffer.allocate(0)));
        return new Piece(name, offset + 10, (int) records.size(), 0, 0);
    }
}
