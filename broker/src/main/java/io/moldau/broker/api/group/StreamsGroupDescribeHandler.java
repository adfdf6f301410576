package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.metadata.AuthorizedOperations;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.StreamsGroupDescribeRequestData;
import io.moldau.wire.message.StreamsGroupDescribeResponseData;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.DescribedGroup;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.TopicInfo;
import java.util.ArrayList;
import java.util.stream.Stream;

/// StreamsGroupDescribe, versions 0 and 1 (KIP-1071): 1 can ask for a description of the topology (KIP-1331).
final class StreamsGroupDescribeHandler implements RequestHandler<StreamsGroupDescribeRequestData> {

    private final GroupCoordinator coordinator;

    StreamsGroupDescribeHandler(GroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, StreamsGroupDescribeRequestData request) {
        var asked = new ArrayList<String>();
        var answers = new ArrayList<DescribedGroup>();
        for (var group : request.groupIds()) {
            if (context.rights().allowGroup(AclOperation.DESCRIBE, group)) {
                asked.add(group);
            } else {
                answers.add(refused(group, Errors.GROUP_AUTHORIZATION_FAILED));
            }
        }
        coordinator.describeStreams(asked, request.includeTopologyDescription(), groups -> {
            for (var group : groups) {
                if (request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                    group.setAuthorizedOperations(AuthorizedOperations.ofGroup(context.rights(), group.groupId()));
                }
                answers.add(
                        mayKnowTopics(context, group)
                                ? group
                                : refused(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED)
                                        .setErrorMessage("The group uses topics that this user may not describe."));
            }
            context.respond(new StreamsGroupDescribeResponseData().setGroups(answers));
        });
    }

    private static DescribedGroup refused(String group, Errors error) {
        return new DescribedGroup().setGroupId(group).setErrorCode(error.code());
    }

    /// Whether the client may know of every topic that the application uses.
    private static boolean mayKnowTopics(RequestContext context, DescribedGroup group) {
        var topology = group.topology();
        var parts = topology == null ? null : topology.subtopologies();
        return parts == null
                || parts.stream()
                        .flatMap(part -> Stream.of(
                                        part.sourceTopics().stream(),
                                        part.repartitionSinkTopics().stream(),
                                        part.repartitionSourceTopics().stream().map(TopicInfo::name),
                                        part.stateChangelogTopics().stream().map(TopicInfo::name))
                                .flatMap(topics -> topics))
                        .distinct()
                        .allMatch(topic -> context.rights().allowTopic(AclOperation.DESCRIBE, topic));
    }
}
