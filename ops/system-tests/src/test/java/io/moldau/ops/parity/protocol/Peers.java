package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_PARTITIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_QUORUM;
import static org.apache.kafka.common.protocol.ApiKeys.ELECT_LEADERS;
import static org.apache.kafka.common.protocol.ApiKeys.EXPIRE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.RENEW_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_FEATURES;

import io.moldau.ops.chaos.cluster.NodePlan;
import io.moldau.ops.parity.Cluster;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;

/// The script's connections to one cluster. Owned by the script's thread.
final class Peers implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(10);

    /// The controller judges these by its own state, and answers before brokers know of the change.
    private static final Set<ApiKeys> CHANGES = Set.of(
            CREATE_TOPICS,
            DELETE_TOPICS,
            CREATE_PARTITIONS,
            ALTER_CONFIGS,
            INCREMENTAL_ALTER_CONFIGS,
            CREATE_ACLS,
            DELETE_ACLS,
            ALTER_CLIENT_QUOTAS,
            ALTER_USER_SCRAM_CREDENTIALS,
            UPDATE_FEATURES,
            ELECT_LEADERS,
            ALTER_PARTITION_REASSIGNMENTS);

    /// These changes are judged by a cache that lags as a broker does.
    private static final Set<ApiKeys> TOKEN_CHANGES =
            Set.of(CREATE_DELEGATION_TOKEN, RENEW_DELEGATION_TOKEN, EXPIRE_DELEGATION_TOKEN);

    private final Cluster cluster;
    private final Map<Integer, Connection> byPort = new HashMap<>();
    private boolean changed;
    private int marker;

    Peers(Cluster cluster) {
        this.cluster = cluster;
    }

    Cluster cluster() {
        return cluster;
    }

    Connection broker(int id) {
        return byPort.computeIfAbsent(cluster.nodes().get(id - 1).clientPort(), Connection::new);
    }

    /// Broker 1, or the active controller.
    int nodeAt(Listener listener) {
        return listener == Listener.BROKER
                ? 1
                : Integer.parseInt(poll(broker(1), DESCRIBE_QUORUM, 0, ClusterStories.METADATA_LOG, Answer::isSuccess)
                        .get("leaderId"));
    }

    Connection at(Listener listener) {
        NodePlan node = cluster.nodes().get(nodeAt(listener) - 1);
        return byPort.computeIfAbsent(
                listener == Listener.BROKER ? node.clientPort() : node.controllerPort(), Connection::new);
    }

    /// Repeats the request until its answer is accepted. The request sees all earlier changes of metadata.
    Answer ask(Connection to, ApiKeys api, int version, String json, Predicate<Answer> accepted) {
        if (changed && !CHANGES.contains(api)) {
            // A broker shows new metadata before it has acted on it, but acts before it shows the next.
            passMarker();
            passMarker();
            changed = false;
        }
        Answer answer = poll(to, api, version, json, accepted);
        changed |= CHANGES.contains(api) || (TOKEN_CHANGES.contains(api) && answer.isSuccess());
        return answer;
    }

    /// Writes a quota that binds nobody to the metadata log, and waits until every broker shows it.
    private void passMarker() {
        double value = ++marker;
        poll(broker(1), ALTER_CLIENT_QUOTAS, 1, """
                {entries: [{entity: [{entityType: 'client-id', entityName: 'raw-marker'}],
                            ops: [{key: 'producer_byte_rate', value: %s}]}]}""".formatted(value), Answer::isSuccess);
        for (NodePlan node : cluster.nodes()) {
            poll(
                    broker(node.id()),
                    DESCRIBE_CLIENT_QUOTAS,
                    1,
                    "{components: [{entityType: 'client-id', match: 'raw-marker'}]}",
                    answer -> answer.has("value", value));
        }
    }

    private static Answer poll(Connection to, ApiKeys api, int version, String json, Predicate<Answer> accepted) {
        var answers = new ArrayList<Answer>();
        Await.until(
                "the expected answer to " + api + " v" + version + " " + json,
                PATIENCE,
                PAUSE,
                () -> {
                    answers.clear();
                    answers.add(new Answer(to.exchange(api, (short) version, json)));
                    return accepted.test(answers.getFirst());
                },
                answers::toString);
        return answers.getFirst();
    }

    @Override
    public void close() {
        byPort.values().forEach(Connection::close);
    }
}
