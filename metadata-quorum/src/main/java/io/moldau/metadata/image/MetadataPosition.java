package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PositionRecord;

/// A batch of the metadata log that a node has acted on. The node accepts only metadata that contains it.
///
/// @param incarnation of the cluster; zero for a node that has seen nothing
/// @param activationId under which the batch was written ([MetadataHistory]); zero if unknown
public record MetadataPosition(Uuid incarnation, Uuid activationId, int term, long offset) {

    public static final MetadataPosition NONE = new MetadataPosition(Uuid.ZERO, Uuid.ZERO, -1, -1);

    /// How the metadata of a controller relates to a position.
    public enum Relation {
        CONTAINS,
        /// It has not reached the position: the controller lags, or was restored from an older copy.
        BEHIND,
        /// It continued from an earlier point, and will never contain the position.
        DIVERGED,
        /// It belongs to another incarnation of the cluster.
        FOREIGN
    }

    /// @param image whose last entry is a batch; that of a snapshot need not be
    public static MetadataPosition of(MetadataImage image) {
        return new MetadataPosition(
                image.cluster().incarnation(),
                image.history().lastActivationId(),
                image.provenance().epoch(),
                image.offset());
    }

    /// Where the incarnation of recovered metadata begins. All of its later metadata contains this, and no
    /// other.
    public static MetadataPosition ofRecovery(MetadataImage image) {
        MetadataRecovery recovery = image.history().recovery();
        return new MetadataPosition(image.cluster().incarnation(), Uuid.ZERO, recovery.term(), recovery.offset());
    }

    /// An absent field, as older releases send it, is [#NONE].
    public static MetadataPosition from(PositionRecord record) {
        Uuid incarnation = MetadataRecords.uuid(record.getIncarnation());
        return incarnation.equals(Uuid.ZERO)
                ? NONE
                : new MetadataPosition(
                        incarnation,
                        MetadataRecords.uuid(record.getActivationId()),
                        record.getTerm(),
                        record.getOffset());
    }

    public PositionRecord toRecord() {
        return PositionRecord.newBuilder()
                .setIncarnation(MetadataRecords.id(incarnation))
                .setActivationId(MetadataRecords.id(activationId))
                .setTerm(term)
                .setOffset(offset)
                .build();
    }

    public boolean isNone() {
        return incarnation.equals(Uuid.ZERO);
    }

    public Relation relationOf(MetadataImage image) {
        if (isNone()) {
            return Relation.CONTAINS;
        }
        if (image.isEmpty()) {
            return Relation.BEHIND;
        }
        if (!incarnation.equals(image.cluster().incarnation())) {
            // An operator has decided that recovered metadata stands for all that its predecessors held.
            MetadataRecovery recovery = image.history().recovery();
            return recovery.supersedes(incarnation) && offset < recovery.offset()
                    ? Relation.CONTAINS
                    : Relation.FOREIGN;
        }
        if (image.history().excludes(activationId, offset, image.offset())) {
            return Relation.DIVERGED;
        }
        if (image.offset() < offset) {
            return Relation.BEHIND;
        }
        return image.provenance().epoch() < term ? Relation.DIVERGED : Relation.CONTAINS;
    }

    /// Stricter than [Relation#CONTAINS], which also holds where the history is unknown.
    public boolean isProvenPartOf(MetadataImage image) {
        return incarnation.equals(image.cluster().incarnation())
                && image.history().includes(activationId)
                && relationOf(image) == Relation.CONTAINS;
    }

    /// Whether the controller that wrote the image's last batch also wrote this position. It is then only behind
    /// because it applies its entries a moment later than a follower.
    public boolean isOfSameActivationAs(MetadataImage image) {
        return term == image.provenance().epoch()
                && (activationId.equals(Uuid.ZERO)
                        || activationId.equals(image.history().lastActivationId()));
    }
}
