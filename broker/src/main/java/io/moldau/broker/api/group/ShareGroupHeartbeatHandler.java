package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.coordinator.group.share.ShareMember;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;

/// ShareGroupHeartbeat, version 1 (KIP-932): members join a share group, go on and leave by it.
final class ShareGroupHeartbeatHandler implements RequestHandler<ShareGroupHeartbeatRequestData> {

    private final ShareGroupCoordinator coordinator;

    ShareGroupHeartbeatHandler(ShareGroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, ShareGroupHeartbeatRequestData request) {
        GroupApis.demand(context, AclOperation.READ, request.groupId());
        ShareMember.requireId(request.memberId());
        var names = request.subscribedTopicNames();
        if (names != null
                && !names.stream().allMatch(topic -> context.rights().allowTopic(AclOperation.DESCRIBE, topic))) {
            throw new ApiException(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        coordinator.heartbeat(GroupApis.member(context), request, context::respond);
    }
}
