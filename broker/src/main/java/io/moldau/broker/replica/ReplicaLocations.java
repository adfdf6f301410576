package io.moldau.broker.replica;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.TrashNames;
import io.moldau.metadata.partition.PartitionRegistration;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the log directory of a replica that is not open, from the metadata and from what the disks show. Thread-safe.
final class ReplicaLocations {

    private final int localId;
    private final LogDirs logs;
    private final Map<Path, Uuid> directoryIds;

    /// @param directoryIds by absolute path
    ReplicaLocations(int localId, LogDirs logs, Map<Path, Uuid> directoryIds) {
        this.localId = localId;
        this.logs = logs;
        this.directoryIds = Map.copyOf(directoryIds);
    }

    /// The logs of a directory that could not be opened are unknown, and no empty log may take the place of one.
    boolean isInFailedDirectory(TopicIdPartition id, PartitionRegistration registration) {
        // An entry without a folder can be all that a move to the failed directory left here.
        if (logs.get(id.topicPartition()) != null && !logs.missingFolders().contains(id)) {
            return false;
        }
        Uuid named = registration.directory(localId);
        // The id of a directory that could not be read at all is unknown, so any unknown id may be its.
        boolean isUnknown = !named.equals(Uuid.ZERO)
                && !named.equals(PartitionRegistration.LOST)
                && !directoryIds.containsValue(named);
        return directories(LogDirState.Offline.class)
                        .anyMatch(path -> directoryIds.containsKey(path) ? hasId(path, named) : isUnknown)
                || isLeftBehind(id, registration);
    }

    /// Whether the metadata names the target of a move whose source has failed. A replica that is being added, or is
    /// in the trash, came after that move.
    private boolean isLeftBehind(TopicIdPartition id, PartitionRegistration registration) {
        if (registration.addingReplicas().contains(localId)
                && !registration.isr().contains(localId)
                && !registration.elr().contains(localId)) {
            return false;
        }
        Uuid named = registration.directory(localId);
        return directories(LogDirState.class)
                        .anyMatch(path -> hasId(path, named) && logs.moves().isOrphanIn(id, path))
                && !logs.trash().topicIds().containsKey(TrashNames.of(id.topicId(), id.partition()));
    }

    /// The directory of a replica that is offline or in the trash. Null if it is unknown, or if the metadata names one
    /// that does not work: the current log may be there, and one that is found elsewhere outdated.
    @Nullable
    Uuid directoryOf(TopicIdPartition id, PartitionRegistration registration) {
        Uuid named = registration.directory(localId);
        if (!named.equals(Uuid.ZERO) && directories(LogDirState.Online.class).noneMatch(path -> hasId(path, named))) {
            return null;
        }
        PartitionLog log = logs.get(id.topicPartition());
        if (log == null || !log.topicId().equals(id.topicId())) {
            log = logs.trash().get(id.topicId(), id.partition());
        }
        if (log != null) {
            return directoryIds.get(log.logDir());
        }
        return isLeftBehind(id, registration)
                ? directories(LogDirState.Offline.class)
                        .findFirst()
                        .map(directoryIds::get)
                        .orElse(null)
                : null;
    }

    boolean isOffline(Path directory) {
        return directories(LogDirState.Offline.class).anyMatch(directory::equals);
    }

    private boolean hasId(Path directory, Uuid id) {
        return id.equals(directoryIds.get(directory));
    }

    private Stream<Path> directories(Class<? extends LogDirState> state) {
        return logs.directories().stream().filter(state::isInstance).map(LogDirState::path);
    }
}
