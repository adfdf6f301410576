package org.apache.kafka.common.test;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.suites.SuiteNode;
import io.moldau.suites.kafka.ClusterSettings;
import io.moldau.suites.kafka.ServerFacades;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.Feature;

/// A cluster of Moldau's nodes under the name of the class by which Kafka's tests start theirs. It comes first on the
/// class path, so the published tests run unchanged. It has the methods they link to, and belongs to a test's thread.
public final class KafkaClusterTestKit implements AutoCloseable {
    private static final ThreadLocal<List<KafkaClusterTestKit>> MADE = ThreadLocal.withInitial(ArrayList::new);

    private final TestKitNodes plan;
    private final List<SuiteNode> nodes = new ArrayList<>();
    private final Map<Integer, BrokerServer> brokers = new TreeMap<>();
    private final Map<Integer, ControllerServer> controllers = new TreeMap<>();

    /// Collects the settings that all nodes share.
    public static final class Builder {
        private final TestKitNodes plan;
        private final Map<String, String> settings = new HashMap<>();

        public Builder(TestKitNodes plan) {
            this.plan = plan;
        }

        public Builder setConfigProp(String key, Object value) {
            settings.put(key, value.toString());
            return this;
        }

        /// Makes no difference: the voters of every quorum of Moldau can be changed.
        public Builder setStandalone(boolean standalone) {
            return this;
        }

        public KafkaClusterTestKit build() {
            var cluster = new KafkaClusterTestKit(plan, new ClusterSettings(plan, settings));
            MADE.get().add(cluster);
            return cluster;
        }
    }

    private KafkaClusterTestKit(TestKitNodes plan, ClusterSettings cluster) {
        this.plan = plan;
        Map<Integer, TestKitNode> all = new TreeMap<>(plan.controllerNodes());
        all.putAll(plan.brokerNodes());
        all.forEach((id, planned) -> {
            Map<String, String> settings = cluster.of(planned);
            var node = new SuiteNode(settings);
            nodes.add(node);
            var facades = new ServerFacades(node, settings);
            if (plan.brokerNodes().containsKey(id)) {
                brokers.put(id, facades.broker());
            }
            if (plan.controllerNodes().containsKey(id)) {
                controllers.put(id, facades.controller());
            }
        });
    }

    /// Moldau has no format step: a cluster begins at the newest metadata version, whichever the test asks for.
    public void format() {}

    public void startup() throws ExecutionException, InterruptedException {
        SuiteNode.startAll(nodes);
        waitForReadyBrokers();
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            short level = plan.bootstrapMetadata().featureLevel(feature.featureName());
            if (feature != Feature.KRAFT_VERSION && level < feature.latestProduction()) {
                lower(feature.featureName(), level);
            }
        }
    }

    private void lower(String feature, short level) throws ExecutionException, InterruptedException {
        Predicate<MetadataImage> lowEnough = image -> image.features().level(feature) <= level;
        if (everywhere(lowEnough)) {
            return;
        }
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
            var update = new FeatureUpdate(level, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
            admin.updateFeatures(Map.of(feature, update), new UpdateFeaturesOptions())
                    .all()
                    .get();
        }
        TestUtils.waitForCondition(() -> everywhere(lowEnough), "Not all nodes have lowered " + feature);
    }

    public void waitForReadyBrokers() throws InterruptedException {
        Predicate<MetadataImage> complete =
                image -> image.cluster().controllers().size() == controllers.size()
                        && brokers.keySet().stream().allMatch(image.cluster()::isUnfenced);
        TestUtils.waitForCondition(() -> everywhere(complete), "Not all nodes know of each other");
    }

    private boolean everywhere(Predicate<MetadataImage> condition) {
        return nodes.stream()
                .filter(SuiteNode::isRunning)
                .map(node -> node.node().metadata().image())
                .allMatch(condition);
    }

    public String bootstrapServers() {
        return addresses(brokers.values().stream().map(broker -> broker.boundPort(plan.brokerListenerName())));
    }

    public String bootstrapControllers() {
        return addresses(controllers.values().stream()
                .map(controller -> controller.socketServer().boundPort(plan.controllerListenerName())));
    }

    private static String addresses(Stream<Integer> ports) {
        return ports.map(port -> "localhost:" + port).collect(Collectors.joining(","));
    }

    public Map<Integer, BrokerServer> brokers() {
        return brokers;
    }

    public Map<Integer, ControllerServer> controllers() {
        return controllers;
    }

    /// For the tests of Kafka Streams, which only switch it off. Faults of our nodes fail the run as a whole.
    public MockFaultHandler nonFatalFaultHandler() {
        return new MockFaultHandler("unused");
    }

    @Override
    public void close() throws IOException {
        SuiteNode.stopAll(nodes);
        Utils.delete(new File(plan.baseDirectory()));
    }

    /// Closes the clusters that this thread has made. Kafka leaves one running when the set-up of its test fails.
    public static void closeAll() throws IOException {
        for (KafkaClusterTestKit cluster : MADE.get()) {
            cluster.close();
        }
        MADE.remove();
    }
}
