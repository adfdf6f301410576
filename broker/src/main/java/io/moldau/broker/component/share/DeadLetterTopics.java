package io.moldau.broker.component.share;

import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.image.TopicImage;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopicConfig;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Creates topics for dead letters where a group names one that does not exist. Any thread.
record DeadLetterTopics(NodeToController controller, MetadataCache cache) {

    private static final int TIMEOUT_MS = 5_000;

    /// @return done when this node knows the topic and its leaders, or it cannot be had; never fails
    CompletableFuture<ApiError> create(String name, long deadlineNanos) {
        var request = new CreateTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(-1)
                        .setReplicationFactor((short) -1)
                        .setConfigs(List.of(
                                new CreatableTopicConfig()
                                        .setName(TopicConfigKeys.DEAD_LETTER_GROUP_ENABLE.name())
                                        .setValue("true"),
                                // Letters bear the time they were written at.
                                new CreatableTopicConfig()
                                        .setName(TopicConfigKeys.MESSAGE_TIMESTAMP_TYPE.name())
                                        .setValue("CreateTime")))));
        var created = new CompletableFuture<ApiError>();
        controller
                .forward(
                        ControllerContext.internal(deadlineNanos).withApiVersion(ApiKey.CREATE_TOPICS.highestVersion()),
                        request)
                .whenComplete((response, failure) -> {
                    if (!(response instanceof CreateTopicsResponseData data)) {
                        created.complete(new ApiError(Errors.UNKNOWN_SERVER_ERROR, String.valueOf(failure)));
                        return;
                    }
                    Errors error = Errors.forCode(data.topics().getFirst().errorCode());
                    if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS) {
                        created.complete(
                                new ApiError(error, data.topics().getFirst().errorMessage()));
                        return;
                    }
                    cache.whenImage(
                            image -> hasLeaders(image.topics().topic(name)),
                            deadlineNanos,
                            image -> created.complete(ApiError.NONE));
                });
        return created;
    }

    private static boolean hasLeaders(@Nullable TopicImage topic) {
        return topic != null && topic.partitions().values().stream().allMatch(it -> it.hasLeader());
    }
}
