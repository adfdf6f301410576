package io.moldau.ops.compatibility;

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
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Runs the commands with `--json` against one node, and compares the fields that they print with the released ones.
@RunsIn(Part.CI)
class CommandJsonTest {

    private final Set<String> fields = new HashSet<>();
    private String bootstrap = "";

    @Test
    void noFieldDisappears(@TempDir Path data, @TempDir Path backups) throws Exception {
        try (var node = TestNode.start(
                data,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "moldau.backup.url",
                "file:" + backups,
                "super.users",
                "User:ANONYMOUS",
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "share.coordinator.state.topic.num.partitions",
                "1",
                "group.share.min.heartbeat.interval.ms",
                "200",
                "group.share.heartbeat.interval.ms",
                "200",
                "group.initial.rebalance.delay.ms",
                "0")) {
            bootstrap = node.bootstrapServers();
            topics();
            groups();
            queue();
            transactions();
            redrive();
            access();
            ask("brokers", "");
            ask("quorum status", "");
            ask("quorum recover", "--finish");
            ask("balance status", "");
            ask("balance plan", "");
            ask("upgrade status", "");
            ask("upgrade finalize", "");
            ask("explain broker", "1");
            ask("doctor", "");
            ask("bench", "produce -n 10 -w 0");
            run(
                    "log dump",
                    "--records " + node.node().config().logDirs().getFirst().resolve("orders-0"));
            ask("tier status", "orders");
            ask("backup create", "");
            ask("backup status", "");
            ask("topics delete", "orders");
            ask("topics trash", "");
            ask("topics undelete", "orders");
            ask("topics delete", "orders");
            ask("topics purge", "orders");
        }
        run("backup list", "--url file:" + backups);
        run("backup verify", "--url file:" + backups);
        run("backup prune", "--keep-days 1 --url file:" + backups);
        run("quorum recover", "--data " + data + " --confirm");
        run("explain error", "NOT_ENOUGH_REPLICAS");
        run("check-config", "-o num.partitions=3");
        String storeId = "0123456789abcdef".repeat(2);
        run("store adopt", "--store-id " + storeId + " -o moldau.store.url=file:" + data.resolve("adopted"));
        assertThat(data.resolve("adopted/" + storeId + "/marker")).exists();
        run("store check", "-o moldau.store.url=file:" + data.resolve("store"));

        ReleasedNames.check("command-json", fields);
    }

    private void topics() throws IOException {
        ask("topics create", "orders -c retention.ms=86400000");
        ask("produce", "orders -k : -H source=test");
        ask("consume", "orders -e");
        ask("topics list", "");
        ask("topics describe", "orders");
        ask("explain partition", "orders-0");
        ask("configs set", "topic orders segment.ms=100000");
        ask("configs show", "topic orders");
        ask("configs unset", "topic orders segment.ms");
        ask("topics alter", "orders -p 2");
        ask("topics alter", "--all -r 1");
        ask("topics move", "orders 0 --replicas 1");
        ask("brokers undrain", "1");
        ask("topics delete-records", "orders -p 0 --before-offset 0 --execute");
    }

    private void queue() throws IOException {
        ask("topics create", "jobs");
        ask("produce", "jobs");
        ask("configs set", "group workers share.auto.offset.reset=earliest");
        try (var consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of("jobs"));
            Await.whileTrue(() -> consumer.poll(Duration.ofMillis(100)).isEmpty());
            ask("queue status", "workers");
        }
    }

    private void groups() throws IOException {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", "readers", "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            Await.whileTrue(() -> consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync();
            ask("groups list", "");
            ask("groups describe", "readers");
            ask("explain group", "readers");
        }
        ask("groups reset-offsets", "readers --all-topics --to-earliest");
        ask("groups delete", "readers");
    }

    private void transactions() throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", "pay"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", 1, "key", "value")).get();
            ask("explain transaction", "");
            ask("explain transaction", "pay");
            producer.commitTransaction();
        }
    }

    private void redrive() throws IOException {
        ask("topics create", "redriven -c moldau.queue.headers=true");
        ask("topics create", "dlq.redriven -c errors.deadletterqueue.group.enable=true");
        ask("configs set", "group again errors.deadletterqueue.topic.name=dlq.redriven");
        ask(
                "produce",
                "dlq.redriven -H __dlq.errors.topic=redriven -H __dlq.errors.partition=0 -H __dlq.errors.offset=0 -H __dlq.errors.group=again");
        ask("queue redrive", "again");
    }

    private void access() throws IOException {
        ask("acls add", "User:alice --allow read --topic orders");
        ask("acls list", "");
        ask("acls remove", "User:alice --topic orders");
        ask("users add", "alice");
        ask("users list", "");
        ask("quotas set", "--user alice producer_byte_rate=1000");
        ask("quotas list", "");
        ask("quotas unset", "--user alice producer_byte_rate");
        ask("users remove", "alice");
    }

    private void ask(String command, String arguments) throws IOException {
        run(command, arguments + " -b " + bootstrap);
    }

    private void run(String command, String arguments) throws IOException {
        var out = new StringWriter();
        var error = new StringWriter();
        int status = Tool.run(
                new ByteArrayInputStream("key:a value\n".getBytes(UTF_8)),
                new PrintWriter(out, true),
                new PrintWriter(error, true),
                (command + " " + arguments + " --json").split(" +", -1));
        // The doctor may find a problem with the machine.
        assertThat(status).as("%s: %s%s", command, out, error).isIn(0, command.equals("doctor") ? 1 : 0);
        try (var values = new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(out.toString())) {
            values.forEachRemaining(value -> addFields(command + " ", value));
        }
    }

    private void addFields(String prefix, JsonNode value) {
        if (value.isArray()) {
            value.forEach(element -> addFields(prefix + "[]", element));
        }
        for (var field : value.properties()) {
            fields.add(prefix + "." + field.getKey());
            // Which optional fields a finding has depends on the machine, so all findings share one entry.
            boolean findings = Set.of("findings", "because").contains(field.getKey());
            addFields(findings ? "finding " : prefix + "." + field.getKey(), field.getValue());
        }
    }
}
