package io.moldau.ops.fuzz;

import io.moldau.common.Uuid;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.testing.RandomBatches;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.WireFormat;
import io.moldau.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The values that an honest client would put into the fields of one request.
final class PlausibleValues {

    private static final List<ConfigResource.Type> RESOURCES = List.of(
            ConfigResource.Type.TOPIC,
            ConfigResource.Type.TOPIC,
            ConfigResource.Type.BROKER,
            ConfigResource.Type.GROUP,
            ConfigResource.Type.CLIENT_METRICS);

    private static final Set<String> MOSTLY_NULL = Set.of(
            "groupinstanceid",
            "instanceid",
            "subscribedtopicregex",
            "serverassignor",
            "clusterid",
            "cursor",
            "ownerprincipaltype",
            "ownerprincipalname",
            "transactionalidpattern",
            "userendpoint",
            "taskoffsets",
            "taskendoffsets");

    private static final Set<String> MOSTLY_EMPTY = Set.of(
            "forgottentopicsdata",
            "sourcetopicregex",
            "copartitiongroups",
            "repartitionsinktopics",
            "repartitionsourcetopics",
            "statechangelogtopics",
            "topicconfigs",
            "statesfilter",
            "typesfilter",
            "deletions");

    private final RandomGenerator random;
    private final ApiKey api;
    private final Actor actor;
    private final FuzzedNode node;
    private final ConfigResource.Type resource;
    private @Nullable ConfigKey<?> key;

    PlausibleValues(RandomGenerator random, ApiKey api, Actor actor, FuzzedNode node) {
        this.random = random;
        this.api = api;
        this.actor = actor;
        this.node = node;
        boolean ofTopics = api == ApiKey.CREATE_TOPICS || api == ApiKey.STREAMS_GROUP_HEARTBEAT;
        this.resource = ofTopics ? ConfigResource.Type.TOPIC : Extremes.pick(random, RESOURCES);
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private <T> T any(T... values) {
        return values[random.nextInt(values.length)];
    }

    private boolean joins() {
        return actor.get("memberepoch", 0).equals(0);
    }

    boolean isNull(String field) {
        return switch (field) {
            case "topology" -> !joins();
            case "assignments" -> api == ApiKey.CREATE_PARTITIONS;
            case "transactionalid" -> actor.transactionalId.isEmpty();
            default -> MOSTLY_NULL.contains(field) && random.nextInt(8) > 0;
        };
    }

    int count(String field) {
        return switch (field) {
            case "assignments" -> api == ApiKey.CREATE_TOPICS ? 0 : 1;
            case "acknowledgementbatches" -> actor.get("acquiredfirst", -1L).equals(-1L) ? 0 : 1;
            case "activetasks", "standbytasks", "warmuptasks", "topicpartitions" ->
                (joins() && api != ApiKey.ELECT_LEADERS) ? 0 : random.nextInt(2);
            default -> (MOSTLY_EMPTY.contains(field) && random.nextInt(16) > 0) ? 0 : 1;
        };
    }

    boolean flag(String field) {
        return field.equals("committed") || field.equals("transactionresult")
                ? random.nextBoolean()
                : random.nextInt(8) == 0;
    }

    long number(String field) {
        if (actor.get(field, "") instanceof Number learned) {
            return learned.longValue();
        }
        return switch (field) {
            case "acks" -> any(-1, -1, 1, 0);
            case "timeoutms" -> 1000;
            case "maxwaitms" -> 5;
            case "sessiontimeoutms", "transactiontimeoutms" -> any(100, 2000);
            case "rebalancetimeoutms" -> api == ApiKey.JOIN_GROUP ? 20 : 2000;
            case "maxbytes", "partitionmaxbytes" -> 1 << 20;
            case "maxrecords", "batchsize", "responsepartitionlimit" -> 10;
            case "producerid",
                    "producerepoch",
                    "replicaid",
                    "currentleaderepoch",
                    "lastfetchedepoch",
                    "generationid",
                    "generationidormemberepoch",
                    "retentiontimems",
                    "durationfilter" -> -1;
            case "sharesessionepoch", "sessionepoch" -> actor.advance(field + "s", 1);
            case "timestamp" -> random.nextInt(-6, 2);
            case "numpartitions", "count" -> random.nextInt(1, 5);
            case "replicationfactor", "brokerids", "replicas", "brokerid", "nodeid", "minbytes", "mechanism" -> 1;
            case "resourcetype", "resourcetypes" -> api == ApiKey.CREATE_ACLS ? random.nextInt(2, 8) : resource.code();
            case "resourcepatterntype", "operation" -> random.nextInt(3, 5);
            case "permissiontype" -> random.nextInt(2, 4);
            case "resourcetypefilter", "patterntypefilter", "upgradetype", "acknowledgetypes", "nodetype" ->
                random.nextInt(1, 4);
            case "configoperation" -> any(0, 0, 0, 1, 2, 3);
            case "keytype", "maxversionlevel", "matchtype", "deliverystate", "endpointtype" -> random.nextInt(3);
            case "isolationlevel", "electiontype", "shareacquiremode" -> random.nextInt(2);
            case "offset", "committedoffset", "startoffset", "lastoffset", "stateepoch", "deliverycount" ->
                random.nextInt(6);
            case "iterations" -> 4096;
            case "maxlifetimems", "renewperiodms", "expirytimeperiodms" -> 60_000;
            default -> 0;
        };
    }

    Uuid id(String field) {
        return field.equals("topicid")
                ? actor.topicId()
                : Uuid.fromString(actor.get(field, Uuid.ZERO).toString());
    }

    /// @param parent the array or struct that has the field
    String string(String parent, String field) {
        boolean ofSetting = parent.equals("configs") || parent.equals("topicconfigs");
        if (field.equals("configurationkeys") || (ofSetting && !field.equals("value"))) {
            key = Extremes.pick(
                    random,
                    SettingValues.keys(resource).stream()
                            .filter(known -> !SettingValues.limitsConnections(known))
                            .toList());
            return key.name();
        }
        return switch (field) {
            case "groupid", "groups", "groupids", "groupsnames", "coordinatorkeys" -> actor.group;
            case "key" ->
                parent.equals("ops")
                        ? any(
                                "producer_byte_rate",
                                "consumer_byte_rate",
                                "request_percentage",
                                "controller_mutation_rate",
                                "connection_creation_rate")
                        : actor.group;
            case "transactionalid", "transactionalids" -> actor.transactionalId;
            case "memberid" ->
                actor.get(
                                field,
                                api == ApiKey.JOIN_GROUP
                                                || api == ApiKey.OFFSET_COMMIT
                                                || api == ApiKey.TXN_OFFSET_COMMIT
                                        ? ""
                                        : actor.chosenMemberId())
                        .toString();
            case "protocoltype" -> "consumer";
            case "protocolname" -> "range";
            case "name" -> parent.equals("protocols") ? "range" : topic(parent);
            case "serverassignor" -> any("uniform", "range");
            case "subscribedtopicregex", "sourcetopicregex", "transactionalidpattern" ->
                random.nextBoolean() ? "t.*" : Extremes.pick(random, Extremes.EXPRESSIONS);
            case "resourcename" ->
                switch (resource) {
                    case BROKER -> any("", Integer.toString(FuzzedNode.ID));
                    case GROUP -> actor.group;
                    default -> actor.topic;
                };
            case "path" -> Extremes.pick(random, node.logDirs());
            case "mechanism" -> any("PLAIN", "SCRAM-SHA-256");
            case "principal", "principalfilter" -> "User:alice";
            case "principaltype", "ownerprincipaltype" -> "User";
            case "principalname", "ownerprincipalname" -> "alice";
            case "entitytype" -> any("user", "client-id", "ip");
            case "entityname", "match" -> any("alice", "fuzz");
            case "feature" ->
                any(
                        "group.version",
                        "share.version",
                        "streams.version",
                        "transaction.version",
                        "eligible.leader.replicas.version",
                        "metadata.version",
                        "kraft.version");
            default -> topic(field);
        };
    }

    /// A streams application must not read its internal topics as sources.
    private String topic(String array) {
        return array.startsWith("repartition")
                ? actor.topic + "-repartition"
                : array.equals("statechangelogtopics") ? actor.topic + "-changelog" : actor.topic;
    }

    /// For the key that [#string] chose last; a key that came from elsewhere is no setting.
    String settingValue() {
        return key == null ? "1" : Extremes.pick(random, SettingValues.of(key, node.ports()));
    }

    byte[] bytes(String field) {
        if (actor.get(field, "") instanceof ByteBuffer learned) {
            return array(learned);
        }
        if (!field.equals("metadata") && !field.equals("assignment")) {
            return field.equals("metrics") ? new byte[0] : Extremes.noise(random, 32);
        }
        // Version 0 of the consumer protocol: one topic, for an assignment with partition 0, and no user data.
        var out = new ByteBufferWritable();
        out.writeShort(0);
        out.writeInt(1);
        WireFormat.writeString(out, false, false, actor.topic, field);
        if (field.equals("assignment")) {
            out.writeInt(1);
            out.writeInt(0);
        }
        out.writeInt(-1);
        return out.toByteArray();
    }

    byte[] records() {
        var builder = new BatchBuilder().compression(new RandomBatches(random).compression());
        int count = random.nextInt(1, 6);
        if (actor.get("producerid", "") instanceof Long id) {
            builder.producer(id, (short) number("producerepoch"), actor.advance("sequence", count) & Integer.MAX_VALUE)
                    .transactional(!actor.transactionalId.isEmpty());
        }
        for (int i = 0; i < count; i++) {
            builder.append(
                    System.currentTimeMillis(),
                    new byte[] {(byte) random.nextInt(4)},
                    random.nextInt(5) == 0 ? null : Extremes.noise(random, 50));
        }
        return array(builder.build());
    }

    private static byte[] array(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
