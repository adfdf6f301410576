package io.moldau.metadata.controller;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ReplicaPosition;
import io.moldau.metadata.partition.LogPosition;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.ReportedLogs;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Where the logs of partitions without a leader end, as brokers report in their heartbeats. Kept only in the memory
/// of the active controller: brokers repeat their reports until the partition has a leader.
///
/// A report holds for one registration of its broker and one leader epoch of its partition, in which the log cannot
/// change. There is at most one for each replica in the metadata.
///
/// Pure. Owned by the controller's thread.
public final class ReplicaReports {

    private record Key(Uuid topicId, int partition) {}

    /// Once one replica has repeated its report for so long, a replica that is still recovering or offline is no longer
    /// waited for, unless it counts as complete.
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(8);

    /// As the high watermark of an entry before a partition's last, where earlier releases ignore it.
    private static final long INCOMPLETE = -1;

    /// @param firstNanos when the first report of this leader epoch arrived
    private record Report(int leaderEpoch, LogPosition position, boolean incomplete, long firstNanos, long lastNanos) {}

    /// @param sendsReports false for a broker of an older release
    private record Sender(long brokerEpoch, boolean sendsReports, Map<Key, Report> reports) {}

    private final Map<Integer, Sender> senders = new HashMap<>();

    /// The entries that precede the position of a log that has been truncated at a corrupt batch.
    ///
    /// @param recordEpochs those that would precede it otherwise. None means the same as the position itself
    public static List<ReplicaPosition> markIncomplete(List<ReplicaPosition> recordEpochs, ReplicaPosition position) {
        return (recordEpochs.isEmpty() ? List.of(position) : recordEpochs)
                .stream()
                        .map(it -> it.toBuilder().setHighWatermark(INCOMPLETE).build())
                        .toList();
    }

    /// Takes the reports of a heartbeat whose broker epoch is the registered one, and drops the broker's outdated ones.
    public void add(MetadataImage image, BrokerHeartbeatRequest heartbeat, long nowNanos) {
        int brokerId = heartbeat.getBrokerId();
        Sender sender = senders.get(brokerId);
        if (sender == null || sender.brokerEpoch() != heartbeat.getBrokerEpoch()) {
            sender = new Sender(heartbeat.getBrokerEpoch(), heartbeat.getReportsPositions(), new HashMap<>());
            senders.put(brokerId, sender);
            senders.keySet().removeIf(id -> image.cluster().broker(id) == null);
        }
        var recordEpochs = new HashMap<Key, List<LogPosition.EpochEnd>>();
        var incomplete = new HashSet<Key>();
        for (ReplicaPosition it : heartbeat.getPositionsList()) {
            var key = new Key(MetadataRecords.uuid(it.getTopicId()), it.getPartitionId());
            List<LogPosition.EpochEnd> earlier = recordEpochs.computeIfAbsent(key, _ -> new ArrayList<>(2));
            var position = new LogPosition(it.getLastEpoch(), it.getEndOffset(), it.getHighWatermark(), earlier);
            Report known = sender.reports().get(key);
            if (known == null || known.leaderEpoch() <= it.getLeaderEpoch()) {
                long first =
                        known != null && known.leaderEpoch() == it.getLeaderEpoch() ? known.firstNanos() : nowNanos;
                sender.reports()
                        .put(key, new Report(it.getLeaderEpoch(), position, incomplete.contains(key), first, nowNanos));
            }
            if (it.getHighWatermark() == INCOMPLETE) {
                incomplete.add(key);
            }
            if (earlier.size() < LogPosition.MAX_RECORD_EPOCHS) {
                earlier.add(new LogPosition.EpochEnd(it.getLastEpoch(), it.getEndOffset()));
            }
        }
        sender.reports().entrySet().removeIf(entry -> {
            PartitionRegistration partition = image.topics()
                    .partition(entry.getKey().topicId(), entry.getKey().partition());
            return partition == null
                    || partition.hasLeader()
                    || partition.leaderEpoch() != entry.getValue().leaderEpoch()
                    || !partition.replicas().contains(brokerId);
        });
    }

    /// What is known of the replicas of a partition without a leader.
    ///
    /// @param flushed whether its topic acknowledges records only after an fsync
    public ReportedLogs of(
            MetadataImage image, Uuid topicId, int partitionId, PartitionRegistration partition, boolean flushed) {
        var key = new Key(topicId, partitionId);
        var positions = new HashMap<Integer, LogPosition>();
        var expected = new HashSet<Integer>();
        var incomplete = new HashSet<Integer>();
        boolean olderRelease = false;
        boolean waitedEnough = false;
        for (int id : partition.replicas()) {
            Sender sender = senders.get(id);
            BrokerRegistration broker = image.cluster().broker(id);
            if (image.history().recovery().skips(id) && !image.cluster().isUnfenced(id)) {
                // An operator goes on without it: it counts as an empty log.
                positions.put(id, new LogPosition(-1, 0, 0));
                continue;
            }
            if (sender == null || broker == null || broker.epoch() != sender.brokerEpoch()) {
                continue;
            }
            Report report = sender.reports().get(key);
            // A fenced broker cannot report again, and its log is unchanged after two epochs without a leader.
            int oldest = partition.leaderEpoch() - (image.cluster().isUnfenced(id) ? 0 : 1);
            if (report != null && report.leaderEpoch() >= oldest && report.leaderEpoch() <= partition.leaderEpoch()) {
                positions.put(id, report.position());
                if (report.incomplete()) {
                    incomplete.add(id);
                }
                waitedEnough |= report.leaderEpoch() == partition.leaderEpoch()
                        && report.lastNanos() - report.firstNanos() >= MAX_WAIT_NANOS;
            } else if (sender.sendsReports()) {
                expected.add(id);
            } else {
                olderRelease = true;
            }
        }
        if (waitedEnough) {
            expected.removeIf(
                    id -> !partition.isr().contains(id) && !partition.elr().contains(id));
        }
        // Reports end the wait, and below this level a broker may never send any.
        boolean allReport = image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_10);
        return new ReportedLogs(
                positions, expected, olderRelease, flushed, flushed && allReport && !waitedEnough, incomplete);
    }

    public void clear() {
        senders.clear();
    }
}
