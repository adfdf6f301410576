package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.recovery.Rehearsal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Moves copies of a cluster's data directories to its [Rehearsal]. The caller holds their locks.
public final class RehearsalDirectories {

    private RehearsalDirectories() {}

    /// Empty for a directory that no node has used as one of its `log.dirs`. Changes nothing.
    ///
    /// @throws StartException if its identity is corrupt
    public static Optional<Uuid> clusterId(Path directory) throws IOException {
        return MetaProperties.read(directory).map(identity -> Uuid.fromString(identity.clusterId()));
    }

    /// Durable on return, and can be repeated after an interruption.
    public static void convert(LogStorage storage, Path directory) throws IOException {
        Optional<Uuid> clusterId = clusterId(directory);
        if (clusterId.isEmpty() || Rehearsal.isRehearsal(clusterId.get())) {
            return;
        }
        Optional<MetadataPosition> seen = PositionFile.read(storage, directory);
        if (seen.isPresent()) {
            PositionFile.write(
                    storage,
                    directory,
                    Rehearsal.of(seen.get()),
                    PositionFile.predecessors(storage, directory).stream()
                            .map(Rehearsal::id)
                            .toList());
        }
        // Last, since it marks the directory as converted.
        MetaProperties.changeCluster(storage, directory, Rehearsal.id(clusterId.get()));
    }

    /// Gives a new directory a position. A controller's registration has no cluster id, so without one the original's
    /// controllers would accept it.
    public static void bind(LogStorage storage, Path directory, MetadataImage recovered) throws IOException {
        if (clusterId(directory).isPresent()
                && PositionFile.read(storage, directory).isEmpty()) {
            var _ = MetaProperties.raiseStamp(
                    storage, directory, recovered.features().moldauVersion());
            PositionFile.write(
                    storage,
                    directory,
                    MetadataPosition.ofRecovery(recovered),
                    recovered.history().recovery().predecessors());
        }
    }
}
