package io.moldau.broker.api.metadata;

import io.moldau.broker.metadata.AuthorizedOperations;
import io.moldau.broker.metadata.ClusterView;
import io.moldau.broker.metadata.HungUpBrokers;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.request.LateAnswer;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.request.Rights;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.MetadataRequestData.MetadataRequestTopic;
import io.moldau.wire.message.MetadataResponseData;
import io.moldau.wire.message.MetadataResponseData.MetadataResponseBroker;
import io.moldau.wire.message.MetadataResponseData.MetadataResponsePartition;
import io.moldau.wire.message.MetadataResponseData.MetadataResponseTopic;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Metadata, versions 0 to 13: brokers, and topics with their leaders.
///
/// v0 asks for all topics by an empty list, v1 and later by none (null). v4 added the permission to create topics,
/// v8 authorized operations, v10 topic ids in answers, v12 topic ids in requests (KIP-516), v13 an error of the whole.
public final class MetadataHandler implements RequestHandler<MetadataRequestData> {

    /// A topic that is created on the way is waited for so long, so that the client need not ask again.
    private static final long CREATION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Answers about more topics than these are made anew each time.
    private static final int MAX_NAMES_STORED = 16;

    private static final Object ALL_TOPICS = "all topics";

    /// The client may not describe the topic, or not create it.
    private static final ApiError REFUSED = ApiError.of(Errors.TOPIC_AUTHORIZATION_FAILED);

    private final int localId;
    private final MetadataCache cache;
    private final TopicCreator creator;
    private final boolean autoCreate;
    private final HungUpBrokers hungUp;
    private final Time time;
    private final EncodedResponses encoded = new EncodedResponses();

    /// @param autoCreate `auto.create.topics.enable`
    public MetadataHandler(
            int localId,
            MetadataCache cache,
            TopicCreator creator,
            boolean autoCreate,
            HungUpBrokers hungUp,
            Time time) {
        this.localId = localId;
        this.cache = cache;
        this.creator = creator;
        this.autoCreate = autoCreate;
        this.hungUp = hungUp;
        this.time = time;
    }

    @Override
    public void handle(RequestContext context, MetadataRequestData request) {
        short version = context.apiVersion();
        MetadataImage image = cache.image();
        ClusterView view = new ClusterView(image, context.listenerName(), hungUp);
        List<MetadataRequestTopic> topics = request.topics();
        if (topics == null || (version == 0 && topics.isEmpty())) {
            context.respond(allTopics(context.rights(), view, request, version));
            return;
        }
        if (topics.stream().anyMatch(topic -> isById(topic))) {
            context.respond(byId(context.rights(), view, request, version, topics));
            return;
        }
        Rights rights = context.rights();
        boolean creates = autoCreate && request.allowAutoTopicCreation();
        Set<String> names = new LinkedHashSet<>();
        List<String> missing = new ArrayList<>();
        Map<String, ApiError> decided = new HashMap<>();
        for (MetadataRequestTopic topic : topics) {
            String name = topic.name();
            if (name == null) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "A topic has neither a name nor an id. Give one of them.");
            }
            if (!names.add(name)) {
                continue;
            }
            // Whether a topic exists that the client may not describe is not even looked at.
            if (!rights.allowTopic(AclOperation.DESCRIBE, name)) {
                decided.put(name, REFUSED);
            } else if (image.topics().topic(name) == null && TopicNames.isValid(name)) {
                if (creates
                        && !rights.mayCluster(AclOperation.CREATE)
                        && !rights.allowTopic(AclOperation.CREATE, name)) {
                    decided.put(name, REFUSED);
                } else {
                    missing.add(name);
                }
            }
        }
        // Producers always allow the creation. Admin clients never do, and would report the other name's errors.
        if (request.allowAutoTopicCreation()
                && !image.trash().formerNames().isEmpty()
                && context.software().isJava()) {
            RenamedTopics.addFormerNames(
                    names,
                    image,
                    time.milliseconds(),
                    name -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name));
        }
        if (missing.isEmpty() && decided.isEmpty()) {
            context.respond(knownTopics(rights, view, request, version, names));
            return;
        }
        if (missing.isEmpty() || !creates) {
            context.respond(byName(rights, view, request, version, names, decided));
            return;
        }
        creator.create(
                        missing,
                        context.principal(),
                        context.clientAddress(),
                        context.receivedNanos() + CREATION_WAIT_NANOS)
                .thenAccept(results -> LateAnswer.give(context, () -> {
                    decided.putAll(results);
                    context.respond(byName(
                            rights,
                            new ClusterView(cache.image(), context.listenerName(), hungUp),
                            request,
                            version,
                            names,
                            decided));
                }));
    }

    @Override
    public @Nullable Message errorResponse(RequestContext context, MetadataRequestData request, ApiException failure) {
        List<MetadataRequestTopic> topics = request.topics();
        List<MetadataResponseTopic> answers = new ArrayList<>();
        if (topics != null) {
            for (MetadataRequestTopic topic : topics) {
                answers.add(failed(topic.name() == null ? "" : topic.name(), topic.topicId(), failure.error()));
            }
        }
        return new MetadataResponseData()
                .setTopics(answers)
                .setErrorCode(failure.error().code());
    }

    private static boolean isById(MetadataRequestTopic topic) {
        return !topic.topicId().equals(Uuid.ZERO);
    }

    private Message allTopics(Rights rights, ClusterView view, MetadataRequestData request, short version) {
        boolean plain = !request.includeTopicAuthorizedOperations()
                && !request.includeClusterAuthorizedOperations()
                && view.image().topics().topics().stream().allMatch(topic -> isVisible(rights, topic));
        if (!plain) {
            return listAll(rights, view, request, version);
        }
        return encoded.get(view, version, ALL_TOPICS, () -> listAll(Rights.ALL, view, request, version));
    }

    private static boolean isVisible(Rights rights, TopicImage topic) {
        return rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name());
    }

    /// What a producer or consumer asks again and again. Only topics that exist or did, so that strangers cannot
    /// fill the store with names.
    private Message knownTopics(
            Rights rights, ClusterView view, MetadataRequestData request, short version, Set<String> names) {
        boolean plain = !request.includeTopicAuthorizedOperations() && !request.includeClusterAuthorizedOperations();
        boolean small = names.size() <= MAX_NAMES_STORED && names.stream().allMatch(TopicNames::isValid);
        return plain && small
                ? encoded.get(view, version, names, () -> byName(rights, view, request, version, names, Map.of()))
                : byName(rights, view, request, version, names, Map.of());
    }

    private MetadataResponseData listAll(Rights rights, ClusterView view, MetadataRequestData request, short version) {
        MetadataResponseData response = header(rights, view, request, version);
        for (TopicImage topic : view.image().topics().topics()) {
            if (isVisible(rights, topic)) {
                response.topics().add(topic(view, topic, version, operationsOf(rights, request)));
            }
        }
        return response;
    }

    private MetadataResponseData byId(
            Rights rights,
            ClusterView view,
            MetadataRequestData request,
            short version,
            List<MetadataRequestTopic> topics) {
        if (version < 12) {
            throw new ApiException(
                    Errors.INVALID_REQUEST, "Topic ids in Metadata requests need version 12, this is " + version + ".");
        }
        MetadataResponseData response = header(rights, view, request, version);
        Set<Uuid> ids = new LinkedHashSet<>();
        topics.forEach(topic -> ids.add(topic.topicId()));
        for (Uuid id : ids) {
            TopicImage topic = view.image().topics().topic(id);
            if (topic == null) {
                response.topics().add(failed(null, id, Errors.UNKNOWN_TOPIC_ID));
            } else if (!rights.allowTopic(AclOperation.DESCRIBE, topic.name())) {
                response.topics().add(failed(null, id, Errors.TOPIC_AUTHORIZATION_FAILED));
            } else {
                response.topics().add(topic(view, topic, version, operationsOf(rights, request)));
            }
        }
        return response;
    }

    /// @param decided what became of names: refused, created, or why not
    private MetadataResponseData byName(
            Rights rights,
            ClusterView view,
            MetadataRequestData request,
            short version,
            Set<String> names,
            Map<String, ApiError> decided) {
        MetadataResponseData response = header(rights, view, request, version);
        for (String name : names) {
            TopicImage topic = view.image().topics().topic(name);
            ApiError creation = decided.get(name);
            if (topic != null && creation != REFUSED) {
                response.topics().add(topic(view, topic, version, operationsOf(rights, request)));
                continue;
            }
            Errors error;
            if (creation != REFUSED && !TopicNames.isValid(name)) {
                error = Errors.INVALID_TOPIC_EXCEPTION;
            } else if (creation == null) {
                error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
            } else {
                // Created, and not here in time: the client will see it when it asks again.
                error = creation.isFailure() ? creation.error() : Errors.LEADER_NOT_AVAILABLE;
            }
            response.topics().add(failed(name, Uuid.ZERO, error));
        }
        return response;
    }

    /// Null if nobody asked what the client may do.
    private static @Nullable Rights operationsOf(Rights rights, MetadataRequestData request) {
        return request.includeTopicAuthorizedOperations() ? rights : null;
    }

    private MetadataResponseData header(Rights rights, ClusterView view, MetadataRequestData request, short version) {
        List<MetadataResponseBroker> brokers = new ArrayList<>();
        for (ClusterView.Node node : view.nodes()) {
            brokers.add(new MetadataResponseBroker()
                    .setNodeId(node.id())
                    .setHost(node.host())
                    .setPort(node.port())
                    .setRack(node.rack()));
        }
        return new MetadataResponseData()
                .setBrokers(brokers)
                .setClusterId(view.image().cluster().clusterId().toString())
                .setControllerId(view.controllerFor(localId))
                .setClusterAuthorizedOperations(
                        version >= 8 && version <= 10 && request.includeClusterAuthorizedOperations()
                                ? AuthorizedOperations.ofCluster(rights)
                                : AuthorizedOperations.NOT_ASKED)
                .setTopics(new ArrayList<>());
    }

    private static MetadataResponseTopic failed(@Nullable String name, Uuid id, Errors error) {
        return new MetadataResponseTopic()
                .setErrorCode(error.code())
                .setName(name)
                .setTopicId(id)
                .setIsInternal(name != null && TopicNames.isInternal(name));
    }

    private static MetadataResponseTopic topic(
            ClusterView view, TopicImage topic, short version, @Nullable Rights operationsOf) {
        List<MetadataResponsePartition> partitions =
                new ArrayList<>(topic.partitions().size());
        topic.partitions().forEach((id, registration) -> partitions.add(partition(view, id, registration, version)));
        return new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(topic.id())
                .setIsInternal(TopicNames.isInternal(topic.name()))
                .setTopicAuthorizedOperations(
                        operationsOf == null
                                ? AuthorizedOperations.NOT_ASKED
                                : AuthorizedOperations.ofTopic(operationsOf, topic.name()))
                .setPartitions(partitions);
    }

    private static MetadataResponsePartition partition(
            ClusterView view, int id, PartitionRegistration registration, short version) {
        int leader = registration.leader();
        Errors error = Errors.NONE;
        if (!registration.hasLeader() || !view.leads(leader)) {
            error = Errors.LEADER_NOT_AVAILABLE;
        } else if (!view.isReachable(leader)) {
            error = version >= 6 ? Errors.LISTENER_NOT_FOUND : Errors.LEADER_NOT_AVAILABLE;
        }
        List<Integer> replicas = registration.replicas();
        List<Integer> isr = registration.isr();
        if (version == 0) {
            // Clients of that age cannot bear a replica whose broker is not in the list.
            replicas = replicas.stream().filter(view::isReachable).toList();
            isr = isr.stream().filter(view::isReachable).toList();
            if (error == Errors.NONE
                    && replicas.size() < registration.replicas().size()) {
                error = Errors.REPLICA_NOT_AVAILABLE;
            }
        }
        return new MetadataResponsePartition()
                .setErrorCode(error.code())
                .setPartitionIndex(id)
                .setLeaderId(error == Errors.NONE || error == Errors.REPLICA_NOT_AVAILABLE ? leader : -1)
                .setLeaderEpoch(registration.leaderEpoch())
                .setReplicaNodes(replicas)
                .setIsrNodes(isr)
                .setOfflineReplicas(registration.replicas().stream()
                        .filter(replica -> !view.isReachable(replica))
                        .toList());
    }
}
