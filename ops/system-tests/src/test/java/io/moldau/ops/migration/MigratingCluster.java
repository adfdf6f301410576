package io.moldau.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.ops.reference.Tool;
import io.moldau.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Nodes that run Apache Kafka or Moldau with the same `server.properties`, each in a folder of its own.
final class MigratingCluster implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofMinutes(3);

    /// Common in compose files, and not in canonical base64.
    static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qk";

    enum Release {
        KAFKA_4_4,
        KAFKA_3_9;

        String classPath() {
            if (this == KAFKA_4_4) {
                return Tool.classPath();
            }
            String folder = System.getProperty("moldau.old.kafka");
            assertThat(folder)
                    .as("-Dmoldau.old.kafka, which '.ci/run long' sets")
                    .isNotNull();
            return folder + "/*";
        }

        List<String> java(String... words) {
            var command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx256m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote",
                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                    "-cp",
                    classPath()));
            command.addAll(List.of(words));
            return command;
        }
    }

    enum Layout {
        ONE_NODE,
        STATIC_VOTERS,
        DYNAMIC_VOTERS,
        /// One controller and two brokers, each with two log directories and a `metadata.log.dir`.
        SEPARATE_ROLES
    }

    private final Release release;
    private final Layout layout;
    private final List<Member> members;

    final class Member {
        final int id;
        final Path folder;
        final int port = NodeProcess.freePort();
        final int saslPort = NodeProcess.freePort();
        final int controllerPort = NodeProcess.freePort();
        private final Uuid directoryId = Uuid.randomUuid();
        private @Nullable Process process;

        private Member(int id, Path folder) {
            this.id = id;
            this.folder = folder;
        }

        boolean isBroker() {
            return layout != Layout.SEPARATE_ROLES || id > 1;
        }

        boolean isController() {
            return layout != Layout.SEPARATE_ROLES || id == 1;
        }

        void startKafka() throws IOException {
            start(new ProcessBuilder(release.java("kafka.Kafka", "server.properties")));
        }

        void startMoldau() throws IOException {
            start(MigrationPage.commands("4. Start Moldau", folder));
        }

        private void start(ProcessBuilder program) throws IOException {
            process = program.directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("output").toFile())
                    .start();
        }

        /// Runs the commands of a section of the page to their end.
        Ran run(String heading) throws IOException, InterruptedException {
            ProcessBuilder commands = MigrationPage.commands(heading, folder);
            commands.environment().put("BOOTSTRAP", bootstrap());
            return Ran.of(commands, "");
        }

        String output() throws IOException {
            return Files.readString(folder.resolve("output"));
        }

        void awaitOutput(String text) {
            Await.until(text, PATIENCE, () -> output().contains(text), MigratingCluster.this::outputs);
        }

        void signal(boolean kill) {
            if (process != null && kill) {
                process.destroyForcibly();
            } else if (process != null) {
                process.destroy();
            }
        }

        int awaitExit() throws InterruptedException {
            Process running = Objects.requireNonNull(process);
            assertThat(running.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .as("node %d ends", id)
                    .isTrue();
            return running.exitValue();
        }

        void stop(boolean kill) throws InterruptedException {
            signal(kill);
            awaitExit();
        }
    }

    MigratingCluster(Path folder, Release release, Layout layout) {
        this.release = release;
        this.layout = layout;
        this.members = IntStream.rangeClosed(1, layout == Layout.ONE_NODE ? 1 : 3)
                .mapToObj(id -> new Member(id, folder.resolve("node" + id)))
                .toList();
    }

    List<Member> members() {
        return members;
    }

    List<Member> brokers() {
        return members.stream().filter(Member::isBroker).toList();
    }

    String bootstrap() {
        return brokers().stream().map(it -> "127.0.0.1:" + it.port).collect(Collectors.joining(","));
    }

    void formatAndStartKafka() throws IOException, InterruptedException {
        for (Member member : members) {
            Files.createDirectories(member.folder);
            Files.writeString(member.folder.resolve("server.properties"), settings(member));
            List<String> format =
                    release.java("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", "server.properties");
            if (layout == Layout.DYNAMIC_VOTERS) {
                format.add("--initial-controllers");
                format.add(controllers(it -> it.id + "@127.0.0.1:" + it.controllerPort + ":" + it.directoryId));
            }
            Ran.of(new ProcessBuilder(format).directory(member.folder.toFile()), "")
                    .succeeded();
        }
        for (Member member : members) {
            member.startKafka();
        }
    }

    /// Brokers first.
    void stop(boolean kill) throws InterruptedException {
        for (List<Member> group : List.of(brokers(), members)) {
            group.forEach(member -> member.signal(kill));
            for (Member member : group) {
                member.awaitExit();
            }
        }
    }

    private String controllers(Function<Member, String> form) {
        return members.stream().filter(Member::isController).map(form).collect(Collectors.joining(","));
    }

    private String settings(Member member) {
        var roles = new ArrayList<String>();
        var listeners = new ArrayList<String>();
        if (member.isBroker()) {
            roles.add("broker");
            listeners.add("PLAINTEXT://127.0.0.1:" + member.port + ",SASL://127.0.0.1:" + member.saslPort);
        }
        if (member.isController()) {
            roles.add("controller");
            listeners.add("CONTROLLER://127.0.0.1:" + member.controllerPort);
        }
        var lines = new ArrayList<>(List.of(
                "node.id=" + member.id,
                "process.roles=" + String.join(",", roles),
                "listeners=" + String.join(",", listeners),
                layout == Layout.DYNAMIC_VOTERS
                        ? "controller.quorum.bootstrap.servers=" + controllers(it -> "127.0.0.1:" + it.controllerPort)
                        : "controller.quorum.voters=" + controllers(it -> it.id + "@127.0.0.1:" + it.controllerPort),
                layout == Layout.SEPARATE_ROLES ? "log.dirs=data,data2\nmetadata.log.dir=metadata" : "log.dirs=data",
                "offsets.topic.replication.factor=" + brokers().size(),
                "transaction.state.log.replication.factor=" + brokers().size(),
                // The last combined nodes have no quorum left to permit a controlled shutdown.
                "controlled.shutdown.enable=" + (layout == Layout.ONE_NODE || layout == Layout.SEPARATE_ROLES)));
        return String.join("\n", lines) + """

                admin.listener=http://127.0.0.1:0
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT
                sasl.enabled.mechanisms=SCRAM-SHA-256
                listener.name.sasl.scram-sha-256.sasl.jaas.config=\
                org.apache.kafka.common.security.scram.ScramLoginModule required;
                delegation.token.secret.key=the-secret-of-this-test
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS
                offsets.topic.num.partitions=1
                transaction.state.log.num.partitions=1
                transaction.state.log.min.isr=1
                group.initial.rebalance.delay.ms=0
                log.cleaner.dedupe.buffer.size=2097152
                log.cleaner.backoff.ms=200
                log.initial.task.delay.ms=0
                log.retention.check.interval.ms=200
                metadata.log.max.record.bytes.between.snapshots=2048
                """;
    }

    String outputs() {
        var text = new StringBuilder();
        for (Member member : members) {
            try {
                text.append("--- node ").append(member.id).append('\n').append(member.output());
            } catch (IOException e) {
                text.append(e);
            }
        }
        return text.toString();
    }

    @Override
    public void close() throws InterruptedException {
        for (Member member : members) {
            if (member.process != null) {
                member.stop(true);
            }
        }
        System.out.println(outputs());
    }
}
