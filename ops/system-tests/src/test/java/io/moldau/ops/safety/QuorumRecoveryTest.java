package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.TestNode;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.recovery.MetadataCopyFormat;
import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.cli.Tool;
import io.moldau.ops.recovery.RecoveryTarget;
import io.moldau.testing.Await;
import io.moldau.testing.FreePorts;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// `moldau quorum recover` on nodes in this process. [QuorumRecoveryIT] has replicas, load and real processes.
class QuorumRecoveryTest {
    private final Map<Integer, String> controllers =
            Map.of(1, "127.0.0.1:" + FreePorts.next(), 2, "127.0.0.1:" + FreePorts.next());

    @TempDir
    private Path folder;

    private record Ran(int status, String output) {}

    @Test
    void aRunningBrokerContinuesFromItsCopyAndTheOldVoterIsFenced() throws Exception {
        Path lost = folder.resolve("lost");
        Path stale = Files.createDirectory(folder.resolve("stale"));
        Path fresh = Files.createDirectory(folder.resolve("fresh"));
        Path brokerData = folder.resolve("broker");
        Path copy = brokerData.resolve(MetadataCopyFormat.FILE_NAME);
        String recover = "quorum recover --data " + fresh + " --node-id 2 --from " + stale;
        TestNode first = controller(1, lost);
        try (TestNode broker = broker(brokerData);
                var producer = TextClients.producer(broker.bootstrapServers(), Map.of())) {
            String cluster = " -b " + broker.bootstrapServers();
            try (first) {
                Await.whileTrue(() -> !Files.exists(copy));
                // The other files of a running controller come and go.
                Volumes.copy(lost.resolve("__cluster_metadata/raft"), Files.createDirectory(stale.resolve("raft")));
                succeed("topics create young" + cluster);
                succeed("topics create doomed" + cluster);
                producer.send(new ProducerRecord<>("doomed", 0, "k", "kept")).get();
                producer.send(new ProducerRecord<>("young", 0, "k", "before")).get();
                assertRefused("quorum recover --data " + lost, "is in use");
                assertRefused(recover + " --confirm", "A majority of the controllers responds");
            }
            assertThat(Files.getPosixFilePermissions(copy)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

            assertRefused(recover + " --confirm", "copies of the brokers [9] are missing");
            assertThat(succeed(recover + " " + copy)).contains("Nothing was changed", "valid again");
            assertThat(fresh).isEmptyDirectory();
            assertTailCounts(lost, fresh);
            // The second run replaces the first one, which lacked the topic.
            succeed(recover + " --without-copies --confirm");
            // As an interruption leaves it.
            Files.createDirectories(fresh.resolve("__cluster_metadata.new/raft"));
            JsonNode result = new ObjectMapper().readTree(succeed(recover + " " + copy + " --confirm --json"));
            assertThat(result.get("sources"))
                    .filteredOn(source -> source.get("used").asBoolean())
                    .extracting(source -> source.get("kind").asString())
                    .containsExactly("broker");
            assertThat(Path.of(result.get("keptDirectory").asString())).isNotEmptyDirectory();

            try (TestNode _ = controller(2, fresh)) {
                Await.whileTrue(() -> !raises(broker, Hazard.RECOVERY_UNFINISHED));
                try (TestNode old = controller(1, lost)) {
                    Await.whileTrue(() -> !raises(old, Hazard.CONTROLLER_SUPERSEDED));
                    producer.send(new ProducerRecord<>("young", 0, "k", "after"))
                            .get();
                    assertThat(retentionMs(broker)).isEqualTo(-1);
                    succeed("topics delete doomed" + cluster);
                    Await.whileTrue(() -> !raises(broker, Hazard.STRAY_LOGS));

                    succeed("quorum recover --finish" + cluster);
                    Await.whileTrue(() -> raises(broker, Hazard.RECOVERY_UNFINISHED) || retentionMs(broker) < 0);
                }
                assertThat(TextClients.read(broker.bootstrapServers(), new TopicPartition("young", 0), 0))
                        .containsExactly("k=before", "k=after");
                assertThat(brokerData.resolve(MetadataCopyFormat.KEPT_FILE_NAME))
                        .exists();
                broker.node().stop();
            }
        } finally {
            first.close();
        }
    }

    /// The recovered quorum may have elected other leaders, and would set these records aside.
    @Test
    @RunsIn({Part.CI, Part.SAFETY})
    void aBrokerOfAFencedVoterRejectsWritesUntilItJoinsTheRecoveredQuorum() throws Exception {
        Path lost = folder.resolve("lost");
        Path fresh = Files.createDirectory(folder.resolve("fresh"));
        var orders = new TopicPartition("orders", 0);
        Duration session = Duration.ofSeconds(2);
        TestNode first = controller(1, lost);
        try (first;
                TestNode broker = broker(
                        folder.resolve("broker"), "broker.session.timeout.ms", Long.toString(session.toMillis()));
                var producer = TextClients.producer(broker.bootstrapServers(), Map.of());
                var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            succeed("topics create orders -b " + broker.bootstrapServers());
            admin.alterConsumerGroupOffsets("readers", Map.of(orders, new OffsetAndMetadata(0)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("orders", 0, "k", "before")).get();
            first.close();
            succeed("quorum recover --data " + fresh + " --node-id 2 --without-copies --confirm --from " + lost);
            // As if the recovered controller had fenced it, and then become unreachable.
            Files.createFile(lost.resolve("__cluster_metadata/superseded.mark"));

            try (TestNode _ = controller(1, lost)) {
                Await.whileTrue(() -> !raises(broker, Hazard.BROKER_SUPERSEDED));
                var delayed = producer.send(new ProducerRecord<>("orders", 0, "k", "delayed"));
                var offset = Map.of(orders, new OffsetAndMetadata(1));
                var timeout = new AlterConsumerGroupOffsetsOptions().timeoutMs((int) session.toMillis());
                assertThatThrownBy(() -> admin.alterConsumerGroupOffsets("readers", offset, timeout)
                                .all()
                                .get())
                        .hasCauseInstanceOf(TimeoutException.class);
                assertThat(TextClients.read(broker.bootstrapServers(), orders, 0))
                        .containsExactly("k=before");

                try (TestNode _ = controller(2, fresh)) {
                    delayed.get();
                    Await.whileTrue(() -> raises(broker, Hazard.BROKER_SUPERSEDED));
                }
                // Only the fenced voter responds now, and it is not of this broker's quorum any more.
                Await.pass(session.multipliedBy(2));
                assertThat(raises(broker, Hazard.BROKER_SUPERSEDED)).isFalse();
                producer.send(new ProducerRecord<>("orders", 0, "k", "after")).get();
                assertThat(TextClients.read(broker.bootstrapServers(), orders, 0))
                        .containsExactly("k=before", "k=delayed", "k=after");
            }
        }
    }

    /// The settings of every node name both controllers, as if the rehearsal had the original's.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRehearsalLeavesTheOriginalAlone(boolean onEmptyDirectory) throws Exception {
        Path original = folder.resolve("original");
        Path brokerData = folder.resolve("broker");
        Path rehearsal = Files.createDirectory(folder.resolve("rehearsal"));
        Path brokerCopy = Files.createDirectory(folder.resolve("broker-copy"));
        var orders = new TopicPartition("orders", 0);
        try (TestNode _ = controller(1, original);
                TestNode broker = broker(brokerData)) {
            succeed("topics create orders -b " + broker.bootstrapServers());
            send(broker, "before");
        }
        Volumes.copy(brokerData, brokerCopy);
        if (!onEmptyDirectory) {
            Volumes.copy(original, rehearsal);
        }
        int id = onEmptyDirectory ? 2 : 1;
        String recover = "quorum recover --data " + rehearsal + " --node-id " + id + " --confirm --from " + brokerCopy;
        String convert = "quorum recover --rehearsal --log-dirs " + brokerCopy;

        try (TestNode working = controller(1, original);
                TestNode broker = broker(brokerData)) {
            assertRefused(recover, "use --rehearsal");
            assertRefused(convert + " " + brokerData + " --confirm", "is in use");
            assertRefused(convert + " " + folder + " --confirm", "has no meta.properties");
            assertRefused("quorum recover --log-dirs " + brokerCopy + " --confirm", "needs --rehearsal");
            assertRefused("quorum recover --rehearsal --finish -b " + broker.bootstrapServers(), "needs --data");
            assertThat(succeed(convert)).contains("Nothing was changed");
            assertThat(brokerCopy.resolve("meta.properties")).content().doesNotContain("rehearsal");
            for (int run = 0; run < 2; run++) {
                assertThat(succeed(recover + " --rehearsal")).contains("This is a rehearsal");
                succeed(convert + " --confirm");
            }
            assertRefused(recover, "one cluster only");

            try (TestNode recovered = controller(
                            id,
                            rehearsal,
                            "listeners",
                            "CONTROLLER://" + controllers.get(2),
                            "controller.quorum.bootstrap.servers",
                            String.join(",", controllers.values()));
                    TestNode copy = broker(brokerCopy)) {
                send(copy, "rehearsed");
                succeed("quorum recover --finish -b " + copy.bootstrapServers());
                assertThat(TextClients.read(copy.bootstrapServers(), orders, 0))
                        .containsExactly("k=before", "k=rehearsed");
                MetadataImage rehearsed = copy.node().metadata().image();
                assertThat(copy.node().clusterId()).startsWith("rehearsal-of-");
                assertThat(rehearsed.history().recovery().formerControllers()).isEmpty();
                assertThat(rehearsed.history().recovery().predecessors())
                        .doesNotContain(
                                working.node().metadata().image().cluster().incarnation());
                assertThat(recovered.faults()).isEmpty();

                succeed("topics create later -b " + broker.bootstrapServers());
                send(broker, "after");
                assertThat(TextClients.read(broker.bootstrapServers(), orders, 0))
                        .containsExactly("k=before", "k=after");
                assertThat(broker.node().metadata().image().cluster().controllers())
                        .singleElement()
                        .satisfies(it -> assertThat(controllers.get(1))
                                .endsWith(":" + it.listeners().getFirst().port()));
                assertThat(raises(working, Hazard.CONTROLLER_SUPERSEDED)).isFalse();
                assertThat(working.faults()).isEmpty();
                assertThat(broker.faults()).isEmpty();
            }
        }
    }

    /// The command could not reach the original, but the recovered controller can.
    @Test
    @RunsIn(Part.SAFETY)
    void aDrillWithoutTheFlagDoesNotFenceTheOriginal() throws Exception {
        Path original = folder.resolve("original");
        Path brokerData = folder.resolve("broker");
        Path drill = Files.createDirectory(folder.resolve("drill"));
        Path brokerCopy = Files.createDirectory(folder.resolve("broker-copy"));
        try (TestNode _ = controller(1, original);
                TestNode broker = broker(brokerData)) {
            succeed("topics create orders -b " + broker.bootstrapServers());
        }
        Volumes.copy(original, drill);
        Volumes.copy(brokerData, brokerCopy);
        succeed("quorum recover --data " + drill + " --confirm --from " + brokerCopy);

        String bootstrap = "controller.quorum.bootstrap.servers";
        String own = Objects.requireNonNull(controllers.get(2));
        try (TestNode working = controller(1, original);
                TestNode broker = broker(brokerData, bootstrap, Objects.requireNonNull(controllers.get(1)))) {
            // A younger quorum looks like one that returns after a disaster.
            Await.pass(Duration.ofSeconds(36));
            TestNode recovered = controller(1, drill, "listeners", "CONTROLLER://" + own, bootstrap, own);
            try (recovered) {
                // It has joined the recovered quorum before it learns the original's address.
                broker(brokerCopy, bootstrap, own).close();
                try (TestNode copy = broker(brokerCopy)) {
                    Await.whileTrue(() -> !raises(recovered, Hazard.FOREIGN_CONTROLLER));
                    send(copy, "drilled");
                    recovered.close();
                    Await.whileTrue(() -> !raises(copy, Hazard.FOREIGN_METADATA));
                }
            }
            succeed("topics create later -b " + broker.bootstrapServers());
            send(broker, "after");
            assertThat(raises(working, Hazard.CONTROLLER_SUPERSEDED)).isFalse();
        }
    }

    /// Its sole replicas would accept writes from the original's clients.
    @Test
    void aVoterThatWasConvertedToARehearsalByMistakeEnds() throws Exception {
        Path data = folder.resolve("second");
        String bootstrap = "controller.quorum.bootstrap.servers";
        String founder = Objects.requireNonNull(controllers.get(1));
        try (TestNode first = controller(1, folder.resolve("first"))) {
            try (TestNode second = controller(2, data, bootstrap, founder)) {
                Await.whileTrue(() ->
                        second.node().metadata().image().cluster().controllers().size() < 2);
                succeed("quorum add 2 -B " + founder);
            }
            succeed("quorum recover --rehearsal --confirm --data " + data);

            var faults = new FaultHandler.Recording();
            NodeConfig config = NodeConfig.fromProperties(Map.of(
                    "node.id",
                    "2",
                    "process.roles",
                    "controller",
                    "log.dirs",
                    data.toString(),
                    "listeners",
                    "CONTROLLER://" + controllers.get(2),
                    bootstrap,
                    founder));
            try (Node _ = Node.start(config, NodeServices.real().withFaults(faults))) {
                Await.whileTrue(() -> faults.faults().isEmpty());
            }

            assertThat(faults.faults().getFirst().cause()).hasMessageContaining("belongs to a rehearsal");
            assertThat(first.faults()).isEmpty();
        }
    }

    private static void send(TestNode broker, String value) throws Exception {
        try (var producer = TextClients.producer(broker.bootstrapServers(), Map.of())) {
            producer.send(new ProducerRecord<>("orders", 0, "k", value)).get();
        }
    }

    @Test
    void rootDoesNotRecoverTheDirectoryOfAnotherUser() throws IOException {
        if (Files.getOwner(folder).getName().equals("root")) {
            Files.setAttribute(folder, "unix:uid", 65_534);
        }
        String owner = Files.getOwner(folder).getName();

        try (var target = new RecoveryTarget(folder)) {
            target.checkOwner(owner);
            assertThatThrownBy(() -> target.checkOwner("root")).hasMessageContaining("belongs to user " + owner);
        }
    }

    /// Without its commit mark no entry of the log is known to be committed.
    private void assertTailCounts(Path log, Path target) throws IOException {
        Path unmarked = Files.createDirectory(folder.resolve("unmarked"));
        Volumes.copy(log, unmarked);
        Files.delete(unmarked.resolve("__cluster_metadata/commit.mark"));
        String printed = succeed(
                "quorum recover --data " + target + " --node-id 2 --from " + unmarked + " " + folder.resolve("broker"));
        assertThat(printed).contains("not known to be committed", "Known to be missing: none");
    }

    private static long retentionMs(TestNode broker) {
        return Objects.requireNonNull(broker.node().logDirs().get(new io.moldau.common.TopicPartition("young", 0)))
                .config()
                .retentionMs();
    }

    private TestNode controller(int id, Path data, String... more) throws InterruptedException {
        var settings = new ArrayList<>(List.of(
                "node.id",
                Integer.toString(id),
                "process.roles",
                "controller",
                "moldau.topic.trash.ms",
                "0",
                "listeners",
                "CONTROLLER://" + controllers.get(id)));
        settings.addAll(List.of(more));
        return TestNode.start(data, settings.toArray(String[]::new));
    }

    private TestNode broker(Path data, String... more) throws InterruptedException {
        var settings = new ArrayList<>(List.of(
                "node.id",
                "9",
                "process.roles",
                "broker",
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "broker.heartbeat.interval.ms",
                "200",
                "controller.quorum.bootstrap.servers",
                String.join(",", controllers.values())));
        settings.addAll(List.of(more));
        return TestNode.start(data, settings.toArray(String[]::new));
    }

    private static boolean raises(TestNode node, Hazard kind) {
        return node.hazards().count(kind) > 0;
    }

    private static String succeed(String line) {
        Ran ran = run(line);
        assertThat(ran.status()).as(ran.output()).isZero();
        return ran.output();
    }

    private static void assertRefused(String line, String cause) {
        Ran ran = run(line);
        assertThat(ran.output()).contains(cause);
        assertThat(ran.status()).isEqualTo(1);
    }

    private static Ran run(String line) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        int status = Tool.run(InputStream.nullInputStream(), writer, writer, line.split(" ", -1));
        return new Ran(status, output.toString());
    }
}
