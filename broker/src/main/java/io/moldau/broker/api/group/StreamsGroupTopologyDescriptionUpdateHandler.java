package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateResponseData;

/// StreamsGroupTopologyDescriptionUpdate, version 0 (KIP-1331): what an application does, for administrators to see.
///
/// @param enabled where not, it is refused as by a Kafka broker without a plug-in for descriptions
record StreamsGroupTopologyDescriptionUpdateHandler(GroupCoordinator coordinator, boolean enabled)
        implements RequestHandler<StreamsGroupTopologyDescriptionUpdateRequestData> {
    @Override
    public void handle(RequestContext context, StreamsGroupTopologyDescriptionUpdateRequestData request) {
        GroupApis.demand(context, AclOperation.READ, request.groupId());
        if (!enabled) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    "Topology descriptions are disabled: set" + " moldau.streams.topology.descriptions.max.bytes.");
        }
        coordinator.storeTopologyDescription(
                request,
                error -> context.respond(new StreamsGroupTopologyDescriptionUpdateResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message())));
    }
}
