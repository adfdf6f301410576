package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.metadata.AuthorizedOperations;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.ShareGroupDescribeRequestData;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import io.moldau.wire.message.ShareGroupDescribeResponseData.DescribedGroup;
import io.moldau.wire.message.ShareGroupDescribeResponseData.TopicPartitions;
import java.util.ArrayList;

/// ShareGroupDescribe, version 1 (KIP-932).
final class ShareGroupDescribeHandler implements RequestHandler<ShareGroupDescribeRequestData> {

    private final ShareGroupCoordinator coordinator;

    ShareGroupDescribeHandler(ShareGroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, ShareGroupDescribeRequestData request) {
        var asked = new ArrayList<String>();
        var answers = new ArrayList<DescribedGroup>();
        for (var group : request.groupIds()) {
            if (context.rights().allowGroup(AclOperation.DESCRIBE, group)) {
                asked.add(group);
            } else {
                answers.add(
                        new DescribedGroup().setGroupId(group).setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
            }
        }
        coordinator.describe(asked, groups -> {
            for (var group : groups) {
                answers.add(
                        mayKnowTopics(context, group)
                                ? withOperations(context, request, group)
                                : new DescribedGroup()
                                        .setGroupId(group.groupId())
                                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                                        .setErrorMessage(ConsumerGroupDescribeHandler.HIDDEN_TOPICS));
            }
            context.respond(new ShareGroupDescribeResponseData().setGroups(answers));
        });
    }

    private static DescribedGroup withOperations(
            RequestContext context, ShareGroupDescribeRequestData request, DescribedGroup group) {
        return request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()
                ? group.setAuthorizedOperations(AuthorizedOperations.ofGroup(context.rights(), group.groupId()))
                : group;
    }

    /// Whether the client may know of every topic that members have.
    private static boolean mayKnowTopics(RequestContext context, DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(TopicPartitions::topicName)
                .distinct()
                .allMatch(topic -> context.rights().allowTopic(AclOperation.DESCRIBE, topic));
    }
}
