package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.HostConfig;
import com.google.gson.JsonObject;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;

/// The pods of the Helm chart as containers, with the names, files, secrets and variables that Kubernetes gives them.
@Testcontainers(disabledWithoutDocker = true)
@RunsIn({Part.CI, Part.RELEASE})
class ChartClusterIT {

    private static final String TLS = """
            ssl.truststore.type=PEM
            ssl.truststore.location=/etc/moldau-tls/ca.crt
            """;
    private static final String ADMIN = """
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
            username="admin" password="admin-secret";
            """;

    private final Network network = Network.newNetwork();
    private final List<GenericContainer<?>> pods = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        pods.forEach(GenericContainer::stop);
        network.close();
    }

    @Test
    void tlsAndSaslComeFromSecrets() throws Exception {
        start("{tls: {secret: tls}, sasl: {secret: users}, controller: {replicas: 1}, broker: {replicas: 1}}");

        assertCreatesATopic("security.protocol=SASL_SSL\n" + TLS + ADMIN);
        assertThat(createTopic("security.protocol=SASL_SSL\n" + TLS + ADMIN.replace("admin-secret", "wrong"))
                        .getStderr())
                .containsIgnoringCase("authentication");
    }

    @Test
    void anUpgradeIsCheckedAgainstTheRunningCluster() throws Exception {
        String values = "{sasl: {secret: users}, controller: {replicas: 1}, broker: {replicas: %d, config: {%s}}}";
        start(values.formatted(2, ""));
        assertCreatesATopic("security.protocol=SASL_PLAINTEXT\n" + ADMIN);

        assertThat(checkBrokers(values.formatted(2, "log.retention.hours: 7d")))
                .contains("log.retention.hours", "Refused");
        assertThat(checkBrokers(values.formatted(1, ""))).contains("Refused", "moldau brokers drain 201");

        assertThat(administer("topics", "alter", "orders", "--replication-factor", "1", "--wait")
                        .getExitCode())
                .isZero();
        assertThat(administer("brokers", "drain", "201").getExitCode()).isZero();
        assertThat(checkBrokers(values.formatted(1, ""))).contains("Broker 201 is removed.");
        assertThat(checkBrokers(values.formatted(2, ""))).contains("Broker 201 may take replicas again.");
    }

    /// Runs the brokers' job beside the first broker, and returns its output.
    private String checkBrokers(String values) throws Exception {
        JsonObject job = Chart.render(directory, values).upgradeCheck("broker");
        GenericContainer<?> host = pods.get(1);
        Chart.files(job).forEach((name, text) -> host.copyFileToContainer(Transferable.of(text), "/etc/job/" + name));
        var command = new ArrayList<>(List.of("env"));
        Chart.environment(job, "broker", 0, secrets()).forEach((name, value) -> command.add(name + "=" + value));
        Stream.of(Chart.words(job, "command")).forEach(word -> command.add(word.replace("/etc/moldau/", "/etc/job/")));
        command.addAll(List.of(Chart.words(job, "args")));
        ExecResult result = host.execInContainer(command.toArray(String[]::new));
        String output = result.getStdout() + result.getStderr();
        assertThat(result.getExitCode()).as(output).isEqualTo(output.contains("Refused") ? 1 : 0);
        return output;
    }

    @Test
    @RunsIn(Part.RELEASE)
    void sixPodsAuthenticateByCertificate() throws Exception {
        start("tls: {secret: tls, combinedKey: tls-combined.pem, clientAuth: required}");

        assertCreatesATopic("security.protocol=SSL\n" + TLS
                + "ssl.keystore.type=PEM\nssl.keystore.location=/etc/moldau-tls/tls-combined.pem\n");
    }

    @Test
    @RunsIn(Part.RELEASE)
    void theDefaultsFormACluster() throws Exception {
        start("{}");

        assertCreatesATopic("");
    }

    private void assertCreatesATopic(String clientSettings) throws Exception {
        ExecResult result = createTopic(clientSettings);
        assertThat(result.getExitCode()).as(result.getStderr()).isZero();
    }

    private ExecResult createTopic(String clientSettings) throws Exception {
        pods.getLast().copyFileToContainer(Transferable.of(clientSettings), "/etc/client.properties");
        return administer("topics", "create", "orders");
    }

    private ExecResult administer(String... words) throws Exception {
        var command = new ArrayList<>(List.of("moldau"));
        command.addAll(List.of(words));
        command.addAll(List.of("-b", "demo-moldau." + Chart.DOMAIN + ":9092", "--timeout", "60"));
        command.addAll(List.of("--command-config", "/etc/client.properties"));
        return pods.getLast().execInContainer(command.toArray(String[]::new));
    }

    private void start(String values) throws Exception {
        Chart chart = Chart.render(directory, values);
        Map<String, String> secrets = secrets();
        for (String role : List.of("controller", "broker")) {
            int replicas = Chart.at(chart.statefulSet(role), "spec/replicas").getAsInt();
            for (int index = 0; index < replicas; index++) {
                pods.add(pod(chart, role, index, secrets));
            }
        }
        Startables.deepStart(pods).get();
    }

    private GenericContainer<?> pod(Chart chart, String role, int index, Map<String, String> secrets) {
        GenericContainer<?> pod = new GenericContainer<>(DockerImageName.parse(NodeContainer.IMAGE))
                .withNetwork(network)
                .withNetworkAliases(Chart.host(role, index), "demo-moldau-" + role + "." + Chart.DOMAIN)
                .withEnv(chart.environment(role, index, secrets))
                .withEnv("MOLDAU_JVM_OPTS", "-XX:TieredStopAtLevel=1")
                .withCommand(Chart.words(chart.statefulSet(role), "args"))
                .withCopyToContainer(Transferable.of(chart.settings(role)), "/etc/moldau/server.properties")
                // Copied files belong to root's group, which stands in for the pod's fsGroup.
                .withCreateContainerCmdModifier(create -> {
                    HostConfig host = Objects.requireNonNull(create.getHostConfig());
                    host.withGroupAdd(List.of("0"));
                })
                .waitingFor(Wait.forLogMessage(".*Moldau .* is ready: node .*\\n", 1))
                .withStartupTimeout(Duration.ofMinutes(3));
        if (role.equals("broker")) {
            pod.withNetworkAliases("demo-moldau." + Chart.DOMAIN);
        }
        for (String key : List.of("ca.crt", "tls-combined.pem")) {
            pod.withCopyToContainer(
                    Transferable.of(Objects.requireNonNull(secrets.get("tls/" + key)), 0100440),
                    "/etc/moldau-tls/" + key);
        }
        return pod;
    }

    private Map<String, String> secrets() throws Exception {
        Programs.require("openssl", "version");
        Programs.output(
                directory,
                ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN=moldau"
                                + " -keyout key -out crt -addext subjectAltName=DNS:demo-moldau.%1$s,"
                                + "DNS:*.demo-moldau-broker.%1$s,DNS:*.demo-moldau-controller.%1$s")
                        .formatted(Chart.DOMAIN)
                        .split(" "));
        String key = Files.readString(directory.resolve("key"));
        String certificate = Files.readString(directory.resolve("crt"));
        return Map.of(
                "tls/tls.key",
                key,
                "tls/tls.crt",
                certificate,
                "tls/ca.crt",
                certificate,
                "tls/tls-combined.pem",
                key + certificate,
                "users/node-password",
                "node-secret",
                "users/admin-password",
                "admin-secret");
    }
}
