package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.ActivationRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.NoOpRecord;
import io.moldau.metadata.record.RecoveryRecord;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// What the metadata remembers of its own past: evidence that nodes need before they trust it or delete for it.
///
/// Offsets and terms cannot tell a restored quorum from the original, since both count on from the same point. The
/// random id of each activation can. Both lists are bounded, and a release without them drops them from its snapshots,
/// so an entry that is absent proves nothing.
///
/// @param activations the latest times that a controller became active, oldest first
/// @param deletedTopics the ids of the topics that were deleted last, oldest first
public record MetadataHistory(
        PVector<Activation> activations, PVector<Uuid> deletedTopics, MetadataRecovery recovery, BackupState backups) {

    public static final MetadataHistory EMPTY = new MetadataHistory(TreePVector.empty(), TreePVector.empty());

    static final int MAX_ACTIVATIONS = 1_000;
    static final int MAX_DELETED_TOPICS = 20_000;

    /// Of a cluster without backups.
    public MetadataHistory(PVector<Activation> activations, PVector<Uuid> deletedTopics, MetadataRecovery recovery) {
        this(activations, deletedTopics, recovery, BackupState.NONE);
    }

    /// Of a cluster that was never recovered.
    public MetadataHistory(PVector<Activation> activations, PVector<Uuid> deletedTopics) {
        this(activations, deletedTopics, MetadataRecovery.NONE);
    }

    /// @param previousOffset of the last batch before this activation
    public record Activation(Uuid id, long previousOffset) {}

    /// The record that a controller with this image writes when it becomes active.
    public static MetadataRecord activationAfter(MetadataImage image, RandomGenerator random) {
        // The records that found a cluster come first, and can take several batches.
        long previousTimestampMs = image.isEmpty() ? -1 : image.provenance().timestampMs();
        return activation(ActivationIds.after(previousTimestampMs, random), image.offset());
    }

    /// The record of one activation.
    public static MetadataRecord activation(Uuid id, long previousOffset) {
        return new MetadataHistory(TreePVector.singleton(new Activation(id, previousOffset)), TreePVector.empty())
                .toRecord();
    }

    /// Zero if none is known.
    public Uuid lastActivationId() {
        return activations.isEmpty() ? Uuid.ZERO : activations.getLast().id();
    }

    /// The activation under which a batch at this offset was written; null if unknown.
    public @Nullable Activation activationAt(long offset) {
        for (int i = activations.size() - 1; i >= 0; i--) {
            if (activations.get(i).previousOffset() < offset) {
                return activations.get(i);
            }
        }
        return null;
    }

    boolean includes(Uuid activationId) {
        return activations.stream().anyMatch(activation -> activation.id().equals(activationId));
    }

    /// Whether the batch at this offset, written under that activation, is provably not part of this history.
    public boolean excludes(Uuid activationId, long offset, long lastOffset) {
        if (activationId.equals(Uuid.ZERO) || activations.isEmpty()) {
            return false;
        }
        for (int i = activations.size() - 1; i >= 0; i--) {
            if (activations.get(i).id().equals(activationId)) {
                return i + 1 < activations.size()
                        && offset > activations.get(i + 1).previousOffset();
            }
        }
        // Before the first entry nothing is known, and after the last offset the activation may still come.
        return offset > activations.getFirst().previousOffset() && offset <= lastOffset;
    }

    /// A no-op to releases that know no history. The recovery has a record of its own.
    public MetadataRecord toRecord() {
        NoOpRecord.Builder record = NoOpRecord.newBuilder().addAllDeletedTopics(MetadataRecords.ids(deletedTopics));
        for (Activation activation : activations) {
            record.addActivations(ActivationRecord.newBuilder()
                    .setId(MetadataRecords.id(activation.id()))
                    .setPreviousOffset(activation.previousOffset()));
        }
        return MetadataRecord.newBuilder().setNoOp(record).build();
    }

    MetadataHistory with(NoOpRecord record) {
        if (record.getActivationsCount() == 0 && record.getDeletedTopicsCount() == 0) {
            return this;
        }
        List<Activation> added = record.getActivationsList().stream()
                .map(it -> new Activation(MetadataRecords.uuid(it.getId()), it.getPreviousOffset()))
                .toList();
        return new MetadataHistory(
                newest(activations.plusAll(added), MAX_ACTIVATIONS),
                newest(deletedTopics.plusAll(MetadataRecords.uuids(record.getDeletedTopicsList())), MAX_DELETED_TOPICS),
                recovery,
                backups);
    }

    MetadataHistory with(RecoveryRecord record) {
        return new MetadataHistory(activations, deletedTopics, MetadataRecovery.from(record), backups);
    }

    MetadataHistory with(BackupState state) {
        return new MetadataHistory(activations, deletedTopics, recovery, state);
    }

    MetadataHistory withDeletedTopic(Uuid topicId) {
        return new MetadataHistory(
                activations, newest(deletedTopics.plus(topicId), MAX_DELETED_TOPICS), recovery, backups);
    }

    private static <T> PVector<T> newest(PVector<T> all, int max) {
        PVector<T> kept = all;
        while (kept.size() > max) {
            kept = kept.minus(0);
        }
        return kept;
    }
}
