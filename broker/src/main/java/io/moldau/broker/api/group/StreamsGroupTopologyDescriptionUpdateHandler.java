package io.moldau.broker.api.group;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData;

/// StreamsGroupTopologyDescriptionUpdate, version 0 (KIP-1331): a description of what an application does, for a
/// plug-in
/// of the broker to keep. There are no plug-ins here, so it is refused, as by a Kafka broker that has none; members are
/// never asked for one.
final class StreamsGroupTopologyDescriptionUpdateHandler
        implements RequestHandler<StreamsGroupTopologyDescriptionUpdateRequestData> {

    @Override
    public void handle(RequestContext context, StreamsGroupTopologyDescriptionUpdateRequestData request) {
        GroupApis.demand(context, AclOperation.READ, request.groupId());
        throw new ApiException(Errors.UNSUPPORTED_VERSION, "Descriptions of topologies are not kept here.");
    }
}
