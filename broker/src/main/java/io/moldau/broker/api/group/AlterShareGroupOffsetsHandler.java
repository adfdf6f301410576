package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import java.util.ArrayList;

/// AlterShareGroupOffsets, version 0 (KIP-932): where an empty share group goes on.
final class AlterShareGroupOffsetsHandler implements RequestHandler<AlterShareGroupOffsetsRequestData> {

    private final ShareGroupCoordinator coordinator;

    AlterShareGroupOffsetsHandler(ShareGroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, AlterShareGroupOffsetsRequestData request) {
        GroupApis.demand(context, AclOperation.READ, request.groupId());
        var allowed = new ArrayList<AlterShareGroupOffsetsRequestTopic>();
        var refused = new ArrayList<AlterShareGroupOffsetsResponseTopic>();
        for (var topic : request.topics()) {
            if (context.rights().allowTopic(AclOperation.READ, topic.topicName())) {
                allowed.add(topic);
            } else {
                refused.add(refused(topic));
            }
        }
        coordinator.alterOffsets(request.setTopics(allowed), response -> {
            if (response.errorCode() == Errors.NONE.code()) {
                response.responses().addAll(refused);
            }
            context.respond(response);
        });
    }

    private static AlterShareGroupOffsetsResponseTopic refused(AlterShareGroupOffsetsRequestTopic topic) {
        var error = Errors.TOPIC_AUTHORIZATION_FAILED;
        return new AlterShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code())
                                .setErrorMessage(error.defaultMessage()))
                        .toList());
    }
}
