package io.moldau.broker.backup;

import io.moldau.log.piece.PieceIndex;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedRange;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.util.ArrayList;
import java.util.List;

/// Reads a backup as a restore would, for the simulator.
public final class SavedBatches {
    private SavedBatches() {}

    public static List<RecordBatch> of(BackupStore store, CutName cut, SavedChain chain) throws StoreException {
        String prefix = BackupStore.prefix(cut.source(), chain);
        var batches = new ArrayList<RecordBatch>();
        for (SavedRange piece : store.pieces(prefix, chain, chain.getStartOffset(), _ -> true)) {
            for (PieceIndex.Chunk chunk : store.chunks(prefix, piece)) {
                batches.addAll(RecordBatches.toList(store.batches(prefix, piece, chunk)));
            }
        }
        return batches;
    }
}
