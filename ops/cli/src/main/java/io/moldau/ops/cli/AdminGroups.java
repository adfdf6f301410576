package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.cli.Cluster.GroupName;
import io.moldau.ops.report.GroupReport.Group;
import io.moldau.ops.report.GroupReport.Member;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/// Groups by the reference's admin client: those of consumers, of either protocol, and share groups, which have
/// requests of their own for the same things.
final class AdminGroups {

    private final Admin admin;
    private final AdminCalls calls;

    AdminGroups(Admin admin, AdminCalls calls) {
        this.admin = admin;
        this.calls = calls;
    }

    List<GroupName> all() {
        return calls.get("the list of groups", admin.listGroups().all()).stream()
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

    private boolean isShareGroup(String id) {
        return all().stream()
                .anyMatch(group -> group.id().equals(id) && group.type().equals("share"));
    }

    Group one(String id) {
        return isShareGroup(id) ? shareGroup(id) : consumerGroup(id);
    }

    private Group consumerGroup(String id) {
        var group = calls.get(
                "the description of group " + id,
                Objects.requireNonNull(admin.describeConsumerGroups(List.of(id))
                        .describedGroups()
                        .get(id)));
        Map<TopicPartition, Long> committed = new HashMap<>();
        calls.get(
                        "the committed offsets of group " + id,
                        admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata())
                .forEach((partition, offset) -> {
                    if (offset != null) {
                        committed.put(AdminCluster.ours(partition), offset.offset());
                    }
                });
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
                committed);
    }

    /// What it has committed is where its first record is that is not done with.
    private Group shareGroup(String id) {
        var group = calls.get(
                "the description of share group " + id,
                Objects.requireNonNull(
                        admin.describeShareGroups(List.of(id)).describedGroups().get(id)));
        Map<TopicPartition, Long> committed = new HashMap<>();
        calls.get(
                        "the offsets of share group " + id,
                        admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo(id))
                .forEach((partition, offset) -> {
                    if (offset != null && offset.startOffset() >= 0) {
                        committed.put(AdminCluster.ours(partition), offset.startOffset());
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
                committed);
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
