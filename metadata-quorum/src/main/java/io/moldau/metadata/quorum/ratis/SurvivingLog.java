package io.moldau.metadata.quorum.ratis;

import io.moldau.common.InvariantViolation;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.recovery.RecoverySource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Replays a controller's snapshot and log, its uncommitted tail included, up to the first entry that is
/// missing or corrupt. Changes nothing.
public final class SurvivingLog {

    private SurvivingLog() {}

    /// Empty if the log has never held metadata.
    ///
    /// @param directory as [MetadataFiles#find] returns it
    /// @throws IOException if corruption leaves no metadata, or a newer release wrote the log
    public static Optional<RecoverySource> read(Path directory) throws IOException {
        var replay = new Replay();
        MetadataFiles.read(directory, replay);
        MetadataImage image = replay.delta.apply(replay.provenance);
        String corruption = replay.corruption.isEmpty() ? replay.corruptSegment : replay.corruption;
        if (image.isEmpty()) {
            if (!corruption.isEmpty()) {
                throw new IOException(corruption);
            }
            return Optional.empty();
        }
        return Optional.of(new RecoverySource(
                directory.toString(),
                RecoverySource.Kind.CONTROLLER,
                QuorumDirectory.nodeIdOf(directory),
                image,
                replay.uncommitted,
                corruption));
    }

    private static final class Replay implements MetadataFiles.Visitor {
        private MetadataDelta delta = new MetadataDelta(MetadataImage.EMPTY);
        private MetadataProvenance provenance = MetadataProvenance.EMPTY;
        private long nextIndex;
        private boolean inLog;
        private int uncommitted;
        private String corruption = "";

        /// Forgotten if a later entry shows that the snapshot covers what is unreadable.
        private String corruptSegment = "";

        @Override
        public void snapshot(Path file, long index, int term) {
            provenance = new MetadataProvenance(index, term, -1);
            nextIndex = index + 1;
        }

        @Override
        public void snapshotRecord(MetadataRecord record) {
            delta.replay(record);
        }

        @Override
        public void segment(Path file) {
            inLog = true;
        }

        @Override
        public void batch(long index, int term, boolean committed, MetadataBatch batch) {
            // Every voter skips a batch of another epoch.
            if (!isNext(index) || batch.getEpoch() != term) {
                return;
            }
            MetadataImage before = delta.current();
            try {
                delta.replay(batch);
            } catch (InvariantViolation e) {
                delta = new MetadataDelta(before);
                corrupt("entry " + index + " does not apply: " + e.getMessage());
                nextIndex = Long.MAX_VALUE;
                return;
            }
            provenance = new MetadataProvenance(index, term, batch.getCreatedMs());
            uncommitted += committed ? 0 : 1;
        }

        @Override
        public void voters(long index, int term, List<String> voters) {
            isNext(index);
        }

        @Override
        public void other(long index, int term, String kind) {
            isNext(index);
        }

        private boolean isNext(long index) {
            if (index > nextIndex) {
                corrupt(corruptSegment.isEmpty() ? "entry " + nextIndex + " is missing" : corruptSegment);
            } else {
                corruptSegment = "";
            }
            if (index != nextIndex) {
                return false;
            }
            nextIndex++;
            return true;
        }

        @Override
        public void damage(Path file, String reason) {
            if (!inLog) {
                corrupt(file + " is corrupt: " + reason);
                // The log may still reach back to its beginning.
                provenance = MetadataProvenance.EMPTY;
                nextIndex = 0;
            } else if (corruptSegment.isEmpty()) {
                corruptSegment = file + " is corrupt: " + reason;
            }
        }

        private void corrupt(String reason) {
            if (corruption.isEmpty()) {
                corruption = reason;
            }
        }
    }
}
