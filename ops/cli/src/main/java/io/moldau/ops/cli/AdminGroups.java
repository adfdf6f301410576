package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.cli.Cluster.GroupName;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.report.GroupReport.Group;
import io.moldau.ops.report.GroupReport.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/// Groups through Kafka's admin client, which has other requests for each type of group.
final class AdminGroups {

    private final Admin admin;
    private final AdminCalls calls;

    AdminGroups(Admin admin, AdminCalls calls) {
        this.admin = admin;
        this.calls = calls;
    }

    List<GroupName> all() {
        return named(calls.get("the list of groups", admin.listGroups().all()));
    }

    private static List<GroupName> named(Collection<GroupListing> groups) {
        return groups.stream()
                .map(group -> new GroupName(
                        group.groupId(),
                        group.type().map(AdminGroups::lowerCase).orElse(""),
                        group.protocol(),
                        group.groupState().map(GroupState::toString).orElse("")))
                .sorted(Comparator.comparing(GroupName::id))
                .toList();
    }

    private static String lowerCase(Object name) {
        return name.toString().toLowerCase(Locale.ROOT);
    }

    /// A broker that cannot list its groups does not stand in the way of the others' groups.
    private Optional<GroupName> listed(String id) {
        return named(calls.get("the list of groups", admin.listGroups().valid())).stream()
                .filter(group -> group.id().equals(id))
                .findFirst();
    }

    private boolean isShareGroup(String id) {
        return listed(id).filter(group -> group.type().equals("share")).isPresent();
    }

    Group one(String id) {
        return listed(id).map(this::one).orElseGet(() -> consumerGroup(id));
    }

    Group one(GroupName listed) {
        return switch (listed.type()) {
            case "share" -> shareGroup(listed.id());
            case "streams" -> streamsGroup(listed.id());
            default ->
                GroupReport.readsPartitions(listed.type(), listed.protocol())
                        ? consumerGroup(listed.id())
                        : otherGroup(listed.id());
        };
    }

    private <T> T described(String id, Map<String, KafkaFuture<T>> responses) {
        return calls.get("the description of group " + id, Objects.requireNonNull(responses.get(id)));
    }

    private Map<TopicPartition, Long> committed(String id) {
        Map<TopicPartition, Long> committed = new HashMap<>();
        calls.get(
                        "the committed offsets of group " + id,
                        admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata())
                .forEach((partition, offset) -> {
                    if (offset != null) {
                        committed.put(AdminCluster.ours(partition), offset.offset());
                    }
                });
        return committed;
    }

    /// Such as Kafka Connect's: the assignments are no partitions.
    private Group otherGroup(String id) {
        var group = described(id, admin.describeClassicGroups(List.of(id)).describedGroups());
        return new Group(
                id,
                "classic",
                group.state().toString(),
                group.protocolData(),
                coordinator(group.coordinator()),
                group.members().stream()
                        .map(member -> member(member.consumerId(), member.clientId(), member.host(), List.of()))
                        .sorted(Comparator.comparing(Member::id))
                        .toList(),
                committed(id),
                group.protocol(),
                Map.of());
    }

    /// An active task reads its partition of each source topic of its subtopology.
    private Group streamsGroup(String id) {
        var group = described(id, admin.describeStreamsGroups(List.of(id)).describedGroups());
        Map<String, List<String>> sources = new HashMap<>();
        group.subtopologies()
                .forEach(part -> sources.put(
                        part.subtopologyId(),
                        Stream.concat(part.sourceTopics().stream(), part.repartitionSourceTopics().keySet().stream())
                                .toList()));
        List<Member> members = new ArrayList<>();
        for (var member : group.members()) {
            Set<TopicPartition> assigned = new HashSet<>();
            for (var tasks : member.assignment().activeTasks()) {
                for (String topic : sources.getOrDefault(tasks.subtopologyId(), List.of())) {
                    tasks.partitions().forEach(partition -> assigned.add(new TopicPartition(topic, partition)));
                }
            }
            members.add(new Member(member.memberId(), member.clientId(), member.clientHost(), assigned));
        }
        members.sort(Comparator.comparing(Member::id));
        return new Group(
                id,
                "streams",
                group.groupState().toString(),
                "",
                coordinator(group.coordinator()),
                members,
                committed(id),
                "streams",
                Map.of());
    }

    private Group consumerGroup(String id) {
        var group = described(id, admin.describeConsumerGroups(List.of(id)).describedGroups());
        return new Group(
                id,
                lowerCase(group.type()),
                group.groupState().toString(),
                group.partitionAssignor(),
                coordinator(group.coordinator()),
                group.members().stream()
                        .map(member -> member(
                                member.consumerId(),
                                member.clientId(),
                                member.host(),
                                member.assignment().topicPartitions()))
                        .sorted(Comparator.comparing(Member::id))
                        .toList(),
                committed(id),
                group.isSimpleConsumerGroup() ? "" : "consumer",
                Map.of());
    }

    /// What it has committed is where its first record is that is not done with.
    private Group shareGroup(String id) {
        var group = calls.get(
                "the description of share group " + id,
                Objects.requireNonNull(
                        admin.describeShareGroups(List.of(id)).describedGroups().get(id)));
        Map<TopicPartition, Long> committed = new HashMap<>();
        Map<TopicPartition, Long> lags = new HashMap<>();
        calls.get(
                        "the offsets of share group " + id,
                        admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo(id))
                .forEach((partition, offset) -> {
                    if (offset != null && offset.startOffset() >= 0) {
                        committed.put(AdminCluster.ours(partition), offset.startOffset());
                        offset.lag().ifPresent(lag -> lags.put(AdminCluster.ours(partition), lag));
                    }
                });
        return new Group(
                id,
                "share",
                group.groupState().toString(),
                "",
                coordinator(group.coordinator()),
                group.members().stream()
                        .map(member -> member(
                                member.consumerId(),
                                member.clientId(),
                                member.host(),
                                member.assignment().topicPartitions()))
                        .sorted(Comparator.comparing(Member::id))
                        .toList(),
                committed,
                "share",
                lags);
    }

    private static int coordinator(@Nullable Node node) {
        return node == null ? -1 : node.id();
    }

    private static Member member(
            String id, String clientId, String host, Collection<org.apache.kafka.common.TopicPartition> assigned) {
        return new Member(
                id, clientId, host, assigned.stream().map(AdminCluster::ours).collect(Collectors.toSet()));
    }

    /// Groups of any kind.
    void delete(String id) {
        calls.get(
                "the deletion of group " + id,
                admin.deleteConsumerGroups(List.of(id)).all());
    }

    void move(String id, Map<TopicPartition, Long> offsets) {
        var change = "the change of the offsets of group " + id;
        if (isShareGroup(id)) {
            Map<org.apache.kafka.common.TopicPartition, Long> wanted = new HashMap<>();
            offsets.forEach((partition, offset) -> wanted.put(AdminCluster.theirs(partition), offset));
            calls.get(change, admin.alterShareGroupOffsets(id, wanted).all());
            return;
        }
        Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> wanted = new HashMap<>();
        offsets.forEach(
                (partition, offset) -> wanted.put(AdminCluster.theirs(partition), new OffsetAndMetadata(offset)));
        calls.get(change, admin.alterConsumerGroupOffsets(id, wanted).all());
    }
}
