package io.moldau.metadata.recovery;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import java.util.ArrayList;
import java.util.List;

/// Metadata that has outlived its quorum.
///
/// @param name the file or directory, for messages
/// @param nodeId of the node that wrote it; -1 if unknown
/// @param image not empty
/// @param uncommitted how many of its last batches are not known to be committed
/// @param corruption why it ends early; empty if it was read to its end
public record RecoverySource(
        String name, Kind kind, int nodeId, MetadataImage image, int uncommitted, String corruption) {

    /// Who stored it.
    public enum Kind {
        /// A Raft log.
        CONTROLLER,
        /// A [MetadataCopyFormat] file, which holds committed entries only.
        BROKER
    }

    public Uuid incarnation() {
        return image.cluster().incarnation();
    }

    public int term() {
        return image.provenance().epoch();
    }

    /// Its predecessors, then its own incarnation.
    List<Uuid> lineage() {
        var all = new ArrayList<>(image.history().recovery().predecessors());
        all.add(incarnation());
        return all;
    }

    /// Whether it is the result of a recovery on which no controller has run. It holds nothing that its own
    /// sources lack.
    boolean isUnusedRecovery() {
        MetadataRecovery recovery = image.history().recovery();
        return !recovery.isNone() && image.offset() == recovery.offset();
    }
}
