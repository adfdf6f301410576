package io.moldau.ops.bench.load;

import io.moldau.common.Errors;
import io.moldau.ops.client.RawClient;
import io.moldau.wire.message.CreatePartitionsRequestData;
import io.moldau.wire.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import io.moldau.wire.message.CreatePartitionsResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopicConfig;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.CreateTopicsResponseData.CreatableTopicResult;
import io.moldau.wire.message.DeleteTopicsRequestData;
import io.moldau.wire.message.DeleteTopicsResponseData;
import io.moldau.wire.message.DescribeQuorumRequestData;
import io.moldau.wire.message.DescribeQuorumResponseData;
import io.moldau.wire.message.ElectLeadersRequestData;
import io.moldau.wire.message.ElectLeadersResponseData;
import io.moldau.wire.message.InitProducerIdRequestData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsPartition;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsTopic;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.MetadataRequestData.MetadataRequestTopic;
import io.moldau.wire.message.MetadataResponseData;
import io.moldau.wire.message.MetadataResponseData.MetadataResponseTopic;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// What a bench asks a node besides its load. One connection for each question, which may fail while a node starts.
/// Versions are such that brokers of some years ago know them. For any thread.
public final class Asker {

    private static final short METADATA = 8;
    private static final short CREATE_TOPICS = 4;
    private static final short DELETE_TOPICS = 3;
    private static final short CREATE_PARTITIONS = 1;
    private static final short ELECT_LEADERS = 1;
    private static final short LIST_OFFSETS = 1;
    private static final short INIT_PRODUCER_ID = 1;
    private static final short DESCRIBE_QUORUM = 0;
    private static final int TIMEOUT_MS = 60_000;
    /// Shorter than a connection waits, so that a slow broker responds with an error that can be retried.
    private static final int PRODUCE_TIMEOUT_MS = 15_000;

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    private final InetSocketAddress node;
    private final @Nullable SocketFactory tls;

    public Asker(InetSocketAddress node) {
        this(node, null);
    }

    /// @param tls for nodes whose listeners use TLS
    public Asker(InetSocketAddress node, @Nullable SocketFactory tls) {
        this.node = node;
        this.tls = tls;
    }

    private RawClient connect(InetSocketAddress to) throws IOException {
        if (tls == null) {
            return new RawClient(to, Frames.CLIENT);
        }
        Socket socket = tls.createSocket(to.getAddress(), to.getPort());
        socket.setSoTimeout(TIMEOUT_MS);
        return new RawClient(socket, Frames.CLIENT);
    }

    /// @throws IOException also for an answer that cannot be understood
    public <R extends Message> R call(ApiKey api, short version, Message request, Class<R> answer) throws IOException {
        return call(node, api, version, request, answer);
    }

    private <R extends Message> R call(
            InetSocketAddress node, ApiKey api, short version, Message request, Class<R> answer) throws IOException {
        try (var client = connect(node)) {
            return client.call(api, version, request, answer);
        } catch (MalformedMessageException e) {
            throw new IOException("The response to " + api + " cannot be read.", e);
        }
    }

    /// Asks for several topics at once; those that are there already stay.
    ///
    /// @throws BenchFailure if one of them is refused
    public void create(List<String> names, int partitions, int replicas, Map<String, String> settings)
            throws IOException {
        var configs = settings.entrySet().stream()
                .map(it -> new CreatableTopicConfig().setName(it.getKey()).setValue(it.getValue()))
                .toList();
        var request = new CreateTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(names.stream()
                        .map(name -> new CreatableTopic()
                                .setName(name)
                                .setNumPartitions(partitions)
                                .setReplicationFactor((short) replicas)
                                .setConfigs(configs))
                        .toList());
        var answer = call(ApiKey.CREATE_TOPICS, CREATE_TOPICS, request, CreateTopicsResponseData.class);
        for (CreatableTopicResult topic : answer.topics()) {
            var error = Errors.forCode(topic.errorCode());
            if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS) {
                throw new BenchFailure(
                        "topic " + topic.name() + " was rejected: " + error + ", " + topic.errorMessage());
            }
        }
    }

    /// Raises the number of a topic's partitions to this.
    public void grow(String name, int partitions) throws IOException {
        var request = new CreatePartitionsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new CreatePartitionsTopic()
                        .setName(name)
                        .setCount(partitions)
                        .setAssignments(null)));
        var result = call(ApiKey.CREATE_PARTITIONS, CREATE_PARTITIONS, request, CreatePartitionsResponseData.class)
                .results()
                .getFirst();
        if (result.errorCode() != 0) {
            throw new BenchFailure(
                    "topic " + name + " cannot get more partitions: " + Errors.forCode(result.errorCode()));
        }
    }

    /// Whether the first replica leads every partition.
    ///
    /// @throws BenchFailure if the node does not respond
    public boolean hasPreferredLeaders() {
        return everything().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(it -> it.leaderId() == it.replicaNodes().getFirst());
    }

    /// Requests it for all partitions; [#hasPreferredLeaders] shows the outcome.
    public void electPreferredLeaders() throws IOException {
        var request = new ElectLeadersRequestData().setTopicPartitions(null).setTimeoutMs(TIMEOUT_MS);
        call(ApiKey.ELECT_LEADERS, ELECT_LEADERS, request, ElectLeadersResponseData.class);
    }

    public void delete(List<String> names) throws IOException {
        var request = new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setTopicNames(names);
        var answer = call(ApiKey.DELETE_TOPICS, DELETE_TOPICS, request, DeleteTopicsResponseData.class);
        answer.responses().stream()
                .filter(it -> it.errorCode() != 0)
                .findFirst()
                .ifPresent(it -> {
                    throw new BenchFailure(
                            "topic " + it.name() + " cannot be deleted: " + Errors.forCode(it.errorCode()));
                });
    }

    /// The topic, if every partition of it has a leader by now.
    public Optional<Topic> find(String name) throws IOException {
        return findAll(List.of(name)).stream().findFirst();
    }

    /// Those of the topics whose partitions all have a leader.
    List<Topic> findAll(List<String> names) throws IOException {
        var request = new MetadataRequestData()
                .setTopics(names.stream()
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList())
                .setAllowAutoTopicCreation(false);
        var response = call(ApiKey.METADATA, METADATA, request, MetadataResponseData.class);
        Map<Integer, InetSocketAddress> brokers = new HashMap<>();
        response.brokers()
                .forEach(broker -> brokers.put(broker.nodeId(), new InetSocketAddress(broker.host(), broker.port())));
        return response.topics().stream()
                .filter(topic -> topic.errorCode() == 0)
                .flatMap(topic -> withLeaders(topic, brokers).stream())
                .toList();
    }

    private static Optional<Topic> withLeaders(MetadataResponseTopic topic, Map<Integer, InetSocketAddress> brokers) {
        var leaders = new InetSocketAddress[topic.partitions().size()];
        for (var partition : topic.partitions()) {
            InetSocketAddress leader = brokers.get(partition.leaderId());
            if (leader == null) {
                return Optional.empty();
            }
            leaders[partition.partitionIndex()] = leader;
        }
        return Optional.of(new Topic(Objects.requireNonNullElse(topic.name(), ""), List.of(leaders)));
    }

    /// How many topics begin so and have leaders in all partitions.
    ///
    /// @throws BenchFailure if the node does not answer
    public int countLed(String prefix) {
        return (int) everything().topics().stream()
                .filter(topic -> topic.errorCode() == 0)
                .filter(topic -> Objects.requireNonNullElse(topic.name(), "").startsWith(prefix))
                .filter(topic -> topic.partitions().stream().allMatch(it -> it.leaderId() >= 0))
                .count();
    }

    /// Topics of fewer partitions than that which are not the broker's own.
    ///
    /// @throws BenchFailure if the node does not answer
    public List<String> topicsBelow(int partitions) {
        return everything().topics().stream()
                .filter(topic -> !topic.isInternal() && topic.partitions().size() < partitions)
                .map(topic -> Objects.requireNonNullElse(topic.name(), ""))
                .filter(name -> !name.startsWith("__"))
                .toList();
    }

    /// Whether so many brokers serve, and every partition has a leader and all its replicas in sync.
    ///
    /// @throws BenchFailure if the node does not answer
    public boolean isWhole(int brokers) {
        var all = everything();
        return all.brokers().size() == brokers
                && all.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(it -> it.leaderId() >= 0
                                && it.isrNodes().size() == it.replicaNodes().size());
    }

    /// The id of the node that leads the quorum.
    public int activeController() throws IOException {
        var topic = new DescribeQuorumRequestData.TopicData()
                .setTopicName("__cluster_metadata")
                .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()));
        var request = new DescribeQuorumRequestData().setTopics(List.of(topic));
        return call(ApiKey.DESCRIBE_QUORUM, DESCRIBE_QUORUM, request, DescribeQuorumResponseData.class)
                .topics()
                .stream()
                .map(it -> it.partitions().getFirst().leaderId())
                .filter(id -> id >= 0)
                .findFirst()
                .orElseThrow(() -> new BenchFailure("the quorum has no leader"));
    }

    private MetadataResponseData everything() {
        try {
            var request = new MetadataRequestData().setTopics(null).setAllowAutoTopicCreation(false);
            return call(ApiKey.METADATA, METADATA, request, MetadataResponseData.class);
        } catch (IOException e) {
            throw new BenchFailure("the node does not return its metadata", e);
        }
    }

    /// Makes the topic if it is not there, and waits until each leader has accepted a record in all of its partitions.
    public Topic ready(Clock clock, String name, int partitions, int replicas, Map<String, String> settings)
            throws IOException {
        Optional<Topic> there = find(name);
        if (there.isPresent()) {
            return there.get();
        }
        create(List.of(name), partitions, replicas, settings);
        var found = new ArrayList<Topic>();
        clock.await("leaders of topic " + name, Clock.LONG, () -> {
            try {
                find(name).ifPresent(found::add);
                return !found.isEmpty() && acceptsRecords(found.getFirst(), clock);
            } catch (IOException e) {
                throw new BenchFailure("topic " + name + " cannot be asked for", e);
            }
        });
        return found.getFirst();
    }

    /// Sends one small record to each partition, with acks=all.
    ///
    /// @return whether all were accepted
    public static boolean accepts(Topic topic, Clock clock) throws IOException {
        return new Asker(topic.leaders().getFirst()).acceptsRecords(topic, clock);
    }

    /// As [#accepts], by TLS if the nodes use it.
    public boolean acceptsRecords(Topic topic, Clock clock) throws IOException {
        for (var entry : topic.byLeader().entrySet()) {
            var request = ProduceFrame.data(
                    topic.name(), entry.getValue(), Batches.of(1, 16).encode(clock.milliseconds()), (short) -1, null);
            var answer = call(entry.getKey(), ApiKey.PRODUCE, ProduceFrame.VERSION, request, ProduceResponseData.class);
            boolean refused = answer.responses().stream()
                    .flatMap(it -> it.partitionResponses().stream())
                    .anyMatch(it -> it.errorCode() != 0);
            if (refused) {
                return false;
            }
        }
        return true;
    }

    /// Sends one request with acks=all to each leader, and then reads the responses.
    List<ProduceResponseData> produce(Map<InetSocketAddress, List<TopicProduceData>> byLeader) throws IOException {
        List<RawClient> clients = new ArrayList<>();
        try {
            for (var entry : byLeader.entrySet()) {
                clients.add(connect(entry.getKey()));
                var request = new ProduceRequestData()
                        .setAcks((short) -1)
                        .setTimeoutMs(PRODUCE_TIMEOUT_MS)
                        .setTransactionalId(null)
                        .setTopicData(entry.getValue());
                clients.getLast().send(ApiKey.PRODUCE, ProduceFrame.VERSION, request);
            }
            List<ProduceResponseData> responses = new ArrayList<>();
            for (RawClient client : clients) {
                responses.add(client.receive(ApiKey.PRODUCE, ProduceFrame.VERSION, ProduceResponseData.class));
            }
            return responses;
        } catch (MalformedMessageException e) {
            throw new IOException("The response to Produce cannot be read.", e);
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    /// An id for a producer whose duplicates are to be found.
    Batches.Producer producerId(Clock clock) {
        var found = new ArrayList<Batches.Producer>();
        clock.await("a producer id", Clock.LONG, () -> {
            InitProducerIdResponseData answer = askProducerId();
            var error = Errors.forCode(answer.errorCode());
            if (error == Errors.NONE) {
                found.add(new Batches.Producer(answer.producerId(), answer.producerEpoch(), false));
            } else if (!error.retriable()) {
                throw new BenchFailure("no producer id: " + error);
            }
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    private InitProducerIdResponseData askProducerId() {
        var request = new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(TIMEOUT_MS);
        try {
            return call(ApiKey.INIT_PRODUCER_ID, INIT_PRODUCER_ID, request, InitProducerIdResponseData.class);
        } catch (IOException e) {
            throw new BenchFailure("no producer id", e);
        }
    }

    /// The offsets at which a topic's partitions end.
    long[] endOffsets(Topic topic) throws IOException {
        return offsets(topic, LATEST);
    }

    /// The offsets at which they begin.
    long[] startOffsets(Topic topic) throws IOException {
        return offsets(topic, EARLIEST);
    }

    private long[] offsets(Topic topic, long timestamp) throws IOException {
        var offsets = new long[topic.partitions()];
        for (var entry : topic.byLeader().entrySet()) {
            var request = new ListOffsetsRequestData()
                    .setReplicaId(-1)
                    .setTopics(List.of(new ListOffsetsTopic()
                            .setName(topic.name())
                            .setPartitions(entry.getValue().stream()
                                    .map(index -> new ListOffsetsPartition()
                                            .setPartitionIndex(index)
                                            .setTimestamp(timestamp))
                                    .toList())));
            var answer =
                    call(entry.getKey(), ApiKey.LIST_OFFSETS, LIST_OFFSETS, request, ListOffsetsResponseData.class);
            for (var partition : answer.topics().getFirst().partitions()) {
                if (partition.errorCode() != 0) {
                    throw new BenchFailure("no offset of " + topic.name() + "-" + partition.partitionIndex() + ": "
                            + Errors.forCode(partition.errorCode()));
                }
                offsets[partition.partitionIndex()] = partition.offset();
            }
        }
        return offsets;
    }
}
