package io.moldau.ops.access;

import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.ops.access.Requests.About;
import io.moldau.testing.Await;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsRequestData.AclCreation;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteAclsRequestData.DeleteAclsFilter;
import io.moldau.wire.message.DeleteAclsResponseData;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.FindCoordinatorResponseData;
import io.moldau.wire.message.InitProducerIdRequestData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import io.moldau.wire.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The same requests by the same senders to any node: one line for each request, one word for each sender.
final class Matrix {

    static final String TOPIC = "orders-of-today";
    static final String GROUP = "billing-of-today";
    static final String TRANSACTION = "payments-of-today";
    /// Before the name of one that does not exist.
    private static final String NEW = "no-";

    private static final String INTERNAL = "__consumer_offsets";

    static final List<String> SECRETS = List.of(TOPIC, GROUP, TRANSACTION);

    static final String ADMIN = "127.0.0.9";

    /// By their addresses: who asks.
    private static final Map<String, String> SENDERS = senders();

    /// Served to everybody before anybody is known, or about who the sender itself is.
    private static final Set<ApiKey> OF_EVERYBODY =
            EnumSet.of(ApiKey.API_VERSIONS, ApiKey.SASL_HANDSHAKE, ApiKey.SASL_AUTHENTICATE);

    /// Of fields that do not say what a request is about.
    private static final Map<String, Object> VALUES = Map.ofEntries(
            Map.entry("sessionEpoch", -1),
            Map.entry("acks", (short) -1),
            Map.entry("timeoutMs", 10_000),
            Map.entry("allowAutoTopicCreation", false),
            Map.entry("resourceType", ResourceType.TOPIC.code()),
            Map.entry("resourceTypeFilter", ResourceType.TOPIC.code()),
            Map.entry("resourcePatternType", PatternType.LITERAL.code()),
            Map.entry("patternTypeFilter", PatternType.LITERAL.code()),
            Map.entry("operation", AclOperation.READ.code()),
            Map.entry("permissionType", AclPermission.ALLOW.code()),
            Map.entry("principal", "User:eve"),
            Map.entry("host", "*"));

    private final InetSocketAddress broker;
    private final InetSocketAddress controller;

    Matrix(InetSocketAddress broker, InetSocketAddress controller) {
        this.broker = broker;
        this.controller = controller;
    }

    private static Map<String, String> senders() {
        Map<String, String> senders = new LinkedHashMap<>();
        senders.put("nobody", "127.0.0.10");
        senders.put("wrong-right", "127.0.0.11");
        senders.put("look-alike", "127.0.0.12");
        senders.put("denied", "127.0.0.13");
        senders.put("another", "127.0.0.14");
        senders.put("transaction-only", "127.0.0.15");
        senders.put("all-but-topic", "127.0.0.16");
        return senders;
    }

    private static AclEntry acl(
            String host, ResourceType type, String name, PatternType pattern, AclOperation operation, boolean allow) {
        return new AclEntry(
                type,
                name,
                pattern,
                "User:ANONYMOUS",
                host,
                operation,
                allow ? AclPermission.ALLOW : AclPermission.DENY);
    }

    private static List<AclEntry> acls() {
        Map<ResourceType, String> things = new TreeMap<>(Map.of(
                ResourceType.TOPIC, TOPIC,
                ResourceType.GROUP, GROUP,
                ResourceType.TRANSACTIONAL_ID, TRANSACTION,
                ResourceType.CLUSTER, ResourceType.CLUSTER_NAME));
        List<AclEntry> acls = new ArrayList<>();
        things.forEach((type, name) -> {
            boolean cluster = type == ResourceType.CLUSTER;
            String all = cluster ? name : AclEntry.WILDCARD;
            for (String host : List.of(ADMIN, "127.0.0.1")) {
                acls.add(acl(host, type, all, PatternType.LITERAL, AclOperation.ALL, true));
            }
            // A right that no request of the matrix needs.
            acls.add(acl("127.0.0.11", type, name, PatternType.LITERAL, AclOperation.CREATE_TOKENS, true));
            if (!cluster) {
                acls.add(acl("127.0.0.12", type, name + "-", PatternType.PREFIXED, AclOperation.ALL, true));
                acls.add(acl("127.0.0.12", type, name.substring(1), PatternType.LITERAL, AclOperation.ALL, true));
                acls.add(acl("127.0.0.14", type, "mine", PatternType.PREFIXED, AclOperation.ALL, true));
            }
            acls.add(acl("127.0.0.13", type, all, PatternType.LITERAL, AclOperation.ALL, true));
            acls.add(acl("127.0.0.13", type, name, PatternType.LITERAL, AclOperation.ALL, false));
            if (!cluster) {
                acls.add(acl("127.0.0.13", type, NEW + name, PatternType.LITERAL, AclOperation.ALL, false));
            }
            if (type == ResourceType.TRANSACTIONAL_ID) {
                acls.add(acl("127.0.0.15", type, name, PatternType.LITERAL, AclOperation.ALL, true));
                acls.add(acl("127.0.0.16", type, name, PatternType.LITERAL, AclOperation.ALL, true));
            }
            if (type == ResourceType.GROUP) {
                acls.add(acl("127.0.0.16", type, name, PatternType.LITERAL, AclOperation.ALL, true));
            }
        });
        return acls;
    }

    private static void create(Asker admin, List<AclEntry> acls) throws IOException {
        var request = new CreateAclsRequestData();
        for (AclEntry acl : acls) {
            request.creations()
                    .add(new AclCreation()
                            .setResourceType(acl.resourceType().code())
                            .setResourceName(acl.resourceName())
                            .setResourcePatternType(acl.patternType().code())
                            .setPrincipal(acl.principal())
                            .setHost(acl.host())
                            .setOperation(acl.operation().code())
                            .setPermissionType(acl.permission().code()));
        }
        var created = admin.call(ApiKey.CREATE_ACLS, 3, request, CreateAclsResponseData.class);
        created.results().forEach(result -> expect(0, result.errorCode()));
    }

    /// Lets a sender do something to all whose names begin so.
    void grant(String host, ResourceType type, String prefix, AclOperation operation) throws IOException {
        try (var admin = new Asker(broker, ADMIN)) {
            create(admin, List.of(acl(host, type, prefix, PatternType.PREFIXED, operation, true)));
        }
    }

    /// Takes all rights from a sender.
    void revoke(String host) throws IOException {
        try (var admin = new Asker(broker, ADMIN)) {
            var answer = admin.call(
                    ApiKey.DELETE_ACLS,
                    3,
                    new DeleteAclsRequestData()
                            .setFilters(List.of(new DeleteAclsFilter()
                                    .setResourceTypeFilter(ResourceType.ANY.code())
                                    .setResourceNameFilter(null)
                                    .setPatternTypeFilter(PatternType.ANY.code())
                                    .setPrincipalFilter(null)
                                    .setHostFilter(host)
                                    .setOperation(AclOperation.ANY.code())
                                    .setPermissionType(AclPermission.ANY.code()))),
                    DeleteAclsResponseData.class);
            expect(0, answer.filterResults().getFirst().errorCode());
        }
    }

    /// Grants the rights, and makes what the requests are about. Returns the topic's id.
    Uuid prepare() throws Exception {
        try (var admin = new Asker(broker, ADMIN)) {
            create(admin, acls());
            var topic = new CreateTopicsRequestData()
                    .setTimeoutMs(20_000)
                    .setTopics(List.of(new CreatableTopic()
                            .setName(TOPIC)
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1)));
            var topics = admin.call(ApiKey.CREATE_TOPICS, 7, topic, CreateTopicsResponseData.class);
            expect(0, topics.topics().getFirst().errorCode());
            coordinated(admin, GROUP, (byte) 0);
            coordinated(admin, TRANSACTION, (byte) 1);
            commit(admin);
            begin(admin);
            return topics.topics().getFirst().topicId();
        }
    }

    private static void expect(int wanted, int code) {
        if (code != wanted) {
            throw new AssertionError("error " + code + " where " + wanted + " was due");
        }
    }

    private interface Attempt {
        short error() throws IOException;
    }

    /// Coordinators and new ACLs take a moment to be there.
    private static void until(Attempt attempt) throws Exception {
        Await.whileTrue(() -> attempt.error() != 0);
    }

    private static void coordinated(Asker admin, String key, byte type) throws Exception {
        var request = new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of(key));
        until(() -> admin.call(ApiKey.FIND_COORDINATOR, 4, request, FindCoordinatorResponseData.class)
                .coordinators()
                .getFirst()
                .errorCode());
    }

    private static void commit(Asker admin) throws Exception {
        until(() -> admin.call(
                        ApiKey.OFFSET_COMMIT,
                        8,
                        new OffsetCommitRequestData()
                                .setGroupId(GROUP)
                                .setTopics(List.of(new OffsetCommitRequestTopic()
                                        .setName(TOPIC)
                                        .setPartitions(
                                                List.of(new OffsetCommitRequestPartition().setCommittedOffset(0))))),
                        OffsetCommitResponseData.class)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode());
    }

    private static void begin(Asker admin) throws Exception {
        until(() -> admin.call(
                        ApiKey.INIT_PRODUCER_ID,
                        4,
                        new InitProducerIdRequestData()
                                .setTransactionalId(TRANSACTION)
                                .setTransactionTimeoutMs(10_000),
                        InitProducerIdResponseData.class)
                .errorCode());
    }

    /// Highest version of each API that the node and this library serve.
    private static Map<ApiKey, Short> served(Asker asker) throws IOException {
        Map<ApiKey, Short> served = new TreeMap<>();
        var versions = asker.call(ApiKey.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
        versions.apiKeys().forEach(api -> {
            ApiKey key = ApiKey.forId(api.apiKey());
            if (key != null && !OF_EVERYBODY.contains(key)) {
                served.put(key, (short) Math.min(api.maxVersion(), key.highestVersion()));
            }
        });
        return served;
    }

    /// A request with its label.
    private record Case(String label, ApiKey api, short version, Message request) {}

    private static List<Case> cases(ApiKey api, short highest, Uuid topicId) {
        var byName = new About(TOPIC, topicId, false, GROUP, TRANSACTION, VALUES);
        var byId = new About(TOPIC, topicId, true, GROUP, TRANSACTION, VALUES);
        List<Case> cases = new ArrayList<>();
        boolean hasIds = tells(api, highest, byId, bytes(topicId));
        short named = highest;
        for (short version = highest; version >= api.lowestVersion(); version--) {
            if (tells(api, version, byName, TOPIC.getBytes(StandardCharsets.ISO_8859_1))) {
                named = version;
                break;
            }
        }
        add(cases, "", api, named, byName);
        if (hasIds) {
            add(cases, "by-id", api, highest, byId);
        }
        if (tells(api, named, byName, TOPIC.getBytes(StandardCharsets.ISO_8859_1))) {
            var unknown = new About(NEW + TOPIC, topicId, false, GROUP, TRANSACTION, VALUES);
            add(cases, "unknown", api, named, unknown);
        }
        switch (api) {
            case FIND_COORDINATOR ->
                add(
                        cases,
                        "transaction",
                        api,
                        named,
                        byName.with("keyType", (byte) 1).with("coordinatorKeys", List.of(TRANSACTION)));
            case DESCRIBE_CONFIGS, ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS -> {
                cases.clear();
                Map<Byte, String> resources = new TreeMap<>(Map.of(
                        (byte) 2, TOPIC,
                        (byte) 4, "1",
                        (byte) 8, "1",
                        (byte) 16, "metrics",
                        (byte) 32, GROUP));
                resources.forEach((type, name) -> add(
                        cases,
                        "of-" + type,
                        api,
                        highest,
                        byName.with("resourceType", type)
                                .with("resourceName", name)
                                .with("validateOnly", true)));
            }
            case PRODUCE -> {
                add(cases, "transaction", api, named, byName.with("records", transactional()));
                add(cases, "internal", api, named, byName.with("name", INTERNAL));
            }
            case DELETE_RECORDS -> add(cases, "internal", api, named, byName.with("name", INTERNAL));
            case INIT_PRODUCER_ID ->
                add(cases, "idempotent", api, highest, byName.with("transactionalId", Requests.NOTHING));
            case ADD_PARTITIONS_TO_TXN -> add(cases, "of-clients", api, (short) 3, byName);
            case FETCH -> add(cases, "follower", api, (short) 12, byName.with("replicaId", 2));
            case METADATA -> add(cases, "all", api, highest, byName.with("topics", Requests.NOTHING));
            case OFFSET_FETCH -> add(cases, "all", api, (short) 8, byName.with("topics", Requests.NOTHING));
            case DESCRIBE_TOPIC_PARTITIONS -> add(cases, "all", api, highest, byName.with("topics", List.of()));
            default -> {}
        }
        return cases;
    }

    private static RecordBytes transactional() {
        return HeapRecords.of(new BatchBuilder()
                .producer(7, (short) 0, 0)
                .transactional(true)
                .append(1, null, new byte[] {1})
                .build());
    }

    private static byte[] bytes(Uuid id) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.mostSignificantBits())
                .putLong(id.leastSignificantBits())
                .array();
    }

    /// Whether the request of this version would have the bytes in it.
    private static boolean tells(ApiKey api, short version, About about, byte[] wanted) {
        var out = new ByteBufferWritable();
        Requests.of(api, version, about).write(out, version);
        return new String(out.toByteArray(), StandardCharsets.ISO_8859_1)
                .contains(new String(wanted, StandardCharsets.ISO_8859_1));
    }

    private static void add(List<Case> cases, String variant, ApiKey api, short version, About about) {
        String label = api + " v" + version + (variant.isEmpty() ? "" : " " + variant);
        cases.add(new Case(label, api, version, Requests.of(api, version, about)));
    }

    /// What each sender is told, by request. Requests to the controllers' listener are marked so.
    Map<String, String> ask(Uuid topicId) throws IOException {
        Map<String, String> answers = new LinkedHashMap<>();
        ask(answers, "", broker, topicId);
        ask(answers, "controller ", controller, topicId);
        return answers;
    }

    private static void ask(Map<String, String> answers, String prefix, InetSocketAddress node, Uuid topicId)
            throws IOException {
        Map<ApiKey, Short> served;
        try (var admin = new Asker(node, ADMIN)) {
            served = served(admin);
        }
        for (var sender : SENDERS.entrySet()) {
            try (var asker = new Asker(node, sender.getValue())) {
                for (var api : served.entrySet()) {
                    for (Case each : cases(api.getKey(), api.getValue(), topicId)) {
                        answers.merge(
                                prefix + each.label(),
                                sender.getKey() + "=" + asker.ask(each.api(), each.version(), each.request(), SECRETS),
                                (one, other) -> one + " " + other);
                    }
                }
            }
        }
    }
}
