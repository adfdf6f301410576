package io.moldau.metadata.controller.op;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What a registering broker still has of the records that the previously registered process acknowledged.
///
/// @param directories the log directories it registers with
/// @param hasAllDirectories whether none of the previous registration's is missing
/// @param missing partitions whose folder is gone from a directory that is still there
record PreviousRun(End end, List<Uuid> directories, boolean hasAllDirectories, Set<Replica> missing) {

    /// How the previous process ended.
    enum End {
        /// It fsynced and closed every log.
        CLEAN,
        /// It died and the machine kept running, so the page cache has what was not fsynced.
        KILLED,
        /// What was not fsynced may be gone.
        MACHINE_FAILED,
        /// The same, reported by a broker of an older release, which cannot tell a kill from a power loss.
        UNKNOWN,
        /// The directories are not the ones it left: they are new, or an older copy.
        REPLACED
    }

    record Replica(Uuid topicId, int partition) {}

    /// @param existing the registration that is being replaced, null if there is none
    /// @param heardWriteCount the highest write count in that registration's heartbeats, 0 if none is known
    static PreviousRun of(@Nullable BrokerRegistration existing, RegisterBrokerRequest request, long heardWriteCount) {
        List<Uuid> directories = MetadataRecords.uuids(request.getLogDirsList());
        boolean hasAll = existing != null
                && !existing.logDirs().isEmpty()
                && !existing.logDirs().contains(Uuid.ZERO)
                && directories.containsAll(existing.logDirs());
        return new PreviousRun(
                end(existing, request, heardWriteCount),
                directories,
                hasAll,
                request.getMissingReplicasList().stream()
                        .map(it -> new Replica(MetadataRecords.uuid(it.getTopicId()), it.getPartitionId()))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static End end(@Nullable BrokerRegistration existing, RegisterBrokerRequest request, long heardWriteCount) {
        if (request.getMissingReplicasTruncated()) {
            return End.REPLACED;
        }
        if (existing != null && request.getPreviousBrokerEpoch() == existing.epoch()) {
            return End.CLEAN;
        }
        if (!request.hasPreviousRun()) {
            return End.UNKNOWN;
        }
        RunEvidence run = request.getPreviousRun();
        if (existing == null || request.getPreviousBrokerEpoch() >= 0) {
            return End.REPLACED;
        }
        if (run.getBrokerEpoch() < 0) {
            return End.MACHINE_FAILED;
        }
        if (run.getBrokerEpoch() != existing.epoch()) {
            return End.REPLACED;
        }
        if (!run.getSameBoot()) {
            return End.MACHINE_FAILED;
        }
        return run.getSameFiles() && run.getWriteCount() >= heardWriteCount ? End.KILLED : End.REPLACED;
    }

    /// Whether the files of the broker's replica are gone, or older than what the previous process left.
    boolean lacksFiles(int brokerId, Uuid topicId, int partitionId, PartitionRegistration partition) {
        if (end == End.REPLACED || (!missing.isEmpty() && missing.contains(new Replica(topicId, partitionId)))) {
            return true;
        }
        Uuid directory = partition.directory(brokerId);
        if (directories.isEmpty()) {
            return false;
        }
        return directory.equals(Uuid.ZERO) ? !hasAllDirectories : !directories.contains(directory);
    }

    /// Whether files that are still there have every acknowledged record.
    ///
    /// @param flushed whether records were acknowledged only after an fsync
    boolean keptRecords(boolean flushed) {
        return end == End.CLEAN || end == End.KILLED || (flushed && !directories.isEmpty());
    }
}
