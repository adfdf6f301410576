package io.moldau.ops.faults;

import io.moldau.broker.lifecycle.StartException;
import io.moldau.common.config.ConfigException;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.faults.Fault.Told;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Settings that cannot be. `moldau check-config` tells all of a file at once, and `moldau start` refuses them with the
/// same words.
final class SettingsFaults {

    private static final List<Fault> ALL = new ArrayList<>();

    private SettingsFaults() {}

    static List<Fault> all() {
        return ALL;
    }

    private static void settings(String id, String staged, List<String> words, String... settings) {
        ALL.add(new Fault(id, staged, Fault.NONE, "`check-config`, `start`", words, stages -> {
            Path folder = stages.folder();
            Path file = Files.write(folder.resolve("server.properties"), List.of(settings));
            String checked = stages.moldau("check-config", file.toString());
            String refusal = refusal(stages, folder, settings);
            return Told.text(checked.contains(refusal) ? checked : "start says something else: " + refusal);
        }));
    }

    /// With one line a start ends.
    private static String refusal(Stages stages, Path folder, String... settings) throws Exception {
        Map<String, String> all =
                new HashMap<>(Map.of("log.dirs", folder.resolve("data").toString()));
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            all.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        try (AdministeredNode node = stages.start(all)) {
            return "it started, as node " + node.node().config().nodeId();
        } catch (ConfigException | StartException e) {
            String message = String.valueOf(e.getMessage());
            return message.contains("\n") ? "more than a line: " + message : message;
        }
    }

    static {
        settings(
                "broker-key-typo",
                "`num.partitons=3`",
                List.of("num.partitons", "num.partitions", "exit status 2"),
                "num.partitons=3");
        settings(
                "value-of-the-wrong-type",
                "`num.partitions=many`",
                List.of("num.partitions", "many"),
                "num.partitions=many");
        settings(
                "value-out-of-bounds",
                "`num.partitions=0`",
                List.of("num.partitions", "0", "at least 1"),
                "num.partitions=0");
        settings("role-unknown", "`process.roles=brokr`", List.of("process.roles", "brokr"), "process.roles=brokr");
        settings(
                "two-names-of-the-node",
                "`node.id=1` and `broker.id=2`",
                List.of("node.id=1", "broker.id=2", "contradict each other", "Remove broker.id"),
                "node.id=1",
                "broker.id=2");
        settings(
                "two-inter-broker-settings",
                "`inter.broker.listener.name` and `security.inter.broker.protocol` together",
                List.of("inter.broker.listener.name", "security.inter.broker.protocol", "Keep"),
                "inter.broker.listener.name=PLAINTEXT",
                "security.inter.broker.protocol=PLAINTEXT");
        settings(
                "inter-broker-listener-unknown",
                "`inter.broker.listener.name` that is not in `listeners`",
                List.of("inter.broker.listener.name=INSIDE", "listeners", "PLAINTEXT"),
                "inter.broker.listener.name=INSIDE");
        settings(
                "session-bounds-crossed",
                "`group.min.session.timeout.ms` above the maximum",
                List.of("group.min.session.timeout.ms=9000", "group.max.session.timeout.ms=8000", "Lower the first"),
                "group.min.session.timeout.ms=9000",
                "group.max.session.timeout.ms=8000");
        settings(
                "heartbeats-too-rare",
                "`broker.heartbeat.interval.ms` above half of `broker.session.timeout.ms`",
                List.of("broker.session.timeout.ms=1000", "broker.heartbeat.interval.ms=900", "fence the broker"),
                "broker.session.timeout.ms=1000",
                "broker.heartbeat.interval.ms=900");
        settings(
                "request-memory-below-a-request",
                "`queued.max.request.bytes` below `socket.request.max.bytes`",
                List.of("queued.max.request.bytes=1000", "socket.request.max.bytes", "never be read"),
                "queued.max.request.bytes=1000");
        settings(
                "retention-of-nothing",
                "`log.retention.ms=0`",
                List.of("log.retention.ms", "-1 (forever)"),
                "log.retention.ms=0");
        settings(
                "voter-twice",
                "`controller.quorum.voters` that names a node twice",
                List.of("controller.quorum.voters", "voter 1 twice"),
                "controller.quorum.voters=1@one:9093,1@two:9093",
                "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093");
        settings(
                "node-is-no-voter",
                "a controller that `controller.quorum.voters` does not name",
                List.of("controller.quorum.voters=2@two:9093", "node.id=1", "add 1@host:port"),
                "controller.quorum.voters=2@two:9093",
                "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093");
        settings(
                "broker-without-controllers",
                "a broker without controller addresses",
                List.of("controller.quorum.bootstrap.servers", "process.roles has no controller"),
                "process.roles=broker",
                "listeners=PLAINTEXT://localhost:9092");
        settings(
                "controller-without-listener",
                "`controller.listener.names` that `listeners` does not have",
                List.of("controller.listener.names=CONTROLLER", "listeners", "CONTROLLER://:9093"),
                "controller.listener.names=CONTROLLER",
                "listeners=PLAINTEXT://localhost:9092");
        settings(
                "listeners-share-a-port",
                "two listeners on one port",
                List.of("9092 twice", "needs its own"),
                "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9092");
        settings(
                "advertised-everywhere",
                "`advertised.listeners=PLAINTEXT://0.0.0.0:9092`",
                List.of("advertised.listeners", "clients cannot connect to 0.0.0.0", "Name the host"),
                "advertised.listeners=PLAINTEXT://0.0.0.0:9092");
        settings(
                "advertised-but-not-there",
                "`advertised.listeners` with a listener that `listeners` does not have",
                List.of("advertised.listeners names OUTSIDE", "not in listeners"),
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "advertised.listeners=OUTSIDE://example:9092");
        settings(
                "listener-open-to-others",
                "`listeners` beyond loopback, without a login, a certificate or a word that it is meant",
                List.of(
                        "Other machines reach PLAINTEXT and CONTROLLER",
                        "add the line moldau.allow.anonymous.listeners=PLAINTEXT,CONTROLLER"),
                "listeners=PLAINTEXT://:9092,CONTROLLER://:9093");
        settings(
                "admin-listener-open-to-others",
                "the same with `admin.listener`",
                List.of(
                        "Other machines reach admin.listener",
                        "add the line moldau.allow.anonymous.listeners=admin.listener",
                        "admin.token"),
                "admin.listener=http://0.0.0.0:9644");
        settings(
                "sasl-without-users",
                "a listener with PLAIN and no user",
                List.of("sasl.jaas.config names no user", "no client could authenticate", "user_NAME"),
                "listeners=SASL_PLAINTEXT://localhost:9092",
                "inter.broker.listener.name=SASL_PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN");
        settings(
                "key-tab-without-key",
                "a listener with GSSAPI and no key tab where it should be",
                List.of("sasl.jaas.config", "has no key of kafka/localhost@EXAMPLE.ORG", "cannot be read", "ktadd"),
                "listeners=SASL_PLAINTEXT://localhost:9092",
                "inter.broker.listener.name=SASL_PLAINTEXT",
                "sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true"
                        + " keyTab=\"/nowhere\" principal=\"kafka/localhost@EXAMPLE.ORG\";");
        settings(
                "login-module-of-others",
                "a login module that is not Kafka's",
                List.of("sasl.jaas.config", "com.example.Login is not known", "plug-ins are not supported"),
                "listeners=SASL_PLAINTEXT://localhost:9092",
                "inter.broker.listener.name=SASL_PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.jaas.config=com.example.Login required;");
        settings(
                "sasl-without-mechanism",
                "a listener with SASL and an empty `sasl.enabled.mechanisms`",
                List.of("sasl.enabled.mechanisms is empty", "no client could authenticate", "SCRAM-SHA-512"),
                "listeners=SASL_PLAINTEXT://localhost:9092",
                "inter.broker.listener.name=SASL_PLAINTEXT",
                "sasl.enabled.mechanisms=");
        settings(
                "sasl-mechanism-unknown",
                "`sasl.enabled.mechanisms=SCRAM-SHA-1`",
                List.of("sasl.enabled.mechanisms", "SCRAM-SHA-1", "not known", "SCRAM-SHA-256"),
                "listeners=SASL_PLAINTEXT://localhost:9092",
                "inter.broker.listener.name=SASL_PLAINTEXT",
                "sasl.enabled.mechanisms=SCRAM-SHA-1");
        settings(
                "nodes-cannot-log-in",
                "`sasl.mechanism.inter.broker.protocol` that the brokers' listener does not take",
                List.of("sasl.mechanism.inter.broker.protocol=PLAIN", "sasl.enabled.mechanisms", "Add it"),
                "listeners=SASL_PLAINTEXT://localhost:9092",
                "inter.broker.listener.name=SASL_PLAINTEXT",
                "sasl.enabled.mechanisms=SCRAM-SHA-256",
                "sasl.mechanism.inter.broker.protocol=PLAIN");
        settings(
                "listener-without-protocol",
                "a listener that `listener.security.protocol.map` does not have",
                List.of("Listener OUTSIDE", "listener.security.protocol.map", "OUTSIDE:PLAINTEXT"),
                "listeners=OUTSIDE://localhost:9092");
        settings(
                "settings-of-no-listener",
                "`listener.name.outside.ssl.client.auth` without such a listener",
                List.of("listener.name.outside.ssl.client.auth", "OUTSIDE", "not in listeners"),
                "listener.name.outside.ssl.client.auth=required");
        settings(
                "admin-token-short",
                "`admin.token=secret`",
                List.of("admin.token", "at least 16 characters"),
                "admin.token=secret");
        settings(
                "authorizer-without-super-users",
                "an authorizer and no `super.users`",
                List.of("super.users is empty", "no principal could create the first ACL", "User:admin"),
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings(
                "super-user-without-type",
                "`super.users=admin`",
                List.of("super.users", "write User:admin"),
                "super.users=admin");
        settings(
                "authorizer-of-others",
                "`authorizer.class.name` with a class of one's own",
                List.of(
                        "authorizer.class.name",
                        "is not supported",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                "authorizer.class.name=com.example.Mine");
        settings(
                "log-dir-twice",
                "`log.dirs` that names a directory twice",
                List.of("log.dirs names", "twice"),
                "log.dirs=/tmp/kafka-logs,/tmp/kafka-logs");
        settings(
                "cordoned-not-there",
                "`cordoned.log.dirs` that names a directory which `log.dirs` does not have",
                List.of("cordoned.log.dirs names /nowhere", "not in log.dirs", "There are /tmp/kafka-logs"),
                "log.dirs=/tmp/kafka-logs",
                "cordoned.log.dirs=/nowhere");
        settings(
                "settings-of-one-listener",
                "`listener.name.plaintext.log.dirs`",
                List.of("listener.name.plaintext.log.dirs", "TLS and SASL only"),
                "listener.name.plaintext.log.dirs=/data");
        ALL.add(new Fault(
                "settings-file-missing",
                "a settings file that does not exist",
                Fault.NONE,
                "`check-config`, `start`",
                List.of("/nowhere/server.properties", "no file"),
                stages -> Told.text(stages.moldau("check-config", "/nowhere/server.properties"))));
    }
}
