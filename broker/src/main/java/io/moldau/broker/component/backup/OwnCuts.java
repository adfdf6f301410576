package io.moldau.broker.component.backup;

import io.moldau.broker.backup.CutName;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.ActivationIds;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Distinguishes this cluster's cuts and checkpoints from those of a cluster that was started from a snapshot of its
/// volumes. That one has the same source and leader epochs for other records, so its chains must not be continued. It
/// has other activations of its controllers, and the name of a run begins with a hash of the latest. Pure.
record OwnCuts(MetadataHistory history, BackupRecord state) {

    String newRun(RandomGenerator random) {
        return tag(history.lastActivationId()) + HexFormat.of().toHexDigits(random.nextInt());
    }

    /// Whether the metadata has it as the last cut, or has a run that may have written it without reporting it.
    boolean contains(CutName name) {
        boolean interrupted = state.hasRun() || !state.getProblem().isEmpty();
        return isLast(name) || (interrupted && wrote(name));
    }

    /// Whether it is provably of this history, however old.
    boolean wrote(CutName name) {
        return isLast(name) || wasActive(name.activation(), name.timeMs());
    }

    boolean hasActivationOf(String run) {
        return history.activations().stream().anyMatch(activation -> run.startsWith(tag(activation.id())));
    }

    /// A long run can outlast the activation in its name, so its cut has the activation in which it was taken.
    static String runOfCut(CutName checkpoint, MetadataImage image) {
        String tag = tag(image.history().lastActivationId());
        return tag + checkpoint.run().substring(tag.length());
    }

    /// Present if the source's newest cut is another cluster's.
    Optional<String> hazard(@Nullable CutName newest) {
        if (newest == null || wrote(newest)) {
            return Optional.empty();
        }
        return Optional.of("The cut of " + Instant.ofEpochMilli(newest.timeMs()) + " has this cluster's source, but is"
                + " not from its history, so a restore must name its cut. If a copy of this cluster is running, give"
                + " it another moldau.backup.url. After a rollback to a snapshot, this is expected. It ends with the"
                + " next backup that finds no later such cut.");
    }

    private boolean isLast(CutName name) {
        return name.path().equals(state.getLast().getCut());
    }

    /// What a checkpoint records of its history. A long run can outlast the activation in its name.
    static MetadataRecord activationOf(MetadataImage image) {
        return MetadataHistory.activation(image.history().lastActivationId(), -1);
    }

    /// Whether its last write belongs to this history, as its name shows only for the start of its run.
    boolean contains(CutName name, SavedCut checkpoint) {
        String hash = checkpoint.getRecordsList().stream()
                .flatMap(record -> record.getNoOp().getActivationsList().stream())
                .map(activation -> tag(MetadataRecords.uuid(activation.getId())))
                .findFirst()
                .orElse(name.activation());
        return wasActive(hash, checkpoint.getTimeMs());
    }

    /// Whether the hash is of an activation of this history that still lasted at that time. After a rollback, or in a
    /// copy, the original has continued the last activation of the snapshot.
    private boolean wasActive(String hash, long timeMs) {
        long endMs = Long.MAX_VALUE;
        for (MetadataHistory.Activation activation : history.activations().reversed()) {
            if (tag(activation.id()).startsWith(hash)) {
                return timeMs <= endMs;
            }
            endMs = ActivationIds.previousTimestampMs(activation.id());
        }
        return false;
    }

    private static String tag(Uuid activation) {
        return HexFormat.of().toHexDigits(Long.hashCode(activation.leastSignificantBits()));
    }
}
