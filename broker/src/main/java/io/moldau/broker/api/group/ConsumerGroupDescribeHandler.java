package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.metadata.AuthorizedOperations;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.ConsumerGroupDescribeRequestData;
import io.moldau.wire.message.ConsumerGroupDescribeResponseData;
import io.moldau.wire.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import io.moldau.wire.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import java.util.ArrayList;
import java.util.stream.Stream;

/// ConsumerGroupDescribe, versions 0 and 1 (KIP-848): 1 tells which protocol a member speaks (KIP-1099).
final class ConsumerGroupDescribeHandler implements RequestHandler<ConsumerGroupDescribeRequestData> {

    static final String HIDDEN_TOPICS =
            "The group uses a topic that you may not describe. Ask for DESCRIBE on all its topics.";

    private final GroupCoordinator coordinator;

    ConsumerGroupDescribeHandler(GroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, ConsumerGroupDescribeRequestData request) {
        var asked = new ArrayList<String>();
        var answers = new ArrayList<DescribedGroup>();
        for (var group : request.groupIds()) {
            if (context.rights().allowGroup(AclOperation.DESCRIBE, group)) {
                asked.add(group);
            } else {
                answers.add(refused(group, Errors.GROUP_AUTHORIZATION_FAILED));
            }
        }
        coordinator.describeConsumers(asked, groups -> {
            if (request.includeAuthorizedOperations()) {
                for (var group : groups) {
                    if (group.errorCode() == Errors.NONE.code()) {
                        group.setAuthorizedOperations(AuthorizedOperations.ofGroup(context.rights(), group.groupId()));
                    }
                }
            }
            for (var group : groups) {
                answers.add(
                        mayKnowTopics(context, group)
                                ? group
                                : refused(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED)
                                        .setErrorMessage(HIDDEN_TOPICS));
            }
            context.respond(new ConsumerGroupDescribeResponseData().setGroups(answers));
        });
    }

    private static DescribedGroup refused(String group, Errors error) {
        return new DescribedGroup().setGroupId(group).setErrorCode(error.code()).setErrorMessage(null);
    }

    /// Whether the client may know of every topic that members have or are to have.
    private static boolean mayKnowTopics(RequestContext context, DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(TopicPartitions::topicName)
                .distinct()
                .allMatch(topic -> context.rights().allowTopic(AclOperation.DESCRIBE, topic));
    }
}
