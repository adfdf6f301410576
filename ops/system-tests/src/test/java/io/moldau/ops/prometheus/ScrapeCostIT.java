package io.moldau.ops.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a scrape costs of a node with 10,000 partitions, as `moldau start` runs it. It prints figures, which are the
/// machine's, and wants a scrape to take less than 150 ms in the median.
@RunsIn(Part.BENCH)
class ScrapeCostIT {

    private static final int PARTITIONS = 10_000;
    private static final int PER_TOPIC = 100;
    private static final int SCRAPES = 60;
    /// Code that has just begun to run is slow; a node is scraped for months.
    private static final int WARM_UP = 20;

    private static final long MOST_MILLIS = 150;

    @TempDir
    private Path folder;

    @Test
    void tenThousandPartitions() throws Exception {
        String url = "http://127.0.0.1:" + NodeProcess.freePort(27_500);
        try (var node = NodeProcess.start(folder.resolve("data"), "admin.listener=" + url)) {
            create(node);
            Await.until(
                    "all partitions to be told",
                    Duration.ofMinutes(2),
                    () -> Scrape.of(url).sum("kafka_server_replicamanager_partitioncount") == PARTITIONS,
                    node::output);
            long[] micros = new long[SCRAPES];
            long bytes = 0;
            for (int i = 0; i < SCRAPES; i++) {
                long began = System.nanoTime();
                bytes = scrape(url);
                micros[i] = (System.nanoTime() - began) / 1000;
                // As far apart as any Prometheus has them, so that collections come as they would.
                Await.pass(Duration.ofMillis(100));
            }
            long[] sorted = LongStream.of(micros).skip(WARM_UP).sorted().toArray();
            System.out.printf(
                    "SCRAPE %,d partitions, %,d bytes; first %.0f ms; after %d: median %.1f ms, p90 %.1f ms, worst %.1f ms;"
                            + " all: %s%n",
                    PARTITIONS,
                    bytes,
                    micros[0] / 1e3,
                    WARM_UP,
                    sorted[sorted.length / 2] / 1e3,
                    sorted[sorted.length * 9 / 10] / 1e3,
                    sorted[sorted.length - 1] / 1e3,
                    Arrays.stream(micros).map(it -> it / 1000).boxed().toList());
            assertThat(sorted[sorted.length / 2] / 1000).isLessThan(MOST_MILLIS);
        }
    }

    private static void create(NodeProcess node) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap(), "request.timeout.ms", "60000"))) {
            List<NewTopic> topics = IntStream.range(0, PARTITIONS / PER_TOPIC)
                    .mapToObj(i -> new NewTopic("a-topic-with-a-name-" + i, PER_TOPIC, (short) 1))
                    .toList();
            admin.createTopics(topics).all().get();
        }
    }

    private static long scrape(String url) throws IOException {
        try (InputStream in = URI.create(url + "/metrics").toURL().openStream()) {
            return in.readAllBytes().length;
        }
    }
}
