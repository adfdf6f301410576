package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives a deleted manifest from the indexes of the pieces. Each piece begins where the one before it ends, so they
/// form a chain from the pointer's end back to its start. Owned by its [TierLeader]; every method blocks.
final class DerivedManifest {

    /// @param checksum of the checksums of its chunks
    private record Link(Piece piece, long baseOffset, int checksum) {}

    private final ObjectStore objects;

    /// By name, the pieces that the last attempt has read, so that a retry costs only a listing.
    private final Map<String, Link> links = new TreeMap<>();

    DerivedManifest(ObjectStore objects) {
        this.objects = objects;
    }

    /// Null unless the store has all the pointer's records. Its garbage is left to the sweep.
    ///
    /// @param history of the partition, whose prefix may also have the pieces of a lost one
    /// @throws StoreException of kind CORRUPT if the store has two different pieces for one link of the chain
    @Nullable
    TierManifest of(String prefix, TierPointer tier, PartitionHistory history) throws StoreException {
        Map<Long, List<Link>> byEnd = readLinks(prefix, history);
        var pieces = new ArrayList<Piece>();
        long end = tier.endOffset();
        while (end > tier.startOffset()) {
            List<Link> candidates = byEnd.remove(end);
            if (candidates == null) {
                return null;
            }
            // Readers may have cached the deleted manifest, which has the last of repeated uploads.
            Link link = Collections.max(
                    candidates, Comparator.comparingLong(it -> it.piece().modifiedMs()));
            for (Link other : candidates) {
                if (other.baseOffset() != link.baseOffset() || other.checksum() != link.checksum()) {
                    throw new StoreException(
                            StoreException.Kind.CORRUPT,
                            "The manifest '" + prefix + tier.manifest() + "' is missing, and the pieces "
                                    + link.piece().name() + " and "
                                    + other.piece().name() + " end at offset " + end
                                    + " with different records. Restore the manifest, or move the piece of a failed"
                                    + " upload or of another cluster out of the store.");
                }
            }
            pieces.add(link.piece());
            end = link.baseOffset();
        }
        var manifest = new TierManifest(pieces.reversed(), List.of());
        // The pointer also counts pieces below its start that no later manifest has dropped.
        if (manifest.bytes() > tier.bytes()
                || new TierRebuild(objects, prefix, tier, List.of()).lastEpoch(pieces.getFirst()) != tier.endEpoch()) {
            return null;
        }
        links.clear();
        return manifest;
    }

    private Map<Long, List<Link>> readLinks(String prefix, PartitionHistory history) throws StoreException {
        var entries = new HashMap<String, ObjectStore.Entry>();
        objects.forEach(prefix, entry -> entries.put(entry.key().substring(prefix.length()), entry));
        entries.keySet().removeIf(name -> history.isEpochOfLostPartition(TierNames.leaderEpochOf(name)));
        links.keySet().removeIf(name -> !entries.keySet().containsAll(Pieces.keys(name)));
        String suffix = Pieces.indexKey("");
        for (String key : entries.keySet().stream().sorted().toList()) {
            String name = key.endsWith(suffix) ? key.substring(0, key.length() - suffix.length()) : "";
            if (!links.containsKey(name) && entries.get(Pieces.recordsKey(name)) instanceof ObjectStore.Entry records) {
                readLink(prefix, name, records);
            }
        }
        var byEnd = new HashMap<Long, List<Link>>();
        for (Link link : links.values()) {
            byEnd.computeIfAbsent(link.piece().endOffset(), _ -> new ArrayList<>())
                    .add(link);
        }
        return byEnd;
    }

    /// The time of the upload stands for that of the segment. It is later, so no record expires earlier.
    private void readLink(String prefix, String name, ObjectStore.Entry records) throws StoreException {
        PieceIndex index = Pieces.index(objects, prefix + name);
        if (index.size() == records.size()) {
            var piece =
                    new Piece(name, index.endOffset(), (int) index.size(), index.maxTimestamp(), records.modifiedMs());
            List<Integer> checksums =
                    index.chunks().stream().map(PieceIndex.Chunk::crc).toList();
            links.put(name, new Link(piece, index.baseOffset(), checksums.hashCode()));
        }
    }
}
