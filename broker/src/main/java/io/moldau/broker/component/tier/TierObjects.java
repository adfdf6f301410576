package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks that the store has what a committed pointer leads to. The marker does not show that: `moldau store adopt`
/// writes only the marker, and objects can be deleted or partly copied. Every method blocks.
///
/// @param prefix of the partition
record TierObjects(ObjectStore objects, String prefix, TierPointer tier) {
    private static final long ANY_SIZE = -1;

    /// @param endOffset of the records that depend on the object
    record Needed(String name, long size, long endOffset) {}

    /// Lists the partition's objects.
    ///
    /// @param listed receives each key
    /// @return the first object that is missing or has a wrong size, the manifest before the pieces
    @Nullable
    Needed firstMissing(TierManifest manifest, Consumer<String> listed) throws StoreException {
        SequencedMap<String, Needed> missing = new LinkedHashMap<>();
        Consumer<Needed> expect = it -> missing.put(it.name(), it);
        if (tier.hasRecords()) {
            expect.accept(new Needed(tier.manifest(), ANY_SIZE, tier.endOffset()));
            for (Piece piece : piecesFrom(manifest, tier.startOffset())) {
                expect.accept(new Needed(Pieces.indexKey(piece.name()), ANY_SIZE, piece.endOffset()));
                expect.accept(new Needed(Pieces.recordsKey(piece.name()), piece.sizeInBytes(), piece.endOffset()));
            }
        }
        objects.forEach(prefix, entry -> {
            missing.computeIfPresent(
                    entry.key().substring(prefix.length()),
                    (_, it) -> it.size() == ANY_SIZE || it.size() == entry.size() ? null : it);
            listed.accept(entry.key());
        });
        return missing.isEmpty() ? null : missing.firstEntry().getValue();
    }

    /// The cause and the remedy for a result of [#firstMissing].
    String describeMissing(Needed object) {
        return "Object '" + prefix + object.name() + "' is missing or incomplete in " + objects.location() + "."
                + remedy(object.endOffset(), !object.name().equals(tier.manifest()));
    }

    /// @param isPiece false for the manifest, without which no leader can upload a piece again
    String remedy(long endOffset, boolean isPiece) {
        return " If moldau.store.url has changed, copy all objects under " + prefix.substring(0, prefix.indexOf('/'))
                + "/ from the old store, and do not empty it before."
                + (isPiece ? " If a follower still has those records and uploads are on, make it the leader." : "")
                + " Otherwise restore that object. If all records of the topic are still local, see \"Upload a topic"
                + " again\" in tiered-storage.md. As a last resort, give up the offsets below " + endOffset
                + " with DeleteRecords, which also deletes their local copies.";
    }

    static List<Piece> piecesFrom(TierManifest manifest, long offset) {
        return manifest.pieces()
                .subList(manifest.pieceFor(offset), manifest.pieces().size());
    }
}
