package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.coordinator.group.StreamsHeartbeat;
import io.moldau.broker.coordinator.group.streams.StreamsStatus;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.request.LateAnswer;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.Topology;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// StreamsGroupHeartbeat, versions 0 and 1 (KIP-1071): 1 has room for larger lags, and for the wish for a description
/// of the topology (KIP-1331).
///
/// Where internal topics of the application are missing, they are created before the answer goes: so it can tell at
/// once what went wrong.
final class StreamsGroupHeartbeatHandler implements RequestHandler<StreamsGroupHeartbeatRequestData> {

    /// How long an answer waits for new topics. Less than a member's session, which this very request has renewed.
    private static final long CREATION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final GroupCoordinator coordinator;
    private final TopicCreator creator;

    StreamsGroupHeartbeatHandler(GroupCoordinator coordinator, TopicCreator creator) {
        this.coordinator = coordinator;
        this.creator = creator;
    }

    @Override
    public void handle(RequestContext context, StreamsGroupHeartbeatRequestData request) {
        GroupApis.demand(context, AclOperation.READ, request.groupId());
        var topology = request.topology();
        if (topology != null) {
            requireUsable(context, topics(topology));
        }
        coordinator.streamsHeartbeat(GroupApis.member(context), request, answer -> {
            if (answer.missingTopics().isEmpty()) {
                context.respond(answer.response());
            } else {
                createTopics(context, answer);
            }
        });
    }

    /// Every topic that the application names.
    private static Set<String> topics(Topology topology) {
        var topics = new LinkedHashSet<String>();
        for (var part : topology.subtopologies()) {
            topics.addAll(part.sourceTopics());
            topics.addAll(part.repartitionSinkTopics());
            part.repartitionSourceTopics().stream().map(TopicInfo::name).forEach(topics::add);
            part.stateChangelogTopics().stream().map(TopicInfo::name).forEach(topics::add);
        }
        return topics;
    }

    private static void requireUsable(RequestContext context, Set<String> topics) {
        refuse(topics, TopicNames::isInternal, "The topology names ", ", which only brokers may use.");
        refuse(
                topics,
                topic -> !TopicNames.isValid(topic),
                "The topology names ",
                ", which are not valid topic names.");
        for (var topic : topics) {
            if (!context.rights().allowTopic(AclOperation.DESCRIBE, topic)) {
                throw new ApiException(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
        }
    }

    private static void refuse(Set<String> topics, Predicate<String> isWrong, String before, String after) {
        var wrong = topics.stream().filter(isWrong).collect(Collectors.joining(","));
        if (!wrong.isEmpty()) {
            throw new ApiException(Errors.STREAMS_INVALID_TOPOLOGY, before + wrong + after);
        }
    }

    // ---- internal topics ----

    private void createTopics(RequestContext context, StreamsHeartbeat answer) {
        var rights = context.rights();
        if (!rights.mayCluster(AclOperation.CREATE)) {
            var refused = answer.missingTopics().stream()
                    .map(CreatableTopic::name)
                    .filter(topic -> !rights.allowTopic(AclOperation.CREATE, topic))
                    .collect(Collectors.joining(", "));
            if (!refused.isEmpty()) {
                context.respond(explained(answer, "This user may not create " + refused + ": grant CREATE on them."));
                return;
            }
        }
        creator.createAs(
                        answer.missingTopics(),
                        context.principal(),
                        context.clientAddress(),
                        context.receivedNanos() + CREATION_WAIT_NANOS)
                .thenAccept(results -> LateAnswer.give(context, () -> context.respond(told(answer, results))));
    }

    private static StreamsGroupHeartbeatResponseData told(StreamsHeartbeat answer, Map<String, ApiError> results) {
        var failures = new ArrayList<String>();
        new TreeMap<>(results).forEach((topic, error) -> {
            if (error.isFailure()) {
                failures.add(topic + " (" + error.message() + ")");
            }
        });
        return failures.isEmpty()
                ? answer.response()
                : explained(answer, "Not created: " + String.join(", ", failures) + ".");
    }

    /// The answer says that topics are missing; why they stay so is added to that.
    private static StreamsGroupHeartbeatResponseData explained(StreamsHeartbeat answer, String why) {
        var response = answer.response();
        for (var status : Objects.requireNonNull(response.status(), "topics are missing, and no status says so")) {
            if (status.statusCode() == StreamsStatus.MISSING_INTERNAL_TOPICS.code()) {
                status.setStatusDetail(status.statusDetail() + "; " + why);
            }
        }
        return response;
    }
}
