package io.moldau.broker.component.share;

import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData;
import io.moldau.wire.message.ShareGroupDescribeRequestData;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Which topics some share groups do not read, according to their group coordinator. It stores a group's topics
/// in `__consumer_offsets`, so it knows them while a share coordinator is unavailable. Pure; immutable.
final class GroupTopics {
    static final GroupTopics UNKNOWN = new GroupTopics(Map.of(), Map.of());

    /// The requested topics that the coordinator knows and that this broker may describe. It leaves others out of a
    /// group's offsets without an error.
    private final Map<Uuid, String> visible;

    /// By group: the topics that it has state for, or that a member subscribes to.
    private final Map<String, Set<String>> read;

    private GroupTopics(Map<Uuid, String> visible, Map<String, Set<String>> read) {
        this.visible = visible;
        this.read = read;
    }

    static ShareGroupDescribeRequestData membersRequest(List<String> groups) {
        return new ShareGroupDescribeRequestData().setGroupIds(groups);
    }

    /// Its first entry names the topics, to find out which are visible. The others request all topics of a group.
    static DescribeShareGroupOffsetsRequestData offsetsRequest(List<String> groups, Collection<String> topics) {
        var request = new DescribeShareGroupOffsetsRequestData();
        request.groups()
                .add(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(groups.getFirst())
                        .setTopics(topics.stream()
                                .map(topic -> new DescribeShareGroupOffsetsRequestTopic()
                                        .setTopicName(topic)
                                        .setPartitions(List.of(0)))
                                .toList()));
        groups.forEach(group -> request.groups()
                .add(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(null)));
        return request;
    }

    /// @param offsets read after the members, since a member that has left in between may have left state behind
    static GroupTopics of(ShareGroupDescribeResponseData members, DescribeShareGroupOffsetsResponseData offsets) {
        var subscribed = new HashMap<String, Set<String>>();
        for (var group : members.groups()) {
            if (group.errorCode() == Errors.NONE.code() || group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
                var topics = new HashSet<String>();
                group.members().forEach(member -> topics.addAll(member.subscribedTopicNames()));
                subscribed.put(group.groupId(), topics);
            }
        }
        var visible = new HashMap<Uuid, String>();
        // An unknown or unauthorized topic comes without its id.
        offsets.groups().getFirst().topics().forEach(topic -> visible.put(topic.topicId(), topic.topicName()));
        var read = new HashMap<String, Set<String>>();
        for (var group : offsets.groups().subList(1, offsets.groups().size())) {
            Set<String> topics = subscribed.get(group.groupId());
            if (topics != null && group.errorCode() == Errors.NONE.code()) {
                group.topics().forEach(topic -> topics.add(topic.topicName()));
                read.put(group.groupId(), topics);
            }
        }
        return new GroupTopics(visible, read);
    }

    /// False if the group reads the topic, or nothing is known.
    boolean rulesOut(String groupId, Uuid topicId) {
        String name = visible.get(topicId);
        Set<String> topics = read.get(groupId);
        return name != null && topics != null && !topics.contains(name);
    }
}
