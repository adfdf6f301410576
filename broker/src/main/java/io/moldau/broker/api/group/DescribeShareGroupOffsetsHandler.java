package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.ShareGroupLags;
import io.moldau.broker.coordinator.runtime.Gather;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import java.util.ArrayList;
import java.util.List;

/// DescribeShareGroupOffsets, versions 0 and 1 (KIP-932): 1 tells the lag (KIP-1226).
final class DescribeShareGroupOffsetsHandler implements RequestHandler<DescribeShareGroupOffsetsRequestData> {

    private final ShareGroupLags lags;

    DescribeShareGroupOffsetsHandler(ShareGroupLags lags) {
        this.lags = lags;
    }

    @Override
    public void handle(RequestContext context, DescribeShareGroupOffsetsRequestData request) {
        Gather.<DescribeShareGroupOffsetsRequestGroup, DescribeShareGroupOffsetsResponseGroup>all(
                request.groups(),
                (group, answer) -> describe(context, group, answer),
                groups -> context.respond(new DescribeShareGroupOffsetsResponseData().setGroups(groups)));
    }

    /// Tells what the client may know: of groups and of topics that it may describe.
    private void describe(
            RequestContext context,
            DescribeShareGroupOffsetsRequestGroup group,
            Reply<DescribeShareGroupOffsetsResponseGroup> reply) {
        var rights = context.rights();
        if (!rights.allowGroup(AclOperation.DESCRIBE, group.groupId())) {
            reply.complete(ShareGroupLags.refused(group.groupId(), Errors.GROUP_AUTHORIZATION_FAILED));
            return;
        }
        var topics = group.topics();
        var refused = new ArrayList<DescribeShareGroupOffsetsResponseTopic>();
        if (topics != null) {
            var allowed = new ArrayList<DescribeShareGroupOffsetsRequestTopic>();
            for (var topic : topics) {
                if (rights.allowTopic(AclOperation.DESCRIBE, topic.topicName())) {
                    allowed.add(topic);
                } else {
                    refused.add(refused(topic));
                }
            }
            group.setTopics(allowed);
        }
        lags.describe(group, answer -> {
            // Where all are asked for, those the client may not know of are left out.
            List<DescribeShareGroupOffsetsResponseTopic> told = new ArrayList<>(answer.topics());
            told.removeIf(topic ->
                    topics == null && !rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topicName()));
            told.addAll(refused);
            reply.complete(answer.setTopics(told));
        });
    }

    private static DescribeShareGroupOffsetsResponseTopic refused(DescribeShareGroupOffsetsRequestTopic topic) {
        var error = Errors.TOPIC_AUTHORIZATION_FAILED;
        return new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new DescribeShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition)
                                .setErrorCode(error.code())
                                .setErrorMessage(error.defaultMessage()))
                        .toList());
    }
}
