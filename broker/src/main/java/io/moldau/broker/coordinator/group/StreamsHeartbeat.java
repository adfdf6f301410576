package io.moldau.broker.coordinator.group;

import io.moldau.common.Errors;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a heartbeat of a streams group comes to.
///
/// @param missingTopics internal topics of the application that are to be created, if the member may do that
public record StreamsHeartbeat(StreamsGroupHeartbeatResponseData response, List<CreatableTopic> missingTopics) {

    static StreamsHeartbeat error(Errors error, @Nullable String message) {
        return new StreamsHeartbeat(
                new StreamsGroupHeartbeatResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(message == null ? error.defaultMessage() : message),
                List.of());
    }
}
