package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import java.util.ArrayList;

/// DeleteShareGroupOffsets, version 0 (KIP-932): an empty share group forgets topics.
final class DeleteShareGroupOffsetsHandler implements RequestHandler<DeleteShareGroupOffsetsRequestData> {

    private final ShareGroupCoordinator coordinator;

    DeleteShareGroupOffsetsHandler(ShareGroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, DeleteShareGroupOffsetsRequestData request) {
        GroupApis.demand(context, AclOperation.DELETE, request.groupId());
        var allowed = new ArrayList<DeleteShareGroupOffsetsRequestTopic>();
        var refused = new ArrayList<DeleteShareGroupOffsetsResponseTopic>();
        for (var topic : request.topics()) {
            if (context.rights().allowTopic(AclOperation.READ, topic.topicName())) {
                allowed.add(topic);
            } else {
                refused.add(new DeleteShareGroupOffsetsResponseTopic()
                        .setTopicName(topic.topicName())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.defaultMessage()));
            }
        }
        coordinator.deleteOffsets(request.setTopics(allowed), response -> {
            if (response.errorCode() == Errors.NONE.code()) {
                response.responses().addAll(refused);
            }
            context.respond(response);
        });
    }
}
