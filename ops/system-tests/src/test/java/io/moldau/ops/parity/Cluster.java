package io.moldau.ops.parity;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.NodePlan;
import io.moldau.ops.chaos.cluster.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// One side of the comparison: combined nodes with ids from 1, each with two log directories. Both sides have the same
/// settings, and a script is not told which one it has.
public final class Cluster implements AutoCloseable {

    /// Logs in by PLAIN at [#saslBootstrap]. Unlike the anonymous user of [#bootstrap], it is bound by ACLs.
    public static final String USER = "alice";

    public static final String PASSWORD = "alice-secret";

    private static final String MODULES = "org.apache.kafka.common.security.";

    private final ClusterProcesses processes;
    private final Path folder;

    private Cluster(ClusterProcesses processes, Path folder) {
        this.processes = processes;
        this.folder = folder;
    }

    static Cluster start(Subject subject, int size, Path folder) throws IOException {
        String replicas = Integer.toString(size);
        String inSync = Integer.toString(Math.min(size, 2));
        ClusterPlan plan = ClusterPlan.guarded(subject, folder, Map.of())
                .combined(size)
                .directories(2)
                .heap("384m")
                .with("inter.broker.listener.name", "PLAINTEXT")
                .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,PEER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .with("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256")
                .with(
                        "listener.name.peer.plain.sasl.jaas.config",
                        MODULES + "plain.PlainLoginModule required user_" + USER + "=\"" + PASSWORD + "\";")
                .with("listener.name.peer.scram-sha-256.sasl.jaas.config", MODULES + "scram.ScramLoginModule required;")
                .with("delegation.token.secret.key", "the-secret-of-the-parity-gate")
                .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .with("allow.everyone.if.no.acl.found", "true")
                .with("super.users", "User:ANONYMOUS")
                .with("default.replication.factor", replicas)
                .with("min.insync.replicas", inSync)
                .with("log.cleaner.dedupe.buffer.size", "4194304")
                // A busy machine must not move leaders.
                .with("broker.session.timeout.ms", "60000")
                .with("controller.quorum.fetch.timeout.ms", size == 1 ? "2000" : "15000")
                .with("auto.leader.rebalance.enable", "false");
        for (String topic : List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
            plan.with(topic + ".num.partitions", "2").with(topic + ".replication.factor", replicas);
        }
        plan.with("transaction.state.log.min.isr", inSync).with("share.coordinator.state.topic.min.isr", inSync);
        // A member often gets its assignment only with a later heartbeat.
        for (String kind : List.of("group.consumer", "group.share", "group.streams")) {
            plan.with(kind + ".min.heartbeat.interval.ms", "200").with(kind + ".heartbeat.interval.ms", "200");
        }
        // The one thing that each side switches on in its own way.
        if (subject == Subject.REFERENCE) {
            plan.with(
                    "group.streams.topology.description.plugin.class",
                    "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin");
        } else {
            plan.with("moldau.streams.topology.descriptions.max.bytes", "1048576");
        }
        return new Cluster(ClusterProcesses.start(plan), folder);
    }

    public int size() {
        return nodes().size();
    }

    public List<NodePlan> nodes() {
        return processes.nodes().stream().map(NodeHandle::plan).toList();
    }

    /// The PLAINTEXT listeners, separated by commas.
    public String bootstrap() {
        return processes.bootstrap();
    }

    /// The SASL_PLAINTEXT listeners, which offer PLAIN and SCRAM-SHA-256.
    public String saslBootstrap() {
        return nodes().stream()
                .map(node -> node.address() + ":" + node.peerPort())
                .collect(Collectors.joining(","));
    }

    public String controllerBootstrap() {
        return processes.controllerBootstrap();
    }

    /// Holds the nodes' folders. Scripts may put files here.
    public Path folder() {
        return folder;
    }

    String lastWords() {
        return processes.words();
    }

    @Override
    public void close() {
        processes.close();
    }
}
