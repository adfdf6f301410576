package io.moldau.ops.state;

import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.ops.report.GroupReport.Member;
import io.moldau.wire.message.ConsumerGroupDescribeResponseData;
import io.moldau.wire.message.ConsumerProtocolAssignment;
import io.moldau.wire.message.DescribeGroupsResponseData;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import io.moldau.wire.message.StreamsGroupDescribeResponseData;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.MalformedMessageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// State and members of a group of any type, from the response that describes that type. Entries with an error
/// are left out. A value.
record GroupDescription(String id, String state, String assignor, List<Member> members) {

    GroupDescription {
        members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
    }

    /// `Dead` is how this request describes a group that has been deleted, or has changed its type, since it
    /// was listed.
    static List<GroupDescription> ofClassic(List<DescribeGroupsResponseData.DescribedGroup> groups) {
        return groups.stream()
                .filter(group -> group.errorCode() == Errors.NONE.code()
                        && !group.groupState().equals("Dead"))
                .map(group -> new GroupDescription(
                        group.groupId(),
                        group.groupState(),
                        group.protocolData(),
                        group.members().stream()
                                .map(member -> new Member(
                                        member.memberId(),
                                        member.clientId(),
                                        member.clientHost(),
                                        group.protocolType().equals("consumer")
                                                ? assigned(member.memberAssignment())
                                                : Set.of()))
                                .toList()))
                .toList();
    }

    /// Empty also for a member that uses this field for something of its own.
    private static Set<TopicPartition> assigned(byte[] assignment) {
        if (assignment.length < Short.BYTES) {
            return Set.of();
        }
        var in = new ByteBufferReadable(ByteBuffer.wrap(assignment));
        try {
            int version = Math.min(in.readShort(), ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
            return version < 0
                    ? Set.of()
                    : new ConsumerProtocolAssignment(in, (short) version)
                            .assignedPartitions().stream()
                                    .flatMap(topic -> partitions(topic.topic(), topic.partitions()))
                                    .collect(Collectors.toSet());
        } catch (MalformedMessageException e) {
            return Set.of();
        }
    }

    static List<GroupDescription> ofConsumers(List<ConsumerGroupDescribeResponseData.DescribedGroup> groups) {
        return groups.stream()
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .map(group -> new GroupDescription(
                        group.groupId(),
                        group.groupState(),
                        group.assignorName(),
                        group.members().stream()
                                .map(member -> new Member(
                                        member.memberId(),
                                        member.clientId(),
                                        member.clientHost(),
                                        member.assignment().topicPartitions().stream()
                                                .flatMap(topic -> partitions(topic.topicName(), topic.partitions()))
                                                .collect(Collectors.toSet())))
                                .toList()))
                .toList();
    }

    static List<GroupDescription> ofShares(List<ShareGroupDescribeResponseData.DescribedGroup> groups) {
        return groups.stream()
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .map(group -> new GroupDescription(
                        group.groupId(),
                        group.groupState(),
                        group.assignorName(),
                        group.members().stream()
                                .map(member -> new Member(
                                        member.memberId(),
                                        member.clientId(),
                                        member.clientHost(),
                                        member.assignment().topicPartitions().stream()
                                                .flatMap(topic -> partitions(topic.topicName(), topic.partitions()))
                                                .collect(Collectors.toSet())))
                                .toList()))
                .toList();
    }

    static List<GroupDescription> ofStreams(List<StreamsGroupDescribeResponseData.DescribedGroup> groups) {
        return groups.stream()
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .map(GroupDescription::ofStreams)
                .toList();
    }

    /// An active task reads its partition of each source topic of its subtopology.
    private static GroupDescription ofStreams(StreamsGroupDescribeResponseData.DescribedGroup group) {
        Map<String, List<String>> sources = new HashMap<>();
        var topology = group.topology();
        var subtopologies = topology == null ? null : topology.subtopologies();
        if (subtopologies != null) {
            for (var subtopology : subtopologies) {
                List<String> topics = new ArrayList<>(subtopology.sourceTopics());
                subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
                sources.put(subtopology.subtopologyId(), topics);
            }
        }
        return new GroupDescription(
                group.groupId(),
                group.groupState(),
                "",
                group.members().stream()
                        .map(member -> new Member(
                                member.memberId(),
                                member.clientId(),
                                member.clientHost(),
                                member.assignment().activeTasks().stream()
                                        .flatMap(
                                                tasks -> sources.getOrDefault(tasks.subtopologyId(), List.of()).stream()
                                                        .flatMap(topic -> partitions(topic, tasks.partitions())))
                                        .collect(Collectors.toSet())))
                        .toList());
    }

    private static Stream<TopicPartition> partitions(String topic, List<Integer> partitions) {
        return partitions.stream().map(partition -> new TopicPartition(topic, partition));
    }
}
