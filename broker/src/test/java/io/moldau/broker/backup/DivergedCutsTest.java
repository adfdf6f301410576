package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import io.moldau.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Cuts of one partition in which no end moves back. Each piece is one batch.
class DivergedCutsTest {
    private static final String SOURCE = "source";
    private static final String RUN = "00000000000000aa";
    private static final String PREFIX = BackupStore.prefix(SOURCE, SavedChain.getDefaultInstance());

    private final SimulatedStore objects = new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {});
    private final BackupStore store = new BackupStore(objects);
    private int pieces;
    private long nowMs;

    @ParameterizedTest(name = "{0}")
    @CsvSource({"another leader epoch, 1, 2, 100", "another time, 1, 1, 200", "a longer batch, 3, 1, 100"})
    void theOriginalsLastCutStaysIfItsCopyIsAhead(String difference, int records, int epoch, long timeMs)
            throws Exception {
        SavedRange shared = piece(0, 1, 0, 50);
        cut(shared);
        SavedRange own = piece(1, 1, 1, 100);
        CutName original = cut(shared, own);
        SavedRange again = piece(0, 1, 0, 50);
        SavedRange other = piece(1, records, epoch, timeMs);
        SavedRange ahead = piece(1 + records, 1, epoch, 300);
        cut(again, other, ahead);
        CutName copy = cut(again, other, ahead, piece(2 + records, 1, epoch, 400));

        assertThat(prune()).containsExactly(copy, original);
        assertThat(prune()).as("at the next prune").containsExactly(copy, original);
        assertThat(objects.keys()).containsAll(Pieces.keys(PREFIX + own.getName()));
    }

    @Test
    void theOriginalsLastCutStaysIfItsCopyCatchesUpLater() throws Exception {
        CutName original = cut(piece(0, 1, 0, 50), piece(1, 1, 1, 100));
        SavedRange again = piece(0, 1, 0, 50);
        cut(again);
        CutName copy = cut(again, piece(1, 2, 1, 200));

        assertThat(prune()).containsExactly(copy, original);
    }

    @Test
    void theOriginalsCompleteCutStaysBesideItsIncompleteOne() throws Exception {
        SavedRange own = piece(0, 1, 1, 100);
        CutName complete = cut(own);
        CutName incomplete = cut(new CutName(SOURCE, ++nowMs, RUN).asIncomplete(), 0, own);
        CutName copy = cut(piece(0, 1, 2, 200), piece(1, 1, 2, 300));

        assertThat(prune()).containsExactly(copy, incomplete, complete);
    }

    @Test
    void aSecondCopyOfTheSameRecordsReplacesTheFirst() throws Exception {
        cut(piece(0, 1, 1, 100));
        CutName full = cut(piece(0, 1, 1, 100), piece(1, 1, 1, 200));

        assertThat(prune()).containsExactly(full);
    }

    @Test
    void compactionIsNoOtherHistory() throws Exception {
        cut(piece(0, 2, 1, 100));
        var firstRecordOnly = new BatchBuilder().baseOffset(0).partitionLeaderEpoch(1);
        firstRecordOnly.append(90, null, null);
        firstRecordOnly.lastOffset(1);
        cut(piece(0, 2, firstRecordOnly));
        var later = new BatchBuilder().baseOffset(2).partitionLeaderEpoch(2);
        later.append(200, null, null);
        CutName newest = cut(piece(0, 3, later));

        assertThat(prune()).containsExactly(newest);
    }

    @Test
    void deletedRecordsAreNoOtherHistory() throws Exception {
        cut(piece(0, 1, 1, 100));
        CutName newest = cut(new CutName(SOURCE, ++nowMs, RUN), 5, piece(5, 1, 2, 200));

        assertThat(prune()).containsExactly(newest);
    }

    /// @return the cuts that are left
    private List<CutName> prune() throws StoreException {
        new BackupPruning(store, SOURCE).pruneKeepingDiverged(nowMs, nowMs, _ -> {});
        return store.cuts();
    }

    private CutName cut(SavedRange... ranges) throws StoreException {
        return cut(new CutName(SOURCE, ++nowMs, RUN), 0, ranges);
    }

    private CutName cut(CutName name, long startOffset, SavedRange... ranges) throws StoreException {
        var chain = SavedChain.newBuilder()
                .setStartOffset(startOffset)
                .setEndOffset(ranges[ranges.length - 1].getEndOffset());
        chain.getNewestBuilder().addAllPieces(List.of(ranges));
        store.write(
                BackupStore.CUTS, name, SavedCut.newBuilder().addChains(chain).build());
        return name;
    }

    private SavedRange piece(long offset, int records, int leaderEpoch, long timeMs) throws StoreException {
        var batch = new BatchBuilder().baseOffset(offset).partitionLeaderEpoch(leaderEpoch);
        for (int i = 0; i < records; i++) {
            batch.append(timeMs, null, null);
        }
        return piece(offset, offset + records, batch);
    }

    private SavedRange piece(long baseOffset, long endOffset, BatchBuilder batch) throws StoreException {
        ByteBuffer built = batch.build();
        byte[] bytes = new byte[built.remaining()];
        built.get(bytes);
        ObjectContent records = ObjectContent.of(bytes);
        var chunks = Pieces.scan(records, baseOffset, endOffset, Pieces.CHUNK_BYTES);
        String name = pieces++ + "-" + RUN;
        Pieces.put(
                objects,
                PREFIX + name,
                records,
                new PieceIndex(baseOffset, endOffset, chunks, List.of(), ByteBuffer.allocate(0)));
        return SavedRange.newBuilder()
                .setName(name)
                .setBaseOffset(baseOffset)
                .setEndOffset(endOffset)
                .setBytes(bytes.length)
                .build();
    }
}
