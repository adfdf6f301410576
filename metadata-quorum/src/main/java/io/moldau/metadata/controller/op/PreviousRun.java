package io.moldau.metadata.controller.op;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.WriteCounts;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.message.LatestRun;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.message.TopicReplicas;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a registering broker still has of the records that the previously registered process acknowledged.
///
/// @param end by the directory with the weakest evidence
/// @param directories the log directories it registers with
/// @param hasAllDirectories whether none of the previous registration's is missing
/// @param missing partitions whose folder is gone from a directory that is still there
/// @param latest from a broker whose highest level is 6
/// @param ends from a later broker. With neither, as after `metadata accept`, `end` holds for all directories
/// @param flushedTopics null if the previous process was of a release that does not record them
record PreviousRun(
        End end,
        List<Uuid> directories,
        boolean hasAllDirectories,
        Set<Replica> missing,
        @Nullable Latest latest,
        @Nullable DirectoryEnds ends,
        @Nullable Set<Uuid> flushedTopics) {

    /// How the previous process ended, from the best to the worst.
    enum End {
        /// It fsynced and closed every log.
        CLEAN,
        /// It died and the machine kept running, so the page cache has what was not fsynced.
        KILLED,
        /// What was not fsynced may be gone.
        MACHINE_FAILED,
        /// The same, reported by a broker of an older release, which cannot tell a kill from a power loss.
        UNKNOWN,
        /// The directory records no run, so not even what was fsynced is known to be there.
        UNMARKED,
        /// The directories are not the ones it left: they are new, or an older copy.
        REPLACED;

        End worse(End other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    record Replica(Uuid topicId, int partition) {
        static Stream<Replica> allOf(List<TopicReplicas> topics) {
            return topics.stream()
                    .flatMap(topic -> topic.getPartitionIdsList().stream()
                            .map(id -> new Replica(MetadataRecords.uuid(topic.getTopicId()), id)));
        }
    }

    /// What the previous process can have left outside the directories with the latest evidence.
    enum Others {
        /// No log, so a replica that is not listed was empty.
        EMPTY,
        /// Logs in directories that are still there, with weaker evidence.
        WEAKER,
        /// Logs in a directory that has failed or is gone.
        LOST
    }

    /// How the previous process left those of its directories that have the latest evidence.
    ///
    /// @param replicas those whose log is there
    record Latest(End end, List<Uuid> directories, Set<Replica> replicas, Others others) {}

    /// @param existing the registration that is being replaced, null if there is none
    /// @param heardWriteCount the highest write count in that registration's heartbeats, 0 if none is known
    static PreviousRun of(@Nullable BrokerRegistration existing, RegisterBrokerRequest request, long heardWriteCount) {
        List<Uuid> directories = MetadataRecords.uuids(request.getLogDirsList());
        boolean hasAll = existing != null
                && !existing.logDirs().isEmpty()
                && !existing.logDirs().contains(Uuid.ZERO)
                && directories.containsAll(existing.logDirs());
        End end = end(existing, request, heardWriteCount);
        Latest latest = latest(existing, request, hasAll, heardWriteCount);
        // No directory had a power loss if another shows the same boot, or a later clean stop.
        boolean weakestIsACopy =
                latest != null && (latest.end() == End.KILLED || (latest.end() == End.CLEAN && mayLackWrites(request)));
        return new PreviousRun(
                end == End.MACHINE_FAILED && weakestIsACopy ? End.REPLACED : end,
                directories,
                hasAll,
                toSet(request.getMissingReplicasList().stream()
                        .map(it -> new Replica(MetadataRecords.uuid(it.getTopicId()), it.getPartitionId()))),
                latest,
                existing != null && request.getLogDirEvidenceCount() > 0 && !request.getMissingReplicasTruncated()
                        ? new DirectoryEnds(existing, request, heardWriteCount)
                        : null,
                flushedTopics(existing, request));
    }

    private static @Nullable Set<Uuid> flushedTopics(
            @Nullable BrokerRegistration existing, RegisterBrokerRequest request) {
        // Such a process has left a list, unless the file was lost or could not be written.
        boolean expected = existing != null
                && UpgradeReadiness.supported(existing.features()).max() >= MoldauVersion.LEVEL_8.level();
        return expected || request.hasFlushedTopics()
                ? new HashSet<>(MetadataRecords.uuids(request.getFlushedTopics().getIdsList()))
                : null;
    }

    /// Whether the weakest directory may be older than the latest. Release 7579ab85 reports only a count's failures.
    private static boolean mayLackWrites(RegisterBrokerRequest request) {
        long latest = request.getLatestRun().getRun().getWriteCount();
        return request.getPreviousRun().getWriteCount() < latest || latest % WriteCounts.FAILURE_STEP == 0;
    }

    private static @Nullable Latest latest(
            @Nullable BrokerRegistration existing,
            RegisterBrokerRequest request,
            boolean hasAll,
            long heardWriteCount) {
        if (existing == null || !request.hasLatestRun() || request.getMissingReplicasTruncated()) {
            return null;
        }
        LatestRun latest = request.getLatestRun();
        List<Uuid> directories = MetadataRecords.uuids(latest.getLogDirsList()).stream()
                .filter(directory ->
                        !directory.equals(Uuid.ZERO) && existing.logDirs().contains(directory))
                .toList();
        Others others;
        if (latest.getOthersAreEmpty() && directories.containsAll(existing.logDirs())) {
            others = Others.EMPTY;
        } else {
            // A directory that failed is no longer in the registration.
            others = hasAll && !WriteCounts.showsFailure(latest.getRun().getWriteCount()) ? Others.WEAKER : Others.LOST;
        }
        return new Latest(
                end(existing, latest.getPreviousBrokerEpoch(), latest.getRun(), heardWriteCount),
                directories,
                toSet(Replica.allOf(latest.getReplicasList())),
                others);
    }

    /// The JDK's immutable sets probe linearly, which takes seconds with the consecutive hash codes of wide topics.
    private static Set<Replica> toSet(Stream<Replica> replicas) {
        return replicas.collect(Collectors.toCollection(HashSet::new));
    }

    private static End end(@Nullable BrokerRegistration existing, RegisterBrokerRequest request, long heardWriteCount) {
        if (request.getMissingReplicasTruncated()) {
            return End.REPLACED;
        }
        RunEvidence run = request.hasPreviousRun() ? request.getPreviousRun() : null;
        return end(existing, request.getPreviousBrokerEpoch(), run, heardWriteCount);
    }

    private static End end(
            @Nullable BrokerRegistration existing, long cleanEpoch, @Nullable RunEvidence run, long heardWriteCount) {
        if (existing != null && cleanEpoch == existing.epoch()) {
            return End.CLEAN;
        }
        if (run == null) {
            return End.UNKNOWN;
        }
        if (existing == null || cleanEpoch >= 0) {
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

    /// The same with the evidence that applies to one replica of the broker.
    PreviousRun forReplica(int brokerId, Uuid topicId, int partitionId, PartitionRegistration partition) {
        if (ends != null) {
            return withEnd(ends.of(new Replica(topicId, partitionId), partition.directory(brokerId)));
        }
        if (latest == null) {
            return this;
        }
        // The metadata names the target of a move before the log is there, so it can be in another directory.
        boolean isListed = latest.replicas().contains(new Replica(topicId, partitionId));
        if (!isListed && latest.others() == Others.LOST) {
            return withEnd(End.REPLACED);
        }
        Uuid directory = partition.directory(brokerId);
        boolean isInLatest = (isListed || latest.others() == Others.EMPTY)
                && (directory.equals(Uuid.ZERO) || latest.directories().contains(directory));
        return isInLatest ? withEnd(latest.end()) : this;
    }

    private PreviousRun withEnd(End other) {
        return new PreviousRun(other, directories, hasAllDirectories, missing, null, null, flushedTopics);
    }

    /// Whether the previous process may have acknowledged records without an fsync, whatever the topic's setting is.
    boolean skippedFsyncs(Uuid topicId) {
        return flushedTopics != null && !flushedTopics.contains(topicId);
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
        return end == End.CLEAN || end == End.KILLED || (flushed && end != End.UNMARKED && !directories.isEmpty());
    }
}
