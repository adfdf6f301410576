package io.moldau.metadata.controller.op;

import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.LinkReports;
import io.moldau.metadata.controller.LinkReports.Link;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionChange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Replaces a running leader that too few replicas can reach for `min.insync.replicas`, if enough of them can reach
/// an eligible leader. The high watermark stands still below the minimum, so that one has all committed records.
///
/// Pure. An instance plans once.
public final class StrandedLeaders {

    private final MetadataImage image;
    private final ClusterImage cluster;
    private final TopicRules topicRules;
    private final Set<Link> recent;
    private final Set<Link> lasting;

    /// A follower would report these if they were broken: it fetches over them, or has probed them for a while.
    private final Set<Link> inUse = new HashSet<>();

    public StrandedLeaders(
            MetadataImage image, ControllerSettings settings, LinkReports broken, LinkReports working, long nowNanos) {
        this.image = image;
        this.cluster = image.cluster();
        this.topicRules = new TopicRules(image, settings);
        this.recent = Set.copyOf(broken.recent(nowNanos));
        this.lasting = Set.copyOf(broken.lasting(nowNanos));
        inUse.addAll(working.lasting(nowNanos));
        for (TopicImage topic : image.topics().topics()) {
            for (PartitionRegistration partition : topic.partitions().values()) {
                partition.isr().forEach(id -> inUse.add(new Link(id, partition.leader())));
            }
        }
    }

    /// The response is the number of leaders replaced.
    public ControllerResult<Integer> plan() {
        var elections = new ArrayList<MetadataRecord>();
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((id, partition) -> {
                if (partition.hasLeader()
                        && !partition.elr().isEmpty()
                        && elections.size() < BalanceLeaders.MAX_ELECTIONS) {
                    replace(topic, id, partition).ifPresent(elections::add);
                }
            });
        }
        List<MetadataRecord> records =
                elections.stream().flatMap(it -> Stream.of(it, nextEpoch(it))).toList();
        return ControllerResult.of(records, elections.size());
    }

    /// A replica that has missed an epoch copies aside what it truncates: here its records with `acks=1`.
    private static MetadataRecord nextEpoch(MetadataRecord election) {
        PartitionChangeRecord change = election.getPartitionChange();
        return MetadataRecords.of(PartitionChangeRecord.newBuilder()
                .setTopicId(change.getTopicId())
                .setPartitionId(change.getPartitionId())
                .setLeader(change.getLeader())
                .build());
    }

    private Optional<MetadataRecord> replace(TopicImage topic, int id, PartitionRegistration partition) {
        PartitionRules rules = topicRules.of(topic.name());
        int needed = rules.minIsr(partition.placed().countedReplicas(partition.replicas(), partition.addingReplicas()));
        List<Integer> running =
                partition.replicas().stream().filter(cluster::isActive).toList();
        List<Integer> disconnected = running.stream()
                .filter(replica -> lasting.contains(new Link(replica, partition.leader())))
                .toList();
        if (partition.isr().size() >= needed || running.size() - disconnected.size() >= needed) {
            return Optional.empty();
        }
        List<Integer> usable = disconnected.stream()
                .filter(replica -> rules.directories().isOnline(replica, partition.directory(replica))
                        && rules.directories().hasRoom(replica, partition.directory(replica)))
                .toList();
        return usable.stream()
                .filter(next ->
                        partition.elr().contains(next) && !cluster.mode(next).unreachable())
                .filter(next -> staysAway(partition.leader(), next))
                .filter(next -> usable.stream()
                                .filter(replica -> replica.equals(next) || canFollow(replica, next, partition))
                                .count()
                        >= needed)
                .findFirst()
                .flatMap(next -> new PartitionChange(partition, topic.id(), id, replica -> replica == next, rules)
                        .isr(List.of())
                        .build()
                        // A flushed topic would wait for reports, which would elect the same leader again.
                        .filter(record -> record.getPartitionChange().hasLeader()
                                && record.getPartitionChange().getLeader() == next));
    }

    /// After a fault in one direction, the former leader would rejoin the ISR and be elected again.
    private boolean staysAway(int leader, int next) {
        return cluster.mode(leader).unreachable() || lasting.contains(new Link(leader, next));
    }

    /// An election loses records with `acks=1`, so it needs evidence that the fault is not between all brokers.
    private boolean canFollow(int follower, int next, PartitionRegistration partition) {
        var link = new Link(follower, next);
        return !recent.contains(link)
                && (inUse.contains(link) || cluster.mode(partition.leader()).unreachable());
    }
}
