package io.moldau.broker.backup;

import io.moldau.broker.metadata.TopicNames;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.record.Id;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Compares a cut with a listing of its source. That finds missing and truncated pieces without reading their
/// records. Every method blocks.
public record MissingPieces(BackupStore store, String source) {
    /// Bounds the broker's memory for the listing.
    private static final int MAX_OBJECTS = 20_000;

    public record Piece(Id topicId, String name) {}

    /// One piece of each topic that lacks any.
    public List<Piece> of(SavedCut cut) throws StoreException {
        return of(cut, MAX_OBJECTS);
    }

    List<Piece> of(SavedCut cut, int maxObjects) throws StoreException {
        Map<Id, Piece> missing = new LinkedHashMap<>();
        for (String after = ""; after != null; ) {
            ListedRange range = ListedRange.list(store.objects(), BackupStore.DATA + source + "/", after, maxObjects);
            within(range, cut).forEach(piece -> missing.putIfAbsent(piece.topicId(), piece));
            after = range.end();
        }
        return List.copyOf(missing.values());
    }

    /// Why a restore is refused, with the remedies.
    ///
    /// @param topics all that lack pieces
    public static String describe(Piece first, List<String> topics) {
        String remedy = topics.contains(TopicNames.TRANSACTION_STATE)
                ? "Put it back, or choose another cut with --at. " + TopicNames.TRANSACTION_STATE
                        + " cannot be excluded, and these topics lack pieces: "
                : "Put it back, choose another cut with --at, or use --exclude for the topics that lack pieces: ";
        return "The piece '" + first.name() + "' is missing or truncated. " + remedy + String.join(", ", topics) + ".";
    }

    /// The same for the keys that the range covers.
    List<Piece> within(ListedRange range, SavedCut cut) throws StoreException {
        Map<Id, Piece> missing = new LinkedHashMap<>();
        for (SavedChain chain : cut.getChainsList()) {
            String prefix = BackupStore.prefix(source, chain);
            if (range.overlaps(prefix)) {
                store.forEachPiece(prefix, chain, chain.getStartOffset(), _ -> true, piece -> {
                    if (lacks(range, prefix, piece)) {
                        missing.putIfAbsent(
                                chain.getTopicId(), new Piece(chain.getTopicId(), prefix + piece.getName()));
                    }
                });
            }
        }
        return List.copyOf(missing.values());
    }

    private static boolean lacks(ListedRange range, String prefix, SavedRange piece) {
        String records = Pieces.recordsKey(prefix + piece.getName());
        String index = Pieces.indexKey(prefix + piece.getName());
        return (range.covers(records) && range.sizes().getOrDefault(records, -1L) != piece.getBytes())
                || (range.covers(index) && !range.sizes().containsKey(index));
    }
}
