package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_CONFIG_RESOURCES;
import static org.apache.kafka.common.protocol.ApiKeys.PUSH_TELEMETRY;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/// Configs of every kind of resource, log levels, quotas and subscriptions to client metrics.
final class ConfigStories {

    static final int GROUP = 32;

    private static final int TOPIC = 2;
    private static final int BROKER = 4;
    private static final int LOGGER = 8;
    private static final int CLIENT_METRICS = 16;
    private static final int DELETE = 1;
    private static final int APPEND = 2;
    private static final int SUBTRACT = 3;

    private ConfigStories() {}

    static void topics(Round round) {
        Scene.topic(round);
        for (ApiKeys api : List.of(INCREMENTAL_ALTER_CONFIGS, ALTER_CONFIGS)) {
            String change = Scene.setting(TOPIC, "$name", "retention.bytes", "12345678");
            round.request(api, change.replace("'12345678'", "null")).observeErrors("null value");
            round.observe(api, "topic", change);
            round.observe(api, "validate only", Scene.with(change.replace("12345678", "1"), "validateOnly: true"));
            round.observe(api, "unknown topic", Scene.unknown(change));
            round.observe(api, "unknown key", Scene.setting(TOPIC, "$name", "unknown", "1"));
            round.observe(api, "invalid value", Scene.setting(TOPIC, "$name", "retention.ms", "soon"));

            round.observe(api, "unknown type", Scene.setting(99, "$name", "retention.ms", "1"));
        }
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "append",
                operation(APPEND, Scene.setting(TOPIC, "$name", "cleanup.policy", "compact")));
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "subtract",
                operation(SUBTRACT, Scene.setting(TOPIC, "$name", "cleanup.policy", "delete")));
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "append to a number",
                operation(APPEND, Scene.setting(TOPIC, "$name", "retention.ms", "1")));
        round.observe(DESCRIBE_CONFIGS, "topic", describe(TOPIC, "$name", "null"));
        round.observe(DESCRIBE_CONFIGS, "unknown topic", describe(TOPIC, "$name-unknown", "null"));
        round.observe(DESCRIBE_CONFIGS, "invalid topic", describe(TOPIC, "a/b", "null"));
    }

    static void brokers(Round round) {
        String change = Scene.setting(BROKER, "", "log.cleaner.backoff.ms", "16000");
        round.observe(INCREMENTAL_ALTER_CONFIGS, "all brokers", change);
        round.request(
                        INCREMENTAL_ALTER_CONFIGS,
                        Scene.with(
                                Scene.setting(BROKER, "1", "auto.create.topics.enable", "true"), "validateOnly: true"))
                .observeErrors("read-only");
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "broker by name",
                Scene.setting(BROKER, "one", "log.cleaner.backoff.ms", "1"));
        round.observe(DESCRIBE_CONFIGS, "all brokers", describe(BROKER, "", "['log.cleaner.backoff.ms']"));
        round.request(
                        DESCRIBE_CONFIGS,
                        describe(
                                BROKER,
                                "1",
                                "['log.cleaner.backoff.ms', 'node.id', 'num.partitions', 'delegation.token.secret.key']"))
                .at(1)
                .observe("broker");
        round.observe(DESCRIBE_CONFIGS, "other broker", describe(BROKER, "9", "null"));
        round.observe(INCREMENTAL_ALTER_CONFIGS, "delete", operation(DELETE, change));
    }

    static void loggers(Round round) {
        // Which node is the active controller goes by chance.
        round.mask("resourceName");
        String change = Scene.setting(LOGGER, "$node", "root", "ERROR");
        round.observe(INCREMENTAL_ALTER_CONFIGS, "root logger", change);
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "validate a level",
                Scene.with(change.replace("ERROR", "TRACE"), "validateOnly: true"));
        round.observe(INCREMENTAL_ALTER_CONFIGS, "unknown level", change.replace("ERROR", "LOUD"));
        round.observe(INCREMENTAL_ALTER_CONFIGS, "unknown logger", change.replace("root", "unknown"));
        round.observe(INCREMENTAL_ALTER_CONFIGS, "logger of another node", change.replace("$node", "9"));
        round.observe(INCREMENTAL_ALTER_CONFIGS, "delete root logger", operation(DELETE, change));
        round.observe(INCREMENTAL_ALTER_CONFIGS, "append to a logger", operation(APPEND, change));
        round.observe(ALTER_CONFIGS, "root logger", change);
        round.observe(DESCRIBE_CONFIGS, "root logger", describe(LOGGER, "$node", "['root']"));
        round.observe(DESCRIBE_CONFIGS, "logger of no node", describe(LOGGER, "", "null"));
    }

    static void resources(Round round) {
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "group",
                Scene.setting(GROUP, "$name-group", "consumer.session.timeout.ms", "50000"));
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "short session",
                Scene.setting(GROUP, "$name-group", "consumer.session.timeout.ms", "1"));
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "subscription",
                Scene.setting(CLIENT_METRICS, "$name-metrics", "match", "client_id=nobody"));
        round.observe(
                INCREMENTAL_ALTER_CONFIGS,
                "invalid match",
                Scene.setting(CLIENT_METRICS, "$name-metrics", "match", "colour=red"));
        Scene.topic(round);
        round.observe(DESCRIBE_CONFIGS, "group", describe(GROUP, "$name-group", "null"));
        round.observe(DESCRIBE_CONFIGS, "subscription", describe(CLIENT_METRICS, "$name-metrics", "null"));
        round.request(LIST_CONFIG_RESOURCES, "{}").onlyOwn("configResources").observe("all types");
        if (round.version(LIST_CONFIG_RESOURCES) >= 1) {
            round.observe(LIST_CONFIG_RESOURCES, "brokers", "{resourceTypes: [" + BROKER + "]}");
            round.observe(LIST_CONFIG_RESOURCES, "loggers", "{resourceTypes: [" + LOGGER + "]}");
            round.observe(LIST_CONFIG_RESOURCES, "unknown type", "{resourceTypes: [99]}");
        }
    }

    static void telemetry(Round round) {
        round.prepare(INCREMENTAL_ALTER_CONFIGS, """
                {resources: [{resourceType: 16, resourceName: '$name',
                  configs: [{name: 'metrics', value: 'raw.'}, {name: 'match', value: 'client_id=raw'}]}]}""");
        Answer first = round.request(GET_TELEMETRY_SUBSCRIPTIONS, "{}")
                .naming("client", "clientInstanceId")
                .masking("subscriptionId")
                .observe("new client");
        round.set("subscription", first.get("subscriptionId"));
        String push = "{clientInstanceId: '$client', subscriptionId: $subscription}";
        round.observe(GET_TELEMETRY_SUBSCRIPTIONS, "too soon", "{clientInstanceId: '$client'}");
        round.observe(PUSH_TELEMETRY, "first", push);
        round.observe(PUSH_TELEMETRY, "no client", "{}");
        round.observe(PUSH_TELEMETRY, "unknown subscription", "{clientInstanceId: '$unknownId', subscriptionId: 1}");
        round.observe(PUSH_TELEMETRY, "last", Scene.with(push, "terminating: true"));
        round.observe(PUSH_TELEMETRY, "after the last", push);
    }

    static void quotas(Round round) {
        String user = "{entityType: 'user', entityName: '$name'}";
        String pair = user + ", {entityType: 'client-id', entityName: null}";
        String rate = "{key: 'producer_byte_rate', value: 1000}";
        round.observe(
                ALTER_CLIENT_QUOTAS,
                "user and default client",
                quota(pair, rate + ", {key: 'request_percentage', value: 2.5}"));
        round.observe(ALTER_CLIENT_QUOTAS, "validate only", Scene.with(quota(user, rate), "validateOnly: true"));
        round.observe(ALTER_CLIENT_QUOTAS, "unknown key", quota(user, "{key: 'unknown', value: 1}"));
        round.observe(ALTER_CLIENT_QUOTAS, "negative", quota(user, Scene.with(rate, "value: -1")));
        round.observe(ALTER_CLIENT_QUOTAS, "fraction", quota(user, Scene.with(rate, "value: 1.5")));
        round.observe(ALTER_CLIENT_QUOTAS, "no entity", quota("", rate));
        round.observe(ALTER_CLIENT_QUOTAS, "unknown type", quota("{entityType: 'unknown', entityName: 'x'}", rate));
        round.observe(
                ALTER_CLIENT_QUOTAS, "user and address", quota(user + ", {entityType: 'ip', entityName: null}", rate));
        round.observe(
                ALTER_CLIENT_QUOTAS,
                "address",
                quota("{entityType: 'ip', entityName: '127.9.9.9'}", "{key: 'connection_creation_rate', value: 5}"));

        String byUser = "{components: [{entityType: 'user', match: '$name'}]}";
        round.request(DESCRIBE_CLIENT_QUOTAS, byUser).at(1).observe("by user");
        round.request(DESCRIBE_CLIENT_QUOTAS, Scene.with(byUser, "strict: true"))
                .at(1)
                .observe("strict");
        round.request(DESCRIBE_CLIENT_QUOTAS, "{components: [{entityType: 'client-id', matchType: 1, match: null}]}")
                .at(1)
                .onlyOwn("entries")
                .observe("default client");
        round.request(DESCRIBE_CLIENT_QUOTAS, "{components: [{entityType: 'ip', match: '127.9.9.9'}]}")
                .at(1)
                .observe("by address");
        round.request(DESCRIBE_CLIENT_QUOTAS, byUser.replace("'user'", "'unknown'"))
                .at(1)
                .observe("unknown type");
        round.request(DESCRIBE_CLIENT_QUOTAS, byUser.replace("'$name'", "null"))
                .at(1)
                .observe("no name");
        round.observe(ALTER_CLIENT_QUOTAS, "remove", quota(pair, Scene.with(rate, "remove: true")));
        round.request(DESCRIBE_CLIENT_QUOTAS, byUser).at(1).observe("removed");
    }

    private static String quota(String entity, String operations) {
        return "{entries: [{entity: [" + entity + "], ops: [" + operations + "]}]}";
    }

    private static String operation(int operation, String setting) {
        return setting.replace("value:", "configOperation: " + operation + ", value:");
    }

    private static String describe(int type, String name, String keys) {
        return """
                {resources: [{resourceType: %d, resourceName: '%s', configurationKeys: %s}],
                 includeSynonyms: true, includeDocumentation: true}""".formatted(type, name, keys);
    }
}
