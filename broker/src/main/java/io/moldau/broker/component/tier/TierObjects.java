package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Checks that the store has what a committed pointer leads to. The marker does not show that: `moldau store adopt`
/// writes only the marker, and objects can be deleted or partly copied. Every method blocks.
///
/// @param prefix of the partition
record TierObjects(ObjectStore objects, String prefix, TierPointer tier) {
    private static final long ANY_SIZE = -1;

    /// Reads the manifest, and the index and last byte of each piece with records from `from` to `to`.
    ///
    /// @param verified receives the end of each piece that the store has, in order
    void verify(long from, long to, LongConsumer verified) throws StoreException {
        TierManifest manifest = TierManifest.of(objects, prefix, tier);
        for (Piece piece : piecesFrom(manifest, from)) {
            Pieces.index(objects, prefix + piece.name());
            if (piece.sizeInBytes() > 0) {
                objects.get(Pieces.recordsKey(prefix + piece.name()), piece.sizeInBytes() - 1, ByteBuffer.allocate(1));
            }
            verified.accept(piece.endOffset());
            if (piece.endOffset() >= to) {
                return;
            }
        }
    }

    /// Lists the partition's objects.
    ///
    /// @param listed receives each key
    /// @return the name of the first object that is missing or has a wrong size, the manifest before the pieces
    @Nullable
    String firstMissing(TierManifest manifest, Consumer<String> listed) throws StoreException {
        SequencedMap<String, Long> sizes = new LinkedHashMap<>();
        if (tier.hasRecords()) {
            sizes.put(tier.manifest(), ANY_SIZE);
            for (Piece piece : piecesFrom(manifest, tier.startOffset())) {
                sizes.put(Pieces.indexKey(piece.name()), ANY_SIZE);
                sizes.put(Pieces.recordsKey(piece.name()), (long) piece.sizeInBytes());
            }
        }
        objects.forEach(prefix, entry -> {
            String name = entry.key().substring(prefix.length());
            if (!sizes.remove(name, ANY_SIZE)) {
                sizes.remove(name, entry.size());
            }
            listed.accept(entry.key());
        });
        return sizes.isEmpty() ? null : sizes.firstEntry().getKey();
    }

    /// The cause and the remedy for a result of [#firstMissing].
    String describeMissing(String name) {
        return "Object '" + prefix + name + "' is missing or incomplete in " + objects.location() + "." + remedy();
    }

    String remedy() {
        return " If moldau.store.url has changed, copy all objects under " + prefix.substring(0, prefix.indexOf('/'))
                + "/ from the old store, and do not empty it before. Otherwise restore that object, or give up the"
                + " offsets below " + tier.endOffset() + " with DeleteRecords.";
    }

    private static List<Piece> piecesFrom(TierManifest manifest, long offset) {
        return manifest.pieces()
                .subList(manifest.pieceFor(offset), manifest.pieces().size());
    }
}
