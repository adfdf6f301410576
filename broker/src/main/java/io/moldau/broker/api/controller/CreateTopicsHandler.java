package io.moldau.broker.api.controller;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.LateAnswer;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.request.Rights;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.CreateTopicsResponseData.CreatableTopicResult;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// CreateTopics, versions 2 to 7. The answer waits until this broker has seen the topics too, so that the client finds
/// what it created.
public final class CreateTopicsHandler implements RequestHandler<CreateTopicsRequestData> {

    private final Forwarder forwarder;
    private final MetadataCache cache;
    private final int defaultReplicas;

    /// @param defaultReplicas this node's `default.replication.factor`. The controller's applies unless it is above 1
    public CreateTopicsHandler(Forwarder forwarder, MetadataCache cache, int defaultReplicas) {
        this.defaultReplicas = defaultReplicas;
        this.forwarder = forwarder;
        this.cache = cache;
    }

    @Override
    public void handle(RequestContext context, CreateTopicsRequestData request) {
        List<CreatableTopicResult> refused = takeRefused(context.rights(), request);
        if (request.topics().isEmpty() && !refused.isEmpty()) {
            context.respond(new CreateTopicsResponseData().setTopics(refused));
            return;
        }
        for (CreatableTopic topic : request.topics()) {
            if (defaultReplicas > 1
                    && topic.replicationFactor() == -1
                    && topic.assignments().isEmpty()) {
                topic.setReplicationFactor((short) Math.min(defaultReplicas, Short.MAX_VALUE));
            }
        }
        forwarder.forward(
                context,
                request,
                request.timeoutMs(),
                answer -> {
                    if (answer instanceof CreateTopicsResponseData data) {
                        hideConfigs(context.rights(), data.topics());
                        refused.addAll(0, data.topics());
                        data.setTopics(refused);
                    }
                    respond(context, request, answer);
                },
                failure -> context.respond(errorResponse(context, request, failure)));
    }

    /// Takes topics out of the request that the client may not create, and gives them with the reason. Who names a
    /// topic twice is told that instead.
    private static List<CreatableTopicResult> takeRefused(Rights rights, CreateTopicsRequestData request) {
        List<CreatableTopicResult> refused = new ArrayList<>();
        if (rights.mayCluster(AclOperation.CREATE)) {
            return refused;
        }
        Set<String> names = new HashSet<>();
        Set<String> twice = new HashSet<>();
        request.topics().forEach(topic -> {
            if (!names.add(topic.name())) {
                twice.add(topic.name());
            }
        });
        List<CreatableTopic> allowed = new ArrayList<>();
        for (CreatableTopic topic : request.topics()) {
            if (twice.contains(topic.name()) || rights.allowTopic(AclOperation.CREATE, topic.name())) {
                allowed.add(topic);
            } else {
                refused.add(new CreatableTopicResult()
                        .setName(topic.name())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage("Authorization failed."));
            }
        }
        request.setTopics(allowed);
        return refused;
    }

    /// Who may create a topic need not be allowed to see what its settings came to (KIP-525).
    private static void hideConfigs(Rights rights, List<CreatableTopicResult> created) {
        for (CreatableTopicResult topic : created) {
            if (topic.errorCode() == 0
                    && !rights.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())) {
                topic.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setNumPartitions(-1)
                        .setReplicationFactor((short) -1)
                        .setConfigs(List.of());
            }
        }
    }

    private void respond(RequestContext context, CreateTopicsRequestData request, Message answer) {
        if (request.validateOnly() || !(answer instanceof CreateTopicsResponseData data)) {
            context.respond(answer);
            return;
        }
        List<String> created = data.topics().stream()
                .filter(topic -> topic.errorCode() == 0)
                .map(CreatableTopicResult::name)
                .toList();
        cache.whenImage(
                image -> created.stream().allMatch(name -> isComplete(image, name)),
                Forwarder.deadline(context, request.timeoutMs()),
                image -> LateAnswer.give(context, () -> context.respond(answer)));
    }

    private static boolean isComplete(MetadataImage image, String name) {
        TopicImage topic = image.topics().topic(name);
        return topic != null && topic.partitions().values().stream().allMatch(partition -> partition.hasLeader());
    }

    @Override
    public Message errorResponse(RequestContext context, CreateTopicsRequestData request, ApiException failure) {
        List<CreatableTopicResult> results = new ArrayList<>();
        request.topics()
                .forEach(topic -> results.add(new CreatableTopicResult()
                        .setName(topic.name())
                        .setErrorCode(failure.error().code())
                        .setErrorMessage(failure.getMessage())));
        return new CreateTopicsResponseData().setTopics(results);
    }
}
