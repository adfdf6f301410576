package io.moldau.ops.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.TestNode;
import io.moldau.ops.cli.Tool;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The queue commands name the permission that a principal lacks, and change nothing without it.
@RunsIn({Part.CI, Part.QUEUES})
class QueueAclsIT {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    private static TestNode node;
    private static Path login;

    private record Result(int status, String out, String error) {}

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException, IOException {
        node = TestNode.start(
                folder.resolve("data"),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                PLAIN + "user_ann=\"secret\";",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS",
                "transaction.state.log.num.partitions",
                "1",
                "share.coordinator.state.topic.num.partitions",
                "1",
                "group.share.min.heartbeat.interval.ms",
                "100",
                "group.share.heartbeat.interval.ms",
                "100");
        login = Files.write(
                folder.resolve("ann.properties"),
                List.of(
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=PLAIN",
                        "sasl.jaas.config=" + PLAIN + "username=\"ann\" password=\"secret\";"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aRedriveNamesEachMissingPermissionAndWritesNothing() {
        admin("topics create dlq.w -p 1 -c errors.deadletterqueue.group.enable=true");
        admin("configs set group w errors.deadletterqueue.topic.name=dlq.w");
        for (String topic : List.of("a", "b")) {
            admin("topics create " + topic + " -p 1 -c moldau.queue.headers=true");
            admin("produce " + topic);
        }
        letter("a", "job");
        letter("b", null);
        allow("write,describe_configs --topic a");

        redriveNeeds("DESCRIBE_CONFIGS on group w", "describe_configs --group w");
        redriveNeeds("READ on topic dlq.w", "describe --topic dlq.w");
        redriveNeeds("READ on topic dlq.w", "read --topic dlq.w");
        redriveNeeds("WRITE on transactional id moldau-redrive-w", "write --transactional-id moldau-redrive-w");
        redriveNeeds("READ on group moldau-redrive-w", "describe --group moldau-redrive-w");
        redriveNeeds("WRITE on topic b", "describe --topic b");
        redriveNeeds("WRITE on topic b", "write --topic b");
        redriveNeeds("DESCRIBE_CONFIGS on topic b", "describe_configs --topic b");
        redriveNeeds("READ on topic b", "read --topic b");
        assertThat(ann("queue redrive w --dry-run").out()).contains("Would redrive 2 records");
        redriveNeeds("READ on group moldau-redrive-w", "read --group moldau-redrive-w");

        Result done = ann("queue redrive w");
        assertThat(done.status()).as(done.error()).isZero();
        assertThat(done.out()).contains("Redrove 2 records");
    }

    private static void letter(String topic, @Nullable String copy) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", node.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            var letter = new ProducerRecord<String, String>("dlq.w", copy);
            Map.of("topic", topic, "partition", "0", "offset", "0", "group", "w")
                    .forEach((name, value) -> letter.headers().add("__dlq.errors." + name, value.getBytes(UTF_8)));
            var _ = producer.send(letter);
        }
    }

    private static void redriveNeeds(String permission, String next) {
        refused("queue redrive w", permission);
        // This also shows aborted records.
        assertThat(admin("consume a -e --isolation read_uncommitted").lines())
                .as(permission)
                .hasSize(1);
        allow(next);
    }

    @Test
    void theStatusNamesEachMissingPermission() {
        admin("topics create jobs -p 1 -c moldau.queue.headers=true");
        admin("configs set group s share.auto.offset.reset=earliest");
        admin("produce jobs");
        try (var member = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", node.bootstrapServers(), "group.id", "s"),
                new StringDeserializer(),
                new StringDeserializer())) {
            member.subscribe(List.of("jobs"));
            Await.until("the job", () -> !member.poll(Duration.ofMillis(100)).isEmpty());

            assertThat(refused("queue status s", "DESCRIBE on group s"))
                    .contains("moldau acls add User:NAME --allow describe --group s");
            allow("describe --group s");
            assertThat(refused("queue status s", "DESCRIBE on every topic")).doesNotContain("jobs");
        }
        // Without members the cluster hides the topic, so the group looks like a new one.
        Await.until("the member to leave", () -> ann("queue status s").out().contains("lacks DESCRIBE on its topics"));

        allow("describe --topic jobs");
        Result shown = ann("queue status s");
        assertThat(shown.status()).as(shown.error()).isZero();
        assertThat(shown.out()).containsPattern("jobs +0 ");
    }

    private static String refused(String command, String permission) {
        Result result = ann(command);
        assertThat(result.error()).contains("Not authorized: this needs " + permission);
        assertThat(result.status()).isOne();
        assertThat(result.out()).isEmpty();
        return result.error();
    }

    private static void allow(String what) {
        String before = admin("acls list");
        admin("acls add User:ann --allow " + what);
        Await.until("the ACL", () -> !admin("acls list").equals(before));
    }

    private static String admin(String command) {
        Result result = run(command + " -b " + node.bootstrapServers(), "job");
        assertThat(result.status()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private static Result ann(String command) {
        return run(command + " -b " + node.address("SASL_PLAINTEXT") + " --command-config " + login, "");
    }

    private static Result run(String command, String input) {
        var out = new StringWriter();
        var error = new StringWriter();
        int status = Tool.run(
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                new PrintWriter(out, true),
                new PrintWriter(error, true),
                command.split(" ", -1));
        return new Result(status, out.toString(), error.toString());
    }
}
