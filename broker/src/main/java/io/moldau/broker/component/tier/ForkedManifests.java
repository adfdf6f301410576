package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognises the manifests of a copy of the cluster that diverged before this cluster's pointer was committed. They
/// can have later generations, but are not uploads that this metadata has lost. Pure; for one thread and one use.
final class ForkedManifests {
    private final long generation;
    private final @Nullable Set<Piece> own;
    private final Set<Piece> foreign = new HashSet<>();

    /// @param generation of the pointer
    /// @param own the pieces of its manifest; null if they are unknown, so that nothing can be proved
    ForkedManifests(long generation, @Nullable List<Piece> own) {
        this.generation = generation;
        this.own = own == null ? null : new HashSet<>(own);
    }

    /// A successor of the pointer has no piece of its generation or an earlier one that the pointer lacks. Call in the
    /// order of the generations, because retention removes those pieces from a copy's later manifests.
    boolean includes(List<Piece> pieces) {
        if (own == null) {
            return false;
        }
        List<Piece> others = pieces.stream().filter(it -> !own.contains(it)).toList();
        boolean forked = others.stream().anyMatch(it -> foreign.contains(it) || isNotLater(it));
        if (forked) {
            foreign.addAll(others);
        }
        return forked;
    }

    private boolean isNotLater(Piece piece) {
        long uploadedFor = TierNames.generationOf(piece.name());
        return uploadedFor >= 0 && uploadedFor <= generation;
    }
}
