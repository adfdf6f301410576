package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds a partition's pieces in the store after the metadata has returned to an older pointer. Every method blocks.
///
/// The store does not say which manifests were committed, or by which copy of the cluster. The newest committed one is
/// never deleted, so pieces count only if all later manifests agree on them.
///
/// @param prefix of the partition
/// @param known the pointer in the metadata
/// @param readable the pieces of that pointer, none if its manifest is lost
record TierRebuild(ObjectStore objects, String prefix, TierPointer known, List<Piece> readable) {

    /// @param endEpoch the leader epoch of the last record
    record Found(List<Piece> pieces, long startOffset, int endEpoch) {

        long endOffset() {
            return pieces.getLast().endOffset();
        }
    }

    /// The pieces up to the local log and to the pointer's end. Null if the store lacks them, or if they would start
    /// after a record that is readable now: the metadata may have been restored to undo its deletion.
    ///
    /// @param eligible by the name of a manifest
    /// @throws StoreException of kind CORRUPT if the manifests contradict each other or the pointer, and NOT_FOUND
    ///     if the pieces would start after records that the store still has
    @Nullable
    Found find(long localStart, Predicate<String> eligible) throws StoreException {
        Set<String> names = names();
        List<String> manifests = laterManifests(names, eligible);
        long end = known.hasRecords() ? Math.max(known.endOffset(), localStart) : localStart;
        List<Piece> later = agreed(manifests, end, names);
        if (later.isEmpty()) {
            return null;
        }
        later = withEarlierPieces(later, manifests, names);
        long start = startOf(later);
        if (known.hasRecords() && start < known.endOffset()) {
            requireKnownEnd(later);
        }
        var pieces = new ArrayList<>(known.hasRecords() ? readable : List.of());
        if (pieces.isEmpty()) {
            if (start > Math.max(localStart, known.startOffset())) {
                return null;
            }
            if (start > known.startOffset()) {
                requireDeletedBelow(start, later, names);
            }
            return new Found(later, Math.max(start, known.startOffset()), lastEpoch(later.getLast()));
        }
        later.stream().filter(it -> it.endOffset() > known.endOffset()).forEach(pieces::add);
        return start > known.endOffset() ? null : new Found(pieces, known.startOffset(), lastEpoch(later.getLast()));
    }

    /// Where a replica that lacks the pointer's records starts: at the end of the later pieces. Its leader then finds
    /// these. Null if the store has none.
    ///
    /// @throws StoreException of kind CORRUPT if the manifests contradict each other or the pointer
    @Nullable
    TierPointer furthest(Predicate<String> eligible) throws StoreException {
        Set<String> names = names();
        List<String> manifests = laterManifests(names, eligible);
        var lastPieces = new TreeMap<String, Piece>();
        for (String name : manifests) {
            List<Piece> pieces =
                    presentTail(TierManifest.read(objects, prefix + name).pieces(), names);
            if (!pieces.isEmpty()
                    && pieces.getLast().endOffset() >= Math.max(known.endOffset(), known.startOffset() + 1)) {
                lastPieces.put(name, pieces.getLast());
            }
        }
        var longest = lastPieces.entrySet().stream()
                .max(Comparator.comparingLong(it -> it.getValue().endOffset()))
                .orElse(null);
        List<Piece> agreed = longest == null
                ? List.of()
                : agreed(manifests, longest.getValue().endOffset(), names);
        if (longest == null || agreed.isEmpty()) {
            return null;
        }
        // Unlike a rebuild, this gives up no records, so pieces may be missing before these.
        List<Piece> pieces = withEarlierPieces(agreed, manifests, names);
        long start = startOf(pieces);
        if (known.hasRecords() && start < known.endOffset()) {
            requireKnownEnd(pieces);
        }
        var found = new Found(pieces, Math.max(start, known.startOffset()), lastEpoch(pieces.getLast()));
        // No local log shows which history is this cluster's, so the longer one does not win.
        for (var other : lastPieces.entrySet()) {
            Piece last = other.getValue();
            List<Piece> atItsEnd = found.pieces().stream()
                    .filter(it -> it.endOffset() == last.endOffset())
                    .toList();
            if (last.endOffset() > found.startOffset()
                    && (atItsEnd.isEmpty() || !haveSameRecords(atItsEnd, List.of(last)))) {
                throw disagreement(longest.getKey(), other.getKey());
            }
        }
        return new TierPointer(
                known.generation(), found.startOffset(), found.endOffset(), found.endEpoch(), 0, longest.getKey());
    }

    /// Throws if a cluster has committed later pieces that are not `eligible` for [#furthest]. A manifest of the next
    /// generation may be that of a failed commit, but none of the one after is written before a commit.
    void requireNoOtherCommit(Predicate<String> eligible) throws StoreException {
        long end = Math.max(known.startOffset(), known.endOffset());
        for (String name : laterManifests(
                names(), it -> TierNames.isManifestAfter(it, known.generation() + 1) && !eligible.test(it))) {
            List<Piece> pieces = TierManifest.read(objects, prefix + name).pieces();
            if (!pieces.isEmpty() && pieces.getLast().endOffset() > end) {
                throw new StoreException(
                        StoreException.Kind.CORRUPT,
                        "The store has records up to offset "
                                + (pieces.getLast().endOffset() - 1) + " that the"
                                + " metadata lacks, in '" + prefix + name + "'. If the controllers were restored, run"
                                + " 'moldau quorum recover' to continue after them. To use the offsets from " + end
                                + " again, move each such manifest out of the store, unless another running cluster"
                                + " has written it.");
            }
        }
    }

    boolean hasLaterManifest() throws StoreException {
        return !laterManifests(names(), _ -> true).isEmpty();
    }

    private Set<String> names() throws StoreException {
        var names = new TreeSet<String>();
        objects.forEach(prefix, entry -> names.add(entry.key().substring(prefix.length())));
        return names;
    }

    private List<String> laterManifests(Set<String> names, Predicate<String> eligible) {
        return names.stream()
                .filter(name -> TierNames.isManifestAfter(name, known.generation()) && eligible.test(name))
                .toList();
    }

    private StoreException disagreement(String one, String other) {
        return new StoreException(
                StoreException.Kind.CORRUPT,
                "The manifests " + one + " and " + other + " in '" + prefix + "' list different pieces"
                        + " for the same offsets. Move one of them out of the store: that of a copy of the"
                        + " cluster, or else the older one.");
    }

    /// The longest list of pieces up to the one that reaches `end`. Retention only removes pieces from the start.
    private List<Piece> agreed(List<String> manifests, long end, Set<String> names) throws StoreException {
        List<Piece> longest = List.of();
        String source = "";
        for (String name : manifests) {
            TierManifest manifest = TierManifest.read(objects, prefix + name);
            int last = manifest.pieceFor(end - 1);
            List<Piece> pieces = last == manifest.pieces().size()
                    ? List.of()
                    : presentTail(manifest.pieces().subList(0, last + 1), names);
            if (pieces.isEmpty() || startOf(pieces) >= end) {
                continue;
            }
            int common = Math.min(longest.size(), pieces.size());
            if (!haveSameRecords(tail(longest, common), tail(pieces, common))) {
                throw disagreement(source, name);
            }
            if (pieces.size() > longest.size()) {
                longest = pieces;
                source = name;
            }
        }
        return longest;
    }

    /// A manifest that ends before the local log can still list pieces that were dropped since and not deleted yet.
    /// One that shares a piece with the others is of their history up to there.
    private List<Piece> withEarlierPieces(List<Piece> pieces, List<String> manifests, Set<String> names)
            throws StoreException {
        var all = new ArrayList<>(pieces);
        int before;
        do {
            before = all.size();
            for (String name : manifests) {
                List<Piece> listed = TierManifest.read(objects, prefix + name).pieces();
                int shared = Math.max(0, listed.indexOf(all.getFirst()));
                all.addAll(0, presentTail(listed.subList(0, shared), names));
            }
        } while (all.size() > before);
        return all;
    }

    /// After an earlier restore, the leader has uploaded its local segments again under new names.
    private boolean haveSameRecords(List<Piece> some, List<Piece> others) throws StoreException {
        for (int i = 0; i < some.size(); i++) {
            if (!some.get(i).equals(others.get(i)) && !chunks(some.get(i)).equals(chunks(others.get(i)))) {
                return false;
            }
        }
        return true;
    }

    private List<PieceIndex.Chunk> chunks(Piece piece) throws StoreException {
        return Pieces.index(objects, prefix + piece.name()).chunks();
    }

    private long startOf(List<Piece> pieces) throws StoreException {
        return Pieces.index(objects, prefix + pieces.getFirst().name()).baseOffset();
    }

    private static List<Piece> tail(List<Piece> pieces, int count) {
        return pieces.subList(pieces.size() - count, pieces.size());
    }

    /// The manifest of a failed commit or of an abandoned history can outlive the pieces that it lists.
    private static List<Piece> presentTail(List<Piece> pieces, Set<String> names) {
        long present = pieces.reversed().stream()
                .takeWhile(it -> names.containsAll(Pieces.keys(it.name())))
                .count();
        return tail(pieces, (int) present);
    }

    /// An object that is missing for a moment must not cost the records before it.
    private void requireDeletedBelow(long start, List<Piece> kept, Set<String> names) throws StoreException {
        var others = new TreeSet<>(names);
        kept.forEach(piece -> others.remove(Pieces.indexKey(piece.name())));
        String suffix = Pieces.indexKey("");
        for (String name : others) {
            if (!name.endsWith(suffix)) {
                continue;
            }
            PieceIndex piece = Pieces.index(objects, prefix + name.substring(0, name.length() - suffix.length()));
            if (piece.baseOffset() < start && piece.endOffset() > known.startOffset()) {
                throw new StoreException(
                        StoreException.Kind.NOT_FOUND,
                        "'" + prefix + "' still has records below offset " + start + ", but their manifest or one of"
                                + " their pieces is missing. Restore that object, or give up the offsets below " + start
                                + " with DeleteRecords.");
            }
        }
    }

    private void requireKnownEnd(List<Piece> pieces) throws StoreException {
        for (Piece piece : pieces) {
            if (piece.endOffset() == known.endOffset() && lastEpoch(piece) == known.endEpoch()) {
                return;
            }
        }
        throw new StoreException(
                StoreException.Kind.CORRUPT,
                "The manifests in '" + prefix + "' are of another history: no piece ends at offset " + known.endOffset()
                        + " in leader epoch " + known.endEpoch() + ". Move that history's manifests out of the store.");
    }

    int lastEpoch(Piece piece) throws StoreException {
        String name = prefix + piece.name();
        List<PieceIndex.Chunk> chunks = chunks(piece);
        if (chunks.isEmpty()) {
            throw StoreException.corrupt(objects, Pieces.indexKey(name), "it has no batch with a leader epoch");
        }
        ByteBuffer bytes = ByteBuffer.allocate(chunks.getLast().size());
        Pieces.read(objects, name, chunks.getLast(), bytes);
        var batches = new RecordBatches(bytes.flip());
        int epoch = -1;
        while (batches.next()) {
            epoch = batches.batch().partitionLeaderEpoch();
        }
        return epoch;
    }
}
