package io.moldau.ops.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.TestNode;
import io.moldau.ops.cli.Tool;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Delayed jobs, share consumers and redrive, through the commands.
@RunsIn({Part.VERIFY, Part.QUEUES})
class QueueCommandsIT {

    private static TestNode node;

    private record Result(int status, String out, String error) {}

    @BeforeAll
    static void start(@TempDir Path data) throws InterruptedException {
        node = TestNode.start(
                data,
                "transaction.state.log.num.partitions",
                "1",
                "share.coordinator.state.topic.num.partitions",
                "1",
                "group.share.min.heartbeat.interval.ms",
                "100",
                "group.share.heartbeat.interval.ms",
                "100");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aNewGroupGetsADelayedJobAndNotEarly() {
        ok("", "topics create later -c moldau.queue.headers=true");
        ok("slow", "produce later --delay 2s");
        ok("a\nb\nc", "produce later");

        Result first = ok("", "consume later --share w -n 1");
        assertThat(first.error()).contains("share.auto.offset.reset=earliest");
        var closed = new PrintWriter(Writer.nullWriter());
        closed.close();
        assertThat(Tool.run(
                        input(""), closed, new PrintWriter(Writer.nullWriter()), words("consume later --share w -n 1")))
                .isOne();
        Result rest = ok("", "consume later --share w -n 3");
        long nowMs = System.currentTimeMillis();

        assertThat(rest.error()).doesNotContain("is new");
        assertThat((first.out() + rest.out()).lines()).containsExactlyInAnyOrder("a", "b", "c", "slow");
        String[] slow = ok("", "consume later -e -n 1 -F %T,%h").out().strip().split(",", -1);
        assertThat(slow[1]).isEqualTo("moldau-deliver-after=2000");
        assertThat(nowMs).isGreaterThanOrEqualTo(Long.parseLong(slow[0]) + 2000);
    }

    @Test
    void aRejectedJobGoesBackOnceAndToItsGroupAlone() {
        queue("jobs");
        ok("", "configs set group jobs errors.deadletterqueue.copy.record.enable=true");
        ok("k:job", "produce jobs -k : -H trace=7 -H moldau-expires-after=600000 --delay 1ms");
        reject("jobs");
        Await.until("the letter", () -> !ok("", "consume dlq.jobs -e").out().isEmpty());
        // So that only the copy can be the source.
        assertThat(ok("", "consume jobs --share other -n 1").out()).isEqualTo("job\n");
        ok("", "topics delete-records jobs -p 0 --before-offset 1 --execute");

        assertThat(ok("", "queue redrive jobs --dry-run").out()).contains("Would redrive 1 record ");
        Result redriven = ok("", "queue redrive jobs");
        assertThat(redriven.out()).contains("Redrove 1 record ");
        assertThat(redriven.error()).contains("reads uncommitted records");
        assertThat(ok("", "queue redrive jobs").out()).contains("Redrove 0 records");

        ok("next", "produce jobs");
        assertThat(ok("", "consume jobs --share jobs -n 2 -F %k:%v:%h").out().lines())
                .containsExactly("k:job:trace=7,moldau-group=jobs,moldau-redriven=jobs/jobs", "null:next:");
        assertThat(ok("", "consume jobs --share other -n 1").out()).isEqualTo("next\n");
    }

    @Test
    void aRedrivenJobThatIsPassedOnWithItsHeadersArrives() {
        queue("orders");
        queue("parcels");
        ok("job", "produce orders");
        letters("orders", "orders", 0);
        ok("", "queue redrive orders");
        String headers = ok("", "consume orders -o 1 -n 1 -F %h").out().strip();

        ok("job", "produce parcels -H " + headers.replace(",", " -H "));
        ok("next", "produce parcels");

        assertThat(ok("", "consume parcels --share parcels -n 1").out()).isEqualTo("job\n");
    }

    @Test
    void lettersWithoutCopiesAreReadFromTheOriginalTopic() {
        queue("bare");
        ok("zero\none\ntwo", "produce bare -H trace=7");
        ok("", "topics delete-records bare -p 0 --before-offset 1 --execute");
        letters("bare", "bare", 0, 1, 1);
        letters("bare", "another", 1);
        letters("bare", "bare", 2, 2);

        Result first = run("", "queue redrive bare -n 1");
        assertThat(first.status()).isOne();
        assertThat(first.error()).contains("offset 0 of bare-0, is gone");
        assertThat(first.out()).containsPattern("bare +0 +1 +0 +1").contains("Stopped before the end");
        assertThat(ok("", "consume bare -e -o 3 -F %v:%h").out())
                .isEqualTo("one:trace=7,moldau-group=bare,moldau-redriven=bare/bare\n");

        // A second letter for a record counts as a duplicate only within one run.
        assertThat(ok("", "queue redrive bare").out())
                .containsPattern("bare +0 +2 +1 +0")
                .contains("Skipped 1 record");
    }

    @Test
    void aRecordOfANewTopicIsNeitherTheOriginalNorADuplicate() {
        queue("reused");
        ok("old", "produce reused");
        reject("reused");
        ok("", "consume dlq.reused -o 0 -n 1");
        ok("", "topics delete reused");
        ok("", "topics create reused -p 1 -c moldau.queue.headers=true");
        produceFromTheFuture("reused");
        reject("reused");
        ok("", "consume dlq.reused -o 0 -n 2");

        Result result = run("", "queue redrive reused");

        assertThat(result.error()).contains("is gone: the topic was created again");
        assertThat(result.out()).containsPattern("reused +0 +1 +0 +1");
    }

    @Test
    void anotherRecordAtTheOffsetIsNotRedriven() {
        queue("cut");
        letters("cut", "cut", 0);
        letters("cut", "cut", Map.of("moldau.leader.epoch", "7"), 0);
        produceFromTheFuture("cut");

        Result result = run("", "queue redrive cut");

        assertThat(result.error()).contains("newer than the dead letter", "another leader epoch");
        assertThat(result.out()).containsPattern("cut +0 +0 +0 +2");
    }

    @Test
    void twoRedrivesAtOnceCommitEachRecordOnce() {
        queue("race");
        List<String> values =
                IntStream.range(0, 1200).mapToObj(Integer::toString).toList();
        ok(String.join("\n", values), "produce race");
        letters("race", "race", IntStream.range(0, values.size()).toArray());

        var other = CompletableFuture.supplyAsync(() -> run("", "queue redrive race"));
        assertThat(List.of(run("", "queue redrive race"), other.join()))
                .allMatch(it -> it.status() == 0 || it.error().contains("has taken over"));
        ok("", "queue redrive race");

        Await.until(
                "the commit markers",
                () -> ok("", "consume race -e -o 1200 --isolation read_committed")
                                .out()
                                .lines()
                                .count()
                        >= values.size());
        assertThat(ok("", "consume race -e -o 1200 --isolation read_committed")
                        .out()
                        .lines())
                .containsExactlyElementsOf(values);
    }

    @Test
    void refusesWhatWouldNotWork() {
        queue("plain");
        ok("", "configs unset topic plain moldau.queue.headers");
        Await.until("the setting", () -> run("", "produce plain --delay 1s").status() == 1);
        ok("job", "produce plain");
        letters("plain", "plain", 0);

        refused("produce plain --delay 1s", "moldau configs set topic plain moldau.queue.headers=true");
        refused("queue redrive plain", "moldau configs set topic plain moldau.queue.headers=true");
        refused("produce absent --delay 1s", "There is no topic absent");
        refused("produce plain --delay 5", "not a valid duration");
        refused("consume plain --share w -e", "--share excludes");
        refused("queue redrive nobody", "has no dead-letter topic");
        assertThat(ok("", "consume plain -e").out()).isEqualTo("job\n");
    }

    /// A topic, and a group of the same name with a dead-letter topic.
    private static void queue(String name) {
        ok("", "topics create " + name + " -p 1 -c moldau.queue.headers=true");
        ok(
                "",
                "topics create dlq." + name
                        + " -p 1 -c errors.deadletterqueue.group.enable=true -c moldau.queue.headers=true");
        ok(
                "",
                "configs set group " + name + " share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq."
                        + name);
    }

    private static void reject(String name) {
        try (var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        node.bootstrapServers(),
                        "group.id",
                        name,
                        "share.acknowledgement.mode",
                        "explicit"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            Await.until("the job", () -> {
                var records = consumer.poll(Duration.ofMillis(100));
                records.forEach(it -> consumer.acknowledge(it, AcknowledgeType.REJECT));
                return !records.isEmpty();
            });
            consumer.commitSync();
        }
    }

    private static KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", node.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer());
    }

    private static void produceFromTheFuture(String topic) {
        try (var producer = producer()) {
            var _ = producer.send(new ProducerRecord<>(topic, 0, System.currentTimeMillis() + 600_000, "k", "new"));
        }
    }

    /// Writes letters without copies, as earlier releases do.
    private static void letters(String topic, String group, int... offsets) {
        letters(topic, group, Map.of(), offsets);
    }

    private static void letters(String topic, String group, Map<String, String> more, int... offsets) {
        try (var producer = producer()) {
            for (int offset : offsets) {
                var letter = new ProducerRecord<String, String>("dlq." + topic, null);
                Map.of("topic", topic, "partition", "0", "offset", Integer.toString(offset), "group", group)
                        .forEach((name, value) -> letter.headers().add("__dlq.errors." + name, value.getBytes(UTF_8)));
                more.forEach((name, value) -> letter.headers().add("__dlq.errors." + name, value.getBytes(UTF_8)));
                var _ = producer.send(letter);
            }
        }
    }

    private static void refused(String command, String message) {
        Result result = run("x", command);
        assertThat(result.status()).as(command).isOne();
        assertThat(result.error()).contains(message);
    }

    private static Result ok(String input, String command) {
        Result result = run(input, command);
        assertThat(result.status()).as("%s: %s", command, result).isZero();
        return result;
    }

    private static Result run(String input, String command) {
        var out = new StringWriter();
        var error = new StringWriter();
        int status = Tool.run(input(input), new PrintWriter(out, true), new PrintWriter(error, true), words(command));
        return new Result(status, out.toString(), error.toString());
    }

    private static ByteArrayInputStream input(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    private static String[] words(String command) {
        return (command + " -b " + node.bootstrapServers()).split(" ", -1);
    }
}
