package io.moldau.ops.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.reference.ReferenceNode;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One quiet producer among thousands of connections that are idle, drip, come and go, or guess passwords: every record
/// is taken, and when they have gone, so have their descriptors. Strangers who do not log in are sent away.
///
/// The short form has a tenth of them. `-Dmoldau.long=true` has all, and the same at Apache Kafka, and prints how long
/// the producer waited at both.
@RunsIn({Part.CI, Part.LIMITS})
class CrowdIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");
    private static final int PART = LONG ? 1 : 10;
    private static final Duration EACH = Duration.ofSeconds(LONG ? 20 : 2);
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int LOGIN_MS = 1_500;
    private static final Duration BEFORE_DEFAULT_TIMEOUT = Duration.ofSeconds(25);
    private static final int STRANGERS = 20;

    private static final List<String> SETTINGS = List.of(
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT",
            "inter.broker.listener.name=PLAINTEXT",
            "sasl.enabled.mechanisms=PLAIN",
            "listener.name.sasl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " user_alice=\"alice-secret\";");

    @TempDir
    private Path folder;

    private interface Scene {
        Crowd begin() throws IOException;
    }

    /// How long the quiet producer waited for an acknowledgement.
    ///
    /// @param crowd what the others did meanwhile
    private record Wait(double medianMs, double p99Ms, int records, int crowd, int refused) {
        @Override
        public String toString() {
            return "p50 %.1f ms, p99 %.1f ms of %d (the others: %d done, %d refused)"
                    .formatted(medianMs, p99Ms, records, crowd, refused);
        }
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aQuietClientIsServedAmongThem() throws Exception {
        int sasl = NodeProcess.freePort();
        int plain = NodeProcess.freePort();
        var settings = new ArrayList<>(SETTINGS);
        settings.add("listeners=PLAINTEXT://127.0.0.1:" + plain + ",SASL://127.0.0.1:" + sasl);
        settings.add("moldau.login.timeout.ms=" + LOGIN_MS);
        try (var node = NodeProcess.start(folder.resolve("moldau"), settings.toArray(String[]::new))) {
            produce(plain, Duration.ofSeconds(LONG ? 10 : 1));
            long before = descriptors(node);
            print("Moldau", scenes(plain, sasl));
            // A client notices the close only with its second write after it, which can be later than a scene ends.
            try (var strangers = Crowd.dripping(new InetSocketAddress("127.0.0.1", sasl), STRANGERS)) {
                Await.until(
                        "unauthenticated connections to be closed after " + LOGIN_MS + " ms",
                        BEFORE_DEFAULT_TIMEOUT,
                        () -> strangers.refused() >= STRANGERS,
                        () -> strangers.refused() + " closed");
            }
            // Some belong to the node's own work and come and go.
            Await.until(
                    "the descriptors of the others to be closed", SOON, () -> descriptors(node) < before + 50, () -> {
                        return before + " before, " + descriptors(node) + " now";
                    });
        }
        if (LONG) {
            int theirs = NodeProcess.freePort();
            var home = Files.createDirectory(folder.resolve("reference"));
            try (var reference = ReferenceNode.start(home, SETTINGS, "SASL://127.0.0.1:" + theirs)) {
                int port = Integer.parseInt(reference.bootstrap().substring("127.0.0.1:".length()));
                produce(port, Duration.ofSeconds(10));
                print("Apache Kafka", scenes(port, theirs));
            }
        }
    }

    private static void print(String who, Map<String, Wait> waits) {
        waits.forEach((scene, wait) -> System.out.println("CROWD " + who + ", " + scene + ": " + wait));
    }

    private static Map<String, Wait> scenes(int plain, int sasl) throws Exception {
        var open = new InetSocketAddress("127.0.0.1", plain);
        var closed = new InetSocketAddress("127.0.0.1", sasl);
        var scenes = new LinkedHashMap<String, Scene>();
        scenes.put("idle", () -> Crowd.idle(open, 3_000 / PART));
        scenes.put("dripping", () -> Crowd.dripping(open, 1_500 / PART));
        scenes.put("strangers who drip", () -> Crowd.dripping(closed, 1_500 / PART));
        scenes.put("come and go", () -> Crowd.storm(open, 680));
        scenes.put("guess", () -> Crowd.guessers(closed, 50));
        var waits = new LinkedHashMap<String, Wait>();
        waits.put("nobody", wait(produce(plain, EACH), 0, 0));
        for (var scene : scenes.entrySet()) {
            try (var crowd = scene.getValue().begin()) {
                var times = produce(plain, EACH);
                waits.put(scene.getKey(), wait(times, crowd.done(), crowd.refused()));
                assertThat(crowd.done()).as("done by: %s", scene.getKey()).isPositive();
            }
        }
        return waits;
    }

    /// One record after the other, with a pause between them.
    ///
    /// @return the milliseconds that each took
    private static List<Double> produce(int port, Duration time) throws Exception {
        var times = new ArrayList<Double>();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", "127.0.0.1:" + port, "acks", "all", "retries", "0"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>("quiet", "first")).get(30, TimeUnit.SECONDS);
            long end = System.nanoTime() + time.toNanos();
            while (System.nanoTime() < end) {
                long began = System.nanoTime();
                producer.send(new ProducerRecord<>("quiet", "value")).get(30, TimeUnit.SECONDS);
                times.add((System.nanoTime() - began) / 1e6);
                Await.pass(Duration.ofMillis(5));
            }
        }
        return times;
    }

    private static Wait wait(List<Double> times, int crowd, int refused) {
        var sorted = times.stream().sorted().toList();
        return new Wait(
                sorted.get(sorted.size() / 2), sorted.get(sorted.size() * 99 / 100), sorted.size(), crowd, refused);
    }

    private static long descriptors(NodeProcess node) {
        try (var open = Files.list(Path.of("/proc/" + node.pid() + "/fd"))) {
            return open.count();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
