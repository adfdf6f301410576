package io.moldau.suites.kafka;

import io.moldau.broker.config.NodeConfig;
import io.moldau.testing.FreePorts;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.JaasUtils;
import org.apache.kafka.common.test.TestKitNode;
import org.apache.kafka.common.test.TestKitNodes;

/// The settings of each node of the cluster that a test of Kafka asks for. Ports stay the same over restarts.
public final class ClusterSettings {
    private static final String LOGIN = ("org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " username=\"%1$s\" password=\"%2$s\" user_%1$s=\"%2$s\" user_%3$s=\"%4$s\";")
            .formatted(
                    JaasUtils.KAFKA_PLAIN_ADMIN,
                    JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD,
                    JaasUtils.KAFKA_PLAIN_USER1,
                    JaasUtils.KAFKA_PLAIN_USER1_PASSWORD);

    private final TestKitNodes plan;
    private final Map<String, String> asked;
    private final Map<Integer, String> brokers = new TreeMap<>();
    private final Map<Integer, String> controllers = new TreeMap<>();

    public ClusterSettings(TestKitNodes plan, Map<String, String> asked) {
        this.plan = plan;
        this.asked = Map.copyOf(asked);
        plan.brokerNodes().keySet().forEach(id -> brokers.put(id, "localhost:" + FreePorts.next()));
        plan.controllerNodes().keySet().forEach(id -> controllers.put(id, "localhost:" + FreePorts.next()));
    }

    public Map<String, String> of(TestKitNode node) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", Integer.toString(node.id()));
        settings.put("moldau.cluster.id", plan.clusterId());
        settings.put("log.dirs", String.join(",", node.logDataDirectories()));
        // Every test pays for these anew.
        settings.put("log.cleaner.dedupe.buffer.size", "2097152");
        settings.put("offsets.topic.num.partitions", "3");
        settings.put("transaction.state.log.num.partitions", "3");
        settings.put("share.coordinator.state.topic.num.partitions", "3");
        addListeners(node.id(), settings);
        if (plan.brokerListenerProtocol() == SecurityProtocol.SASL_PLAINTEXT) {
            addLogin(node.id(), settings);
        }
        settings.putAll(asked);
        settings.putAll(node.propertyOverrides());
        settings.keySet().removeIf(key -> !NodeConfig.knows(key) && !isPublicInKafka(key));
        return settings;
    }

    /// Moldau refuses keys it does not know. Tests set some that Kafka ignores, and some it has for tests only.
    private static boolean isPublicInKafka(String name) {
        var key = KafkaConfig.configDef().configKeys().get(name);
        return key != null && !key.internalConfig;
    }

    private void addListeners(int id, Map<String, String> settings) {
        String broker = plan.brokerListenerName().value();
        String controller = plan.controllerListenerName().value();
        Map<String, String> byRole = new TreeMap<>();
        if (brokers.containsKey(id)) {
            byRole.put("broker", broker + "://" + brokers.get(id));
            settings.put("inter.broker.listener.name", broker);
        }
        if (controllers.containsKey(id)) {
            byRole.put("controller", controller + "://" + controllers.get(id));
        }
        settings.put("process.roles", String.join(",", byRole.keySet()));
        settings.put("listeners", String.join(",", byRole.values()));
        settings.put("controller.listener.names", controller);
        settings.put(
                "listener.security.protocol.map",
                "%s:%s,%s:%s"
                        .formatted(
                                broker, plan.brokerListenerProtocol(), controller, plan.controllerListenerProtocol()));
        settings.put(
                "controller.quorum.voters",
                controllers.entrySet().stream()
                        .map(voter -> voter.getKey() + "@" + voter.getValue())
                        .collect(Collectors.joining(",")));
    }

    private void addLogin(int id, Map<String, String> settings) {
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put("sasl.mechanism.controller.protocol", "PLAIN");
        if (brokers.containsKey(id)) {
            settings.put(plan.brokerListenerName().saslMechanismConfigPrefix("PLAIN") + "sasl.jaas.config", LOGIN);
        }
        settings.put(plan.controllerListenerName().saslMechanismConfigPrefix("PLAIN") + "sasl.jaas.config", LOGIN);
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        boolean anonymousNodes = plan.controllerListenerProtocol() == SecurityProtocol.PLAINTEXT;
        settings.put("super.users", "User:" + JaasUtils.KAFKA_PLAIN_ADMIN + (anonymousNodes ? ";User:ANONYMOUS" : ""));
    }
}
