package io.moldau.broker.coordinator.group.streams;

import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a member of a streams group says of itself.
///
/// @param instanceId of a static member
/// @param rebalanceTimeoutMs how long it may take to give tasks up, -1 if it did not say
/// @param topologyEpoch of the topology it runs, -1 if it did not say
/// @param processId the process it is a thread of; members of one process share the state on its disk
/// @param endpoint where the process answers queries, or null
/// @param clientTags by which standby tasks are spread
public record StreamsMemberMetadata(
        @Nullable String instanceId,
        @Nullable String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        int topologyEpoch,
        String processId,
        @Nullable Endpoint endpoint,
        SortedMap<String, String> clientTags) {

    /// Of somebody who has said nothing yet.
    public static final StreamsMemberMetadata NONE =
            new StreamsMemberMetadata(null, null, "", "", -1, -1, "", null, Collections.emptySortedMap());

    public record Endpoint(String host, int port) {}

    /// This, with what a heartbeat says anew: what it leaves out stays, but for the endpoint of a member that joins.
    public StreamsMemberMetadata updated(
            StreamsGroupHeartbeatRequestData request, boolean joins, String newClientId, String newClientHost) {
        var topology = request.topology();
        var said = request.userEndpoint();
        var newEndpoint = said == null ? null : new Endpoint(said.host(), said.port());
        var tags = request.clientTags();
        return new StreamsMemberMetadata(
                request.instanceId() == null ? instanceId : request.instanceId(),
                request.rackId() == null ? rackId : request.rackId(),
                newClientId,
                newClientHost,
                request.rebalanceTimeoutMs() == -1 ? rebalanceTimeoutMs : request.rebalanceTimeoutMs(),
                topology == null ? topologyEpoch : topology.epoch(),
                Objects.requireNonNullElse(request.processId(), processId),
                newEndpoint == null && !joins ? endpoint : newEndpoint,
                tags == null ? clientTags : tags(tags));
    }

    private static SortedMap<String, String> tags(List<StreamsGroupHeartbeatRequestData.KeyValue> tags) {
        var byKey = new TreeMap<String, String>();
        tags.forEach(tag -> byKey.put(tag.key(), tag.value()));
        return byKey;
    }

    /// Whether both would be assigned the same tasks.
    public boolean isAssignedAs(StreamsMemberMetadata other) {
        return topologyEpoch == other.topologyEpoch
                && Objects.equals(rackId, other.rackId)
                && clientTags.equals(other.clientTags)
                && processId.equals(other.processId);
    }
}
