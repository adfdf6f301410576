package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.ActivationIds;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataHistory.Activation;
import io.moldau.metadata.image.MetadataProvenance;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePVector;

/// The activations in a leader's metadata, sent with its snapshot. A snapshot replaces a follower's log without any
/// comparison of entries, and terms and offsets repeat in a restored quorum.
///
/// @param appliedIndex how far the list is complete
record LeaderHistory(List<Activation> activations, long appliedIndex) {

    private static final int NUMBERS_PER_ACTIVATION = 3;

    /// A batch in a follower's log.
    ///
    /// @param activationId under which it was written; zero if unknown
    /// @param lowestOffset with `highestOffset`, where it can be; they differ if the follower lacks the entry
    /// @param timestampMs -1 if unknown
    record Batch(Uuid activationId, long lowestOffset, long highestOffset, long timestampMs) {

        /// Whether the timestamps fail to confirm that this is the last batch up to that offset, or an earlier one.
        private boolean isTooNewFor(long offset, long lastTimestampMs) {
            return lastTimestampMs >= 0
                    && (highestOffset < offset ? timestampMs >= lastTimestampMs : timestampMs > lastTimestampMs);
        }
    }

    /// Whether the leader provably lacks that batch, at whichever of its offsets it is.
    boolean lacks(Batch batch) {
        var history = new MetadataHistory(TreePVector.from(activations), TreePVector.empty());
        return endsWithAnother(batch)
                || (history.excludes(batch.activationId(), batch.lowestOffset(), appliedIndex)
                        && history.excludes(batch.activationId(), batch.highestOffset(), appliedIndex));
    }

    /// Whether the batch is too new for its place in the leader's log. Either the leader lacks it, or a clock was set
    /// back. Offsets cannot decide that if the leader started from a snapshot taken at an election.
    ///
    /// @param last of the leader's metadata, where its last activation ends so far
    boolean mayLack(Batch batch, MetadataProvenance last) {
        if (activationAfter(batch) instanceof Activation next) {
            return batch.isTooNewFor(next.previousOffset(), ActivationIds.previousTimestampMs(next.id()));
        }
        return batch.isTooNewFor(last.offset(), last.timestampMs());
    }

    /// A follower that has reached the end of an activation must have the same last batch of it.
    private boolean endsWithAnother(Batch batch) {
        return activationAfter(batch) instanceof Activation next
                && batch.highestOffset() >= next.previousOffset()
                && ActivationIds.followsAnotherBatch(next.id(), batch.timestampMs());
    }

    private @Nullable Activation activationAfter(Batch batch) {
        for (int i = 1; i < activations.size(); i++) {
            if (activations.get(i - 1).id().equals(batch.activationId())) {
                return activations.get(i);
            }
        }
        return null;
    }

    List<Long> toNumbers() {
        List<Long> numbers = new ArrayList<>(List.of(appliedIndex));
        for (Activation activation : activations) {
            numbers.add(activation.id().mostSignificantBits());
            numbers.add(activation.id().leastSignificantBits());
            numbers.add(activation.previousOffset());
        }
        return numbers;
    }

    /// Null if the numbers are not those of [#toNumbers], as when there are none.
    static @Nullable LeaderHistory fromNumbers(List<Long> numbers) {
        if (numbers.size() % NUMBERS_PER_ACTIVATION != 1) {
            return null;
        }
        List<Activation> activations = new ArrayList<>();
        for (int i = 1; i < numbers.size(); i += NUMBERS_PER_ACTIVATION) {
            activations.add(new Activation(new Uuid(numbers.get(i), numbers.get(i + 1)), numbers.get(i + 2)));
        }
        return new LeaderHistory(activations, numbers.getFirst());
    }
}
