package io.moldau.ops.fuzz;

import static io.moldau.wire.protocol.ApiKey.ADD_OFFSETS_TO_TXN;
import static io.moldau.wire.protocol.ApiKey.ADD_PARTITIONS_TO_TXN;
import static io.moldau.wire.protocol.ApiKey.ALTER_REPLICA_LOG_DIRS;
import static io.moldau.wire.protocol.ApiKey.ALTER_SHARE_GROUP_OFFSETS;
import static io.moldau.wire.protocol.ApiKey.CONSUMER_GROUP_DESCRIBE;
import static io.moldau.wire.protocol.ApiKey.CONSUMER_GROUP_HEARTBEAT;
import static io.moldau.wire.protocol.ApiKey.CREATE_DELEGATION_TOKEN;
import static io.moldau.wire.protocol.ApiKey.CREATE_TOPICS;
import static io.moldau.wire.protocol.ApiKey.DELETE_GROUPS;
import static io.moldau.wire.protocol.ApiKey.DELETE_RECORDS;
import static io.moldau.wire.protocol.ApiKey.DELETE_SHARE_GROUP_OFFSETS;
import static io.moldau.wire.protocol.ApiKey.DELETE_TOPICS;
import static io.moldau.wire.protocol.ApiKey.DESCRIBE_CONFIGS;
import static io.moldau.wire.protocol.ApiKey.DESCRIBE_DELEGATION_TOKEN;
import static io.moldau.wire.protocol.ApiKey.DESCRIBE_GROUPS;
import static io.moldau.wire.protocol.ApiKey.DESCRIBE_PRODUCERS;
import static io.moldau.wire.protocol.ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS;
import static io.moldau.wire.protocol.ApiKey.DESCRIBE_TRANSACTIONS;
import static io.moldau.wire.protocol.ApiKey.END_TXN;
import static io.moldau.wire.protocol.ApiKey.EXPIRE_DELEGATION_TOKEN;
import static io.moldau.wire.protocol.ApiKey.FETCH;
import static io.moldau.wire.protocol.ApiKey.FIND_COORDINATOR;
import static io.moldau.wire.protocol.ApiKey.GET_TELEMETRY_SUBSCRIPTIONS;
import static io.moldau.wire.protocol.ApiKey.HEARTBEAT;
import static io.moldau.wire.protocol.ApiKey.INCREMENTAL_ALTER_CONFIGS;
import static io.moldau.wire.protocol.ApiKey.INITIALIZE_SHARE_GROUP_STATE;
import static io.moldau.wire.protocol.ApiKey.INIT_PRODUCER_ID;
import static io.moldau.wire.protocol.ApiKey.JOIN_GROUP;
import static io.moldau.wire.protocol.ApiKey.LEAVE_GROUP;
import static io.moldau.wire.protocol.ApiKey.LIST_OFFSETS;
import static io.moldau.wire.protocol.ApiKey.METADATA;
import static io.moldau.wire.protocol.ApiKey.OFFSET_COMMIT;
import static io.moldau.wire.protocol.ApiKey.OFFSET_DELETE;
import static io.moldau.wire.protocol.ApiKey.OFFSET_FETCH;
import static io.moldau.wire.protocol.ApiKey.PRODUCE;
import static io.moldau.wire.protocol.ApiKey.PUSH_TELEMETRY;
import static io.moldau.wire.protocol.ApiKey.READ_SHARE_GROUP_STATE;
import static io.moldau.wire.protocol.ApiKey.READ_SHARE_GROUP_STATE_SUMMARY;
import static io.moldau.wire.protocol.ApiKey.RENEW_DELEGATION_TOKEN;
import static io.moldau.wire.protocol.ApiKey.SHARE_ACKNOWLEDGE;
import static io.moldau.wire.protocol.ApiKey.SHARE_FETCH;
import static io.moldau.wire.protocol.ApiKey.SHARE_GROUP_DESCRIBE;
import static io.moldau.wire.protocol.ApiKey.SHARE_GROUP_HEARTBEAT;
import static io.moldau.wire.protocol.ApiKey.STREAMS_GROUP_DESCRIBE;
import static io.moldau.wire.protocol.ApiKey.STREAMS_GROUP_HEARTBEAT;
import static io.moldau.wire.protocol.ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE;
import static io.moldau.wire.protocol.ApiKey.SYNC_GROUP;
import static io.moldau.wire.protocol.ApiKey.TXN_OFFSET_COMMIT;
import static io.moldau.wire.protocol.ApiKey.WRITE_SHARE_GROUP_STATE;
import static io.moldau.wire.protocol.ApiKey.WRITE_TXN_MARKERS;

import io.moldau.common.Uuid;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.MetadataResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.types.Struct;
import org.jspecify.annotations.Nullable;

/// Sends stories, in which an actor goes through one protocol with a few hostile values, and single requests of every
/// API and version with many.
final class RequestFuzzer implements AutoCloseable {

    static final List<String> INTERNAL_TOPICS =
            List.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    private static final List<String> TOPICS = List.of("t0", "t1", "t2", "t3");

    private static final int REMEMBERED_REQUESTS = 12;
    private static final Duration SLOW = Duration.ofSeconds(1);
    private static final int REQUESTS_BETWEEN_STORIES = 4;

    static final List<ApiKey> CONSUMER = List.of(
            CONSUMER_GROUP_HEARTBEAT,
            CONSUMER_GROUP_HEARTBEAT,
            OFFSET_COMMIT,
            CONSUMER_GROUP_DESCRIBE,
            CONSUMER_GROUP_HEARTBEAT,
            OFFSET_FETCH);

    static final List<ApiKey> SHARE = List.of(
            SHARE_GROUP_HEARTBEAT,
            SHARE_FETCH,
            PRODUCE,
            SHARE_GROUP_HEARTBEAT,
            SHARE_FETCH,
            SHARE_ACKNOWLEDGE,
            PRODUCE,
            SHARE_FETCH,
            SHARE_FETCH,
            SHARE_GROUP_DESCRIBE,
            DESCRIBE_SHARE_GROUP_OFFSETS);

    static final List<ApiKey> STREAMS = List.of(
            STREAMS_GROUP_HEARTBEAT,
            STREAMS_GROUP_HEARTBEAT,
            STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
            STREAMS_GROUP_HEARTBEAT,
            OFFSET_COMMIT,
            STREAMS_GROUP_DESCRIBE);

    static final List<ApiKey> TELEMETRY = List.of(GET_TELEMETRY_SUBSCRIPTIONS, PUSH_TELEMETRY);

    private static final List<List<ApiKey>> STORIES = List.of(
            CONSUMER,
            SHARE,
            STREAMS,
            TELEMETRY,
            List.of(
                    JOIN_GROUP,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    OFFSET_COMMIT,
                    DESCRIBE_GROUPS,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    LEAVE_GROUP,
                    OFFSET_DELETE,
                    DELETE_GROUPS),
            List.of(
                    FIND_COORDINATOR,
                    INIT_PRODUCER_ID,
                    ADD_PARTITIONS_TO_TXN,
                    PRODUCE,
                    ADD_OFFSETS_TO_TXN,
                    TXN_OFFSET_COMMIT,
                    DESCRIBE_TRANSACTIONS,
                    END_TXN,
                    PRODUCE,
                    DESCRIBE_PRODUCERS,
                    WRITE_TXN_MARKERS,
                    INIT_PRODUCER_ID,
                    END_TXN,
                    FETCH),
            List.of(
                    DELETE_TOPICS,
                    CREATE_TOPICS,
                    METADATA,
                    INCREMENTAL_ALTER_CONFIGS,
                    PRODUCE,
                    PRODUCE,
                    ALTER_REPLICA_LOG_DIRS,
                    FETCH,
                    FETCH,
                    LIST_OFFSETS,
                    DELETE_RECORDS,
                    PRODUCE,
                    LIST_OFFSETS,
                    DESCRIBE_CONFIGS),
            List.of(
                    INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY,
                    SHARE_FETCH,
                    SHARE_FETCH,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS),
            List.of(
                    CREATE_DELEGATION_TOKEN,
                    RENEW_DELEGATION_TOKEN,
                    DESCRIBE_DELEGATION_TOKEN,
                    EXPIRE_DELEGATION_TOKEN));

    private final FuzzedNode node;
    private final Pace pace;
    private final int requestBytes;
    private final SplittableRandom seeds;
    private final Connections connections;
    private final Map<String, Uuid> topicIds = new HashMap<>();
    private final List<String> names = new ArrayList<>(TOPICS);
    private final ArrayDeque<String> recent = new ArrayDeque<>();
    private final Set<ApiKey> succeeded = EnumSet.noneOf(ApiKey.class);
    private int requests;

    /// @param requestBytes about how large repeats may make a request
    RequestFuzzer(FuzzedNode node, Pace pace, SplittableRandom seeds, int requestBytes) {
        this.requestBytes = requestBytes;
        this.node = node;
        this.pace = pace;
        this.seeds = seeds;
        this.connections = new Connections(node.ports());
        names.addAll(INTERNAL_TOPICS);
        names.forEach(topic -> topicIds.put(topic, Uuid.ZERO));
        names.addAll(List.of("g0", "g1", "x0", "__cluster_metadata"));
    }

    record Version(ApiKey api, short number) {}

    /// Each version of each API once, in random order.
    List<Version> everyVersion() {
        var versions = new ArrayList<Version>();
        for (ApiKey api : ApiKey.values()) {
            IntStream.rangeClosed(api.lowestVersion(), api.highestVersion())
                    .forEach(number -> versions.add(new Version(api, (short) number)));
        }
        Collections.shuffle(versions, seeds.split());
        return versions;
    }

    /// Sends a request of each version, and a story before every few.
    void send(List<Version> versions) throws IOException, InterruptedException {
        Actor actor = actor(seeds.split());
        for (int i = 0; i < versions.size(); i++) {
            // A source for each step: what the node responds to one does not change the draws of the next.
            var random = seeds.split();
            if (i % REQUESTS_BETWEEN_STORIES == 0) {
                actor = actor(random);
                story(actor, random.split());
            }
            send(
                    actor,
                    versions.get(i).api(),
                    versions.get(i).number(),
                    Extremes.pick(random, Hostility.OF_SINGLE_REQUESTS),
                    random);
            pace.pause();
        }
    }

    private Actor actor(RandomGenerator random) {
        String topic = Extremes.pick(random, random.nextInt(12) == 0 ? INTERNAL_TOPICS : TOPICS);
        // Mostly new names, since a group keeps its type.
        int number = random.nextInt(5) == 0 ? random.nextInt(2) : random.nextInt(1000);
        String padding = random.nextInt(20) == 0 ? "n".repeat(Short.MAX_VALUE - 4) : "";
        return new Actor("g" + number + padding, random.nextInt(3) == 0 ? "" : "x" + number + padding, topic, topicIds);
    }

    private void story(Actor actor, SplittableRandom random) throws IOException {
        prepare(actor.topic);
        Hostility hostility = Extremes.pick(random, Hostility.OF_STORIES);
        List<Actor> actors = random.nextInt(3) == 0 ? List.of(actor, actor.rival()) : List.of(actor);
        var story = new ArrayList<>(Extremes.pick(random, STORIES));
        if (random.nextInt(4) == 0) {
            // Groups change their protocol, and topics change under their readers.
            story.addAll(random.nextInt(story.size() + 1), Extremes.pick(random, STORIES));
        }
        for (ApiKey api : story) {
            int version = random.nextBoolean()
                    ? api.highestVersion()
                    : random.nextInt(api.lowestVersion(), api.highestVersion() + 1);
            for (Actor sender : actors) {
                send(sender, api, (short) version, random.nextBoolean() ? Hostility.NONE : hostility, random.split());
            }
        }
    }

    /// Goes through a story as an honest client would.
    void honestly(String group, List<ApiKey> story) throws IOException {
        var actor = new Actor(group, "", TOPICS.getFirst(), topicIds);
        prepare(actor.topic);
        for (ApiKey api : story) {
            send(actor, api, api.highestVersion(), Hostility.NONE, seeds.split());
        }
    }

    /// Creates the topic if it was deleted, and finds its id.
    private void prepare(String topic) throws IOException {
        try (var client = FuzzedNode.connect(node.ports().plain())) {
            var request = new MetadataRequestData()
                    .setAllowAutoTopicCreation(true)
                    .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
            topicIds.put(
                    topic,
                    client.call(METADATA, request, MetadataResponseData.class)
                            .topics()
                            .getFirst()
                            .topicId());
        }
    }

    private void send(Actor actor, ApiKey api, short version, Hostility hostility, RandomGenerator random)
            throws IOException {
        int port = port(api, random);
        var request = new RequestWriter(random, api, version, hostility, actor, node, names).write(requestBytes);
        recent.addLast("#" + ++requests + " to " + port + " " + request.description());
        if (recent.size() > REMEMBERED_REQUESTS) {
            recent.removeFirst();
        }
        long sentNanos = System.nanoTime();
        Struct response = connections.exchange(port, request);
        var took = Duration.ofNanos(System.nanoTime() - sentNanos);
        if (took.compareTo(SLOW) > 0) {
            // No finding by itself: the machine may be busy.
            System.out.println("slow, " + took.toMillis() + " ms: " + recent.getLast());
        }
        if (response != null) {
            actor.learn(response);
            if (!hasError(response)) {
                succeeded.add(api);
            }
        }
        node.check();
    }

    private int port(ApiKey api, RandomGenerator random) {
        if (api.onController() && (!api.onBroker() || random.nextInt(5) == 0)) {
            return node.ports().controller();
        }
        return api.name().endsWith("DELEGATION_TOKEN") || random.nextInt(10) == 0
                ? node.ports().sasl()
                : node.ports().plain();
    }

    private static boolean hasError(@Nullable Object value) {
        return switch (value) {
            case Object[] elements -> Arrays.stream(elements).anyMatch(RequestFuzzer::hasError);
            case Struct struct ->
                Arrays.stream(struct.schema().fields())
                        .anyMatch(field -> field.def.name.endsWith("error_code")
                                ? !struct.get(field).equals((short) 0)
                                : hasError(struct.get(field)));
            case null, default -> false;
        };
    }

    /// The APIs of which a request got a response without any error.
    Set<ApiKey> succeeded() {
        return succeeded;
    }

    int requests() {
        return requests;
    }

    String recentRequests() {
        return String.join("\n", recent);
    }

    /// Closes the connections; the next request opens new ones.
    @Override
    public void close() throws IOException {
        connections.close();
    }
}
