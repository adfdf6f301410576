package io.moldau.broker.lifecycle;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.Uuid;
import io.moldau.log.dir.DirectoryRun;
import io.moldau.log.dir.LatestDirectories;
import io.moldau.log.dir.LeaderEpochMark;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.RunMarks;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.LatestRun;
import io.moldau.metadata.message.LogDirEvidence;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.ReplicaId;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.message.TopicIds;
import io.moldau.metadata.message.TopicReplicas;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Gives the controller what it needs to decide whether this broker still has the records that its previous process
/// acknowledged, and leaves the same evidence for the next process ([RunMarks]).
///
/// Must receive metadata before the replicas do, so that the mark is on disk before any record of this registration.
/// Thread-safe.
public final class DirectoryEvidence implements MetadataPublisher {

    /// About 250 kB of a registration. With more, every replica of the broker counts as lost.
    private static final int MAX_MISSING = 10_000;

    /// So many logs fit the smallest frame limit of a controller. The rest count as lost if a directory is.
    static final int MAX_LISTED = 200_000;

    /// So many topic ids fit beside those logs. The rest count as not flushed.
    static final int MAX_FLUSHED_TOPICS = 100_000;

    private final int brokerId;
    private final Uuid incarnation;
    private final LogDirs logs;
    /// Released at the registration, which outdates it.
    private volatile List<LogDirEvidence> directories;
    /// The same in the form of level 6.
    private volatile @Nullable LatestRun latestRun;

    /// @param incarnation this process registers with
    /// @param logs that have just been opened
    /// @param directoryIds by absolute path
    public DirectoryEvidence(int brokerId, Uuid incarnation, LogDirs logs, Map<Path, Uuid> directoryIds) {
        this.brokerId = brokerId;
        this.incarnation = incarnation;
        this.logs = logs;
        this.directories = describe(logs, directoryIds);
        this.latestRun =
                logs.inventory().map(latest -> toMessage(latest, directoryIds)).orElse(null);
    }

    public void addTo(RegisterBrokerRequest.Builder registration) {
        RunMarks.Previous previous = logs.runMarks().previous();
        registration
                .setPreviousRun(toMessage(previous))
                .addAllLogDirEvidence(directories)
                .setMissingReplicasTruncated(logs.missingFolders().size() > MAX_MISSING);
        if (previous.wasInvalidated()) {
            registration.setAbandonedLeaderEpoch(Math.max(
                    logs.highestLeaderEpoch(), logs.runMarks().leaderEpoch().get()));
        }
        if (latestRun instanceof LatestRun latest) {
            registration.setLatestRun(latest);
        }
        logs.runMarks().flushedTopics().previous().ifPresent(ids -> registration.setFlushedTopics(toMessage(ids)));
        logs.missingFolders().stream().limit(MAX_MISSING).forEach(id -> registration.addMissingReplicas(toMessage(id)));
    }

    static LatestRun toMessage(LatestDirectories latest, Map<Path, Uuid> directoryIds) {
        var message = LatestRun.newBuilder()
                .setPreviousBrokerEpoch(latest.previousBrokerEpoch())
                .setRun(toMessage(latest.previous()))
                .setOthersAreEmpty(latest.othersAreEmpty());
        directoryIds.forEach((path, id) -> {
            if (latest.paths().contains(path)) {
                message.addLogDirs(MetadataRecords.id(id));
            }
        });
        return message.addAllReplicas(
                        byTopic(latest.replicas().stream().limit(MAX_LISTED).toList()))
                .build();
    }

    private static List<LogDirEvidence> describe(LogDirs logs, Map<Path, Uuid> directoryIds) {
        var described = new ArrayList<LogDirEvidence>();
        int remaining = MAX_LISTED;
        for (DirectoryRun run : logs.runMarks().directoryRuns()) {
            List<TopicIdPartition> found = logs.withTrash()
                    .filter(log -> log.logDir().equals(run.path()))
                    .map(log -> new TopicIdPartition(log.topicId(), log.topicPartition()))
                    .toList();
            List<TopicIdPartition> listed = found.stream()
                    .filter(id -> !id.topicId().equals(Uuid.ZERO))
                    .limit(remaining)
                    .toList();
            remaining -= listed.size();
            described.add(LogDirEvidence.newBuilder()
                    .setLogDir(MetadataRecords.id(directoryIds.getOrDefault(run.path(), Uuid.ZERO)))
                    .setCleanEpoch(run.cleanEpoch())
                    .setRun(toMessage(run.previous()))
                    .setRemounted(run.remounted())
                    .setHasWitness(run.hasWitness())
                    .setFsyncInterval(run.fsyncInterval())
                    .addAllReplicas(byTopic(listed))
                    .setHasUnlisted(listed.size() < found.size())
                    .build());
        }
        return described;
    }

    private static List<TopicReplicas> byTopic(List<TopicIdPartition> replicas) {
        var topics = new LinkedHashMap<Uuid, TopicReplicas.Builder>();
        for (TopicIdPartition id : replicas) {
            topics.computeIfAbsent(
                            id.topicId(), it -> TopicReplicas.newBuilder().setTopicId(MetadataRecords.id(it)))
                    .addPartitionIds(id.partition());
        }
        return topics.values().stream().map(TopicReplicas.Builder::build).toList();
    }

    static TopicIds toMessage(Set<Uuid> flushedTopics) {
        return TopicIds.newBuilder()
                .addAllIds(MetadataRecords.ids(
                        flushedTopics.stream().limit(MAX_FLUSHED_TOPICS).toList()))
                .build();
    }

    private static RunEvidence toMessage(RunMarks.Previous previous) {
        return RunEvidence.newBuilder()
                .setBrokerEpoch(previous.brokerEpoch())
                .setSameBoot(previous.sameBoot())
                .setSameFiles(previous.sameFiles())
                .setWriteCount(previous.writeCount())
                .build();
    }

    private static ReplicaId toMessage(TopicIdPartition id) {
        return ReplicaId.newBuilder()
                .setTopicId(MetadataRecords.id(id.topicId()))
                .setPartitionId(id.partition())
                .build();
    }

    public void addTo(BrokerHeartbeatRequest.Builder heartbeat) {
        heartbeat.setWriteCount(logs.runMarks().writeCount());
    }

    @Override
    public String name() {
        return "directory evidence";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        BrokerRegistration broker = newImage.cluster().broker(brokerId);
        if (broker != null && broker.incarnationId().equals(incarnation)) {
            logs.runMarks().registered(broker.epoch());
            directories = List.of();
            latestRun = null;
        }
        delta.topicsDelta().changedPartitions().forEach((topicId, partitions) -> {
            for (int partition : partitions) {
                if (newImage.topics().partition(topicId, partition) instanceof PartitionRegistration changed) {
                    markGeneration(changed.leaderEpoch());
                }
            }
        });
    }

    /// Accepted metadata skips to the next generation of leader epochs, so only a new generation needs a write.
    private void markGeneration(int leaderEpoch) {
        LeaderEpochMark mark = logs.runMarks().leaderEpoch();
        if (EpochGenerations.differ(Math.max(mark.get(), 0), leaderEpoch)) {
            mark.raise(leaderEpoch);
        }
    }
}
