package io.moldau.broker.replica;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.controller.ReplicaReports;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.LocalReplicaChanges;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ReplicaPosition;
import io.moldau.metadata.partition.LogPosition;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// This broker's replicas of partitions without a leader. Their log ends go to the controller with the heartbeats, so
/// that it can elect the longest log where no replica is known to be complete; until it does, the hazard is raised.
///
/// Receives metadata on the loader's thread, after the replicas have. Thread-safe; a heartbeat reads no disk.
public final class LeaderlessReplicas implements MetadataPublisher {

    /// About 400 kB of a heartbeat. More replicas take turns.
    static final int MAX_REPORTS = 10_000;

    private static final String SUBJECT = "partitions";

    private final PartitionRegistry partitions;
    private final LogDirs logs;
    private final Hazards hazards;
    private final Runnable sendHeartbeat;
    private final EpochPreloads preloads;

    /// Guarded by `this`. Those that were reported longest ago come first.
    private final SequencedMap<TopicIdPartition, PartitionRegistration> leaderless = new LinkedHashMap<>();

    /// @param sendHeartbeat asks for a heartbeat without delay
    /// @param background may wait for the disk
    /// @param awaited likewise, for work that the loader waits for
    public LeaderlessReplicas(
            PartitionRegistry partitions,
            LogDirs logs,
            Hazards hazards,
            Runnable sendHeartbeat,
            Executor background,
            Executor awaited) {
        this.preloads = new EpochPreloads(background, awaited, sendHeartbeat);
        this.partitions = partitions;
        this.logs = logs;
        this.hazards = hazards;
        this.sendHeartbeat = sendHeartbeat;
    }

    @Override
    public String name() {
        return "leaderless replicas";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        LocalReplicaChanges changes = delta.topicsDelta().localChanges(partitions.localId());
        if (changes.isEmpty() && delta.clusterDelta().isEmpty()) {
            return;
        }
        // Outside the lock, which heartbeats need.
        var unread = new ArrayList<PartitionLog>();
        changes.followers().forEach((id, partition) -> {
            if (lacksCompleteReplica(partition)
                    && logs.get(id.topicPartition()) instanceof PartitionLog log
                    && needsEpochs(partition, log)) {
                unread.add(log);
            }
        });
        preloads.readNow(unread);
        update(changes, newImage);
    }

    /// Without them, a last epoch that has no records would outrank longer logs. A complete replica is not ranked.
    private boolean needsEpochs(PartitionRegistration partition, PartitionLog log) {
        return !partition.isr().contains(partitions.localId())
                && !partition.elr().contains(partitions.localId())
                && !log.knowsRecordEpochs();
    }

    private static boolean lacksCompleteReplica(PartitionRegistration partition) {
        return partition.isr().isEmpty() && partition.elr().isEmpty();
    }

    private synchronized void update(LocalReplicaChanges changes, MetadataImage newImage) {
        boolean changed = false;
        for (TopicIdPartition id : changes.deleted()) {
            leaderless.remove(id);
        }
        for (TopicIdPartition id : changes.leaders().keySet()) {
            changed |= leaderless.remove(id) != null;
        }
        for (Map.Entry<TopicIdPartition, PartitionRegistration> it :
                changes.followers().entrySet()) {
            if (it.getValue().hasLeader() || it.getValue().replicas().size() == 1) {
                changed |= leaderless.remove(it.getKey()) != null;
            } else {
                leaderless.putFirst(it.getKey(), it.getValue());
                changed = true;
            }
        }
        updateHazard(newImage);
        if (changed && !leaderless.isEmpty()) {
            sendHeartbeat.run();
        }
    }

    /// Adds the reports to a heartbeat that is about to be sent.
    public synchronized void addTo(BrokerHeartbeatRequest.Builder heartbeat) {
        heartbeat.setReportsPositions(true);
        var unread = new ArrayList<PartitionLog>();
        for (int left = Math.min(leaderless.size(), MAX_REPORTS);
                left > 0 && heartbeat.getPositionsCount() < MAX_REPORTS;
                left--) {
            var next = leaderless.pollFirstEntry();
            leaderless.putLast(next.getKey(), next.getValue());
            ReplicaPosition position = position(next.getKey(), next.getValue());
            if (position == null) {
                continue;
            }
            if (logs.get(next.getKey().topicPartition()) instanceof PartitionLog log) {
                if (needsEpochs(next.getValue(), log)) {
                    unread.add(log);
                    // Otherwise the report can expose a loss at an eligible leader, and must not be late for that.
                    if (lacksCompleteReplica(next.getValue()) && log.refusal() == null) {
                        continue;
                    }
                }
                List<ReplicaPosition> epochs = recordEpochs(position, log);
                heartbeat.addAllPositions(
                        logs.incompleteLogs().contains(next.getKey())
                                ? ReplicaReports.markIncomplete(epochs, position)
                                : epochs);
            }
            heartbeat.addPositions(position);
        }
        preloads.readLater(unread);
    }

    /// Stops reporting logs as incomplete whose replicas are in sync again or gone. Called periodically by a thread
    /// that may wait for the disk.
    ///
    /// @param brokerEpoch of this process. Metadata from before its registration shows the ISRs of the previous one
    public static void forgetRepaired(PartitionRegistry partitions, LogDirs logs, long brokerEpoch) {
        MetadataImage image = partitions.image();
        if (!(image.cluster().broker(partitions.localId()) instanceof BrokerRegistration broker)
                || broker.epoch() != brokerEpoch) {
            return;
        }
        logs.incompleteLogs().removeIf(id -> isSettled(id, broker.id(), image));
    }

    /// Whether the replica is in sync, or can no longer be elected with that log.
    static boolean isSettled(TopicIdPartition id, int brokerId, MetadataImage image) {
        PartitionRegistration partition = id.topicId().equals(Uuid.ZERO)
                ? image.topics().partition(id.topicPartition())
                : image.topics().partition(id.topicId(), id.partition());
        if (partition == null) {
            return !image.hasLiveOrTrashed(id.topicId())
                    && image.history().deletedTopics().contains(id.topicId());
        }
        return partition.hasLeader()
                && (partition.isr().contains(brokerId) || !partition.replicas().contains(brokerId));
    }

    /// Where the last epoch with records ends, and those before it that end above the high watermark. None if that
    /// adds nothing to the position. A log without readable records says so with the epoch -1.
    private static List<ReplicaPosition> recordEpochs(ReplicaPosition position, PartitionLog log) {
        if (position.getLastEpoch() < 0 || position.getEndOffset() == 0) {
            return List.of();
        }
        if (log.view().logStartOffset() == position.getEndOffset()
                || (log.refusal() != null && !log.knowsRecordEpochs())) {
            return List.of(position.toBuilder().setLastEpoch(-1).build());
        }
        var ends = new ArrayList<ReplicaPosition>();
        long end = position.getEndOffset();
        for (var entry : log.recordEpochs().entries().reversed()) {
            ends.addFirst(position.toBuilder()
                    .setLastEpoch(entry.epoch())
                    .setEndOffset(end)
                    .build());
            end = entry.startOffset();
            if (end <= position.getHighWatermark() || ends.size() == LogPosition.MAX_RECORD_EPOCHS) {
                break;
            }
        }
        return ends.equals(List.of(position)) ? List.of() : ends;
    }

    /// Null if the log may still change, or cannot be read and may be longer than the others.
    private @Nullable ReplicaPosition position(TopicIdPartition id, PartitionRegistration partition) {
        int leaderEpoch = partition.leaderEpoch();
        var position = ReplicaPosition.newBuilder()
                .setTopicId(MetadataRecords.id(id.topicId()))
                .setPartitionId(id.partition())
                .setLeaderEpoch(leaderEpoch);
        PartitionLog log = logs.get(id.topicPartition());
        if (log != null && log.refusal() != null) {
            if (logs.missingFolders().contains(id)) {
                return position.setLastEpoch(-1).build();
            }
            // Once it cannot be elected, its report shows whether another log can replace it.
            return log.isRefusedWithKnownEnd()
                            && log.topicId().equals(id.topicId())
                            && partition.directory(partitions.localId()).equals(PartitionRegistration.LOST)
                    ? endOf(log, log.highWatermark(), position)
                    : null;
        }
        if (!(partitions.get(id.topicPartition()) instanceof HostedPartition.Online(Partition it))
                || it.leaderEpoch() != leaderEpoch
                || !it.topicId().equals(id.topicId())) {
            return null;
        }
        return endOf(it.log(), it.highWatermark(), position);
    }

    private static ReplicaPosition endOf(PartitionLog log, long highWatermark, ReplicaPosition.Builder position) {
        return position.setLastEpoch(log.electionEpoch())
                .setEndOffset(log.view().logEndOffset())
                .setHighWatermark(highWatermark)
                .build();
    }

    private void updateHazard(MetadataImage image) {
        List<Map.Entry<TopicIdPartition, PartitionRegistration>> waiting = leaderless.entrySet().stream()
                .filter(it -> lacksCompleteReplica(it.getValue()))
                .toList();
        // A restore completes every replica from the store, and then elects the leaders itself.
        if (waiting.isEmpty() || image.backups().isRestoring()) {
            hazards.clear(Hazard.NO_COMPLETE_REPLICA, SUBJECT);
            return;
        }
        List<Integer> absent = waiting.stream()
                .flatMap(it -> it.getValue().replicas().stream())
                .distinct()
                .filter(id -> !image.cluster().isUnfenced(id) && id != partitions.localId())
                .sorted()
                .toList();
        for (var partition : waiting) {
            if (logs.get(partition.getKey().topicPartition()) instanceof PartitionLog log
                    && log.refusal() != null
                    && !logs.missingFolders().contains(partition.getKey())) {
                hazards.raise(
                        Hazard.NO_COMPLETE_REPLICA,
                        SUBJECT,
                        "The log of " + log.topicPartition() + " on broker " + partitions.localId() + " is corrupt,"
                                + " and no other replica is known to have its records. Restore the files in "
                                + log.directory() + " and restart this broker. An unclean election before that loses"
                                + " the records that only this log has, so unclean.leader.election.enable must be"
                                + " false when this broker stops. The cause: " + log.refusal());
                return;
            }
        }
        if (image.isRecoveryUnfinished()) {
            hazards.raise(
                    Hazard.NO_COMPLETE_REPLICA,
                    SUBJECT,
                    "After the recovery of the quorum, partitions get a leader once all their replicas have reported. "
                            + (absent.isEmpty()
                                    ? "If this persists, check for a failed log directory or a corrupt log with"
                                            + " 'moldau doctor'."
                                    : "Start the brokers " + absent + " with their data.")
                            + " Only if a broker's data is gone for good, 'moldau quorum recover --without-broker ID"
                            + " --confirm' goes on without it and loses the records that it alone has.");
            return;
        }
        TopicIdPartition example = waiting.stream()
                .map(Map.Entry::getKey)
                .min(Comparator.comparing(TopicIdPartition::topic).thenComparingInt(TopicIdPartition::partition))
                .orElseThrow();
        hazards.raise(
                Hazard.NO_COMPLETE_REPLICA,
                SUBJECT,
                "No replica of " + example.topicPartition()
                        + (waiting.size() > 1 ? " and " + (waiting.size() - 1) + " more partitions" : "")
                        + " is known to have every acknowledged record, after a power loss, a corrupt batch, or a"
                        + " replaced or restored disk."
                        + " The longest log is elected once all replicas have reported. "
                        + (absent.isEmpty()
                                ? "If this persists, check for a failed log directory or a corrupt log with 'moldau"
                                        + " doctor'."
                                : "Start the brokers " + absent + " with their data.")
                        + " Only if that data is gone for good, 'moldau configs set topic " + example.topic()
                        + " unclean.leader.election.enable=true' elects the longest available log and loses what it"
                        + " lacks; set it to false again afterwards. A last leader with a corrupt log has to be stopped"
                        + " for that.");
    }
}
