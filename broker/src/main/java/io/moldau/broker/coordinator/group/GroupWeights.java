package io.moldau.broker.coordinator.group;

import static io.moldau.broker.coordinator.runtime.ShardMemory.ofText;

import io.moldau.broker.coordinator.group.consumer.PartitionEpochs;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicConfig;
import io.moldau.broker.coordinator.group.streams.HeldTasks;
import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.runtime.ShardMemory;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.wire.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.protocol.SizeCounter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Estimates the heap of groups and offsets, on the high side. Pure.
final class GroupWeights {
    /// A group without members, with its entries in the shard's tables and the table of its offsets.
    static final int GROUP_BYTES = 900;

    /// A member, with its timers and a request that waits.
    static final int MEMBER_BYTES = 800;

    private static final int OFFSET_BYTES = 160;
    /// An entry of a set or map with a small value.
    private static final int ENTRY_BYTES = 56;
    /// A collection of a topic's partitions.
    private static final int TOPIC_BYTES = 160;
    /// Heap for each byte on the wire: short strings and small collections cost many times their content.
    private static final int WIRE_WEIGHT = 4;

    private GroupWeights() {}

    static long ofOffset(TopicPartition partition, CommittedOffset offset) {
        return ofOffset(partition.topic(), offset.metadata());
    }

    static long ofOffset(String topic, @Nullable String metadata) {
        return OFFSET_BYTES + ShardMemory.ofTopic(topic) + ofText(metadata);
    }

    /// What a request may leave behind in its group.
    static long ofRequest(Message request) {
        var size = new SizeCounter();
        request.write(size, request.highestSupportedVersion());
        return (long) WIRE_WEIGHT * size.size();
    }

    static long of(Group group, StreamsGroupMemory streams) {
        // Each table, and each member's timer, may have its own copy of the id.
        long id = ofText(group.groupId());
        return GROUP_BYTES
                + 2 * id
                + group.size() * (MEMBER_BYTES + id)
                + switch (group) {
                    case ClassicGroup it -> ofClassic(it);
                    case ConsumerGroup it -> ofConsumer(it);
                    case ShareGroup it -> ofShare(it);
                    case StreamsGroup it -> ofStreams(it, streams);
                };
    }

    private static long ofClassic(ClassicGroup group) {
        long bytes = ofText(group.protocolType()) + ofText(group.protocolName());
        for (var member : group.members()) {
            bytes += ofText(member.memberId())
                    + ofText(member.groupInstanceId())
                    + ofText(member.clientId())
                    + ofText(member.protocolType())
                    + ofProtocols(member.protocols())
                    + member.assignment().length;
        }
        bytes += group.pendingIdBytes() + group.pendingJoinCount() * (MEMBER_BYTES / 2 + ofText(group.groupId()));
        Set<String> topics = group.subscribedTopics();
        return bytes + (topics == null ? 0 : ofNames(topics));
    }

    static long ofProtocols(List<JoinGroupRequestProtocol> protocols) {
        long bytes = 0;
        for (var protocol : protocols) {
            bytes += 2 * ENTRY_BYTES + ofText(protocol.name()) + protocol.metadata().length;
        }
        return bytes;
    }

    private static long ofConsumer(ConsumerGroup group) {
        long bytes = (long) ENTRY_BYTES * group.members().topics().size();
        for (var member : group.members().all()) {
            var metadata = member.metadata();
            bytes += 3 * ofText(member.id())
                    + ofText(metadata.instanceId())
                    + ofText(metadata.rackId())
                    + ofText(metadata.clientId())
                    + ofText(metadata.regex())
                    + ofNames(metadata.topics())
                    + (metadata.classic() == null
                            ? 0
                            : ofProtocols(metadata.classic().protocols()))
                    + ofOwned(member.current().assigned())
                    + ofOwned(member.current().pendingRevocation());
        }
        for (var regex : group.regexes().values()) {
            bytes += TOPIC_BYTES + ofNames(regex.topics());
        }
        return bytes + ofTargets(group.targets());
    }

    /// Each partition is also in the group's table of owners.
    private static long ofOwned(PartitionEpochs partitions) {
        long bytes = 0;
        for (var ofTopic : partitions.byTopic().values()) {
            bytes += TOPIC_BYTES + 2L * ENTRY_BYTES * ofTopic.size();
        }
        return bytes;
    }

    private static long ofShare(ShareGroup group) {
        long bytes = 0;
        for (var member : group.members().values()) {
            var metadata = member.metadata();
            bytes += 3 * ofText(member.id())
                    + ofText(metadata.rackId())
                    + ofText(metadata.clientId())
                    + ofNames(metadata.topics())
                    + ofPartitions(member.assignment().partitions());
        }
        for (var topics :
                List.of(group.partitions().initializing(), group.partitions().initialized())) {
            for (var topic : topics.values()) {
                bytes += TOPIC_BYTES
                        + ofText(topic.name())
                        + (long) ENTRY_BYTES * topic.partitions().size();
            }
        }
        return bytes + ofTargets(group.targets());
    }

    private static long ofStreams(StreamsGroup group, StreamsGroupMemory memory) {
        long bytes = group.topology() == null ? 0 : ofTopology(group.topology());
        long tasks = 0;
        for (var member : group.members().values()) {
            var metadata = member.metadata();
            bytes += 3 * ofText(member.id())
                    + ofText(metadata.instanceId())
                    + ofText(metadata.rackId())
                    + ofText(metadata.clientId())
                    + ofText(metadata.processId())
                    + (metadata.endpoint() == null
                            ? 0
                            : ofText(metadata.endpoint().host()))
                    + ofNames(metadata.clientTags().keySet())
                    + ofNames(metadata.clientTags().values());
            var offsets = memory.offsets(group.groupId(), member.id());
            tasks += count(member.current().assigned())
                    + count(member.current().pendingRevocation())
                    + offsets.offsets().size()
                    + offsets.endOffsets().size();
        }
        for (var target : group.targets().values()) {
            tasks += target.active().size()
                    + target.standby().size()
                    + target.warmup().size();
        }
        return bytes + 2L * ENTRY_BYTES * tasks;
    }

    private static int count(HeldTasks tasks) {
        return tasks.active().size() + tasks.standby().size() + tasks.warmup().size();
    }

    /// With the plan of topics that is derived from it.
    private static long ofTopology(StreamsTopology topology) {
        long bytes = 0;
        for (var part : topology.subtopologies().values()) {
            bytes += 3 * TOPIC_BYTES
                    + 2 * ofText(part.subtopologyId())
                    + ofNames(part.sourceTopics())
                    + ofNames(part.sourceTopicRegex())
                    + ofNames(part.repartitionSinkTopics());
            for (var topics : List.of(part.stateChangelogTopics(), part.repartitionSourceTopics())) {
                for (var topic : topics) {
                    bytes += 2 * (TOPIC_BYTES + ofText(topic.name()));
                    for (var setting : topic.topicConfigs() == null ? List.<TopicConfig>of() : topic.topicConfigs()) {
                        bytes += ENTRY_BYTES + ofText(setting.key()) + ofText(setting.value());
                    }
                }
            }
            for (var copartitioned : part.copartitionGroups()) {
                bytes += TOPIC_BYTES
                        + (long) ENTRY_BYTES
                                * (copartitioned.sourceTopics().size()
                                        + copartitioned.sourceTopicRegex().size()
                                        + copartitioned
                                                .repartitionSourceTopics()
                                                .size());
            }
        }
        return bytes;
    }

    private static long ofTargets(Map<String, Map<Uuid, Set<Integer>>> targets) {
        long bytes = 0;
        for (var target : targets.values()) {
            bytes += ofPartitions(target);
        }
        return bytes;
    }

    private static long ofPartitions(Map<Uuid, Set<Integer>> partitions) {
        long bytes = 0;
        for (var ofTopic : partitions.values()) {
            bytes += TOPIC_BYTES + (long) ENTRY_BYTES * ofTopic.size();
        }
        return bytes;
    }

    private static long ofNames(Collection<String> names) {
        long bytes = 0;
        for (String name : names) {
            bytes += ENTRY_BYTES / 2 + ofText(name);
        }
        return bytes;
    }
}
