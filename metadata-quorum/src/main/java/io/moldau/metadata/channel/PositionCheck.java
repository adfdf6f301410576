package io.moldau.metadata.channel;

import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.quorum.QuorumState;
import org.jspecify.annotations.Nullable;

/// Decides whether a controller may serve a node, given the metadata that the node has seen. Pure.
final class PositionCheck {

    private PositionCheck() {}

    /// Null if the image contains the position, or may still come to contain it.
    static @Nullable ApiError refusal(MetadataPosition seen, MetadataImage image, QuorumState state) {
        return switch (seen.relationOf(image)) {
            case CONTAINS -> null;
            case FOREIGN -> foreign(seen.incarnation(), image);
            case DIVERGED -> stale(seen);
            // An active controller has everything that was committed before its activation.
            case BEHIND ->
                state.leading() && image.provenance().epoch() == state.epoch() && !seen.isOfSameActivationAs(image)
                        ? stale(seen)
                        : null;
        };
    }

    static ApiError foreign(Uuid seenIncarnation, MetadataImage image) {
        return new ApiError(
                Errors.INCONSISTENT_CLUSTER_ID,
                "The controller has metadata of incarnation " + image.cluster().incarnation()
                        + ", the node's data belongs to incarnation " + seenIncarnation
                        + ": the controller lost its data and founded a new cluster.");
    }

    private static ApiError stale(MetadataPosition seen) {
        return new ApiError(
                Errors.FENCED_LEADER_EPOCH,
                "The controller's metadata lacks offset " + seen.offset() + " of term " + seen.term()
                        + ", which the node has seen: it was restored from an older copy, or the node has followed one that was.");
    }
}
