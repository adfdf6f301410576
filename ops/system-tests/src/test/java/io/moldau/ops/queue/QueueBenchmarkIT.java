package io.moldau.ops.queue;

import static io.moldau.wire.record.QueueHeaders.DELIVER_AFTER;
import static io.moldau.wire.record.QueueHeaders.EXPIRES_AFTER;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.queue.OrderRun.Trouble;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Measures work queues on nodes with the launcher's own heap and JVM options. It asserts the records and prints the
/// figures. System properties that begin with `moldau.queue.` set the sizes.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@RunsIn(Part.BENCH_FEATURES)
class QueueBenchmarkIT {

    private static final int ORDERED = Integer.getInteger("moldau.queue.ordered", 300_000);
    private static final int PAIRS = Integer.getInteger("moldau.queue.pairs", 9);

    @TempDir
    private Path folder;

    @Test
    void delayedRecordsComeOnTimeThroughALeaderKill() throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder).combined(3).asShipped();
        Queues.NODE_SETTINGS.forEach(plan::with);
        try (var cluster = ClusterProcesses.start(plan);
                var queues = new Queues(cluster.bootstrap())) {
            new DelayRun(cluster, queues).run();
        }
    }

    @Test
    void orderOfKeysHoldsThroughCrashesAndPoison() throws Exception {
        try (var node = start("replicated");
                var queues = new Queues(node.bootstrap())) {
            var crashing = new OrderRun(queues, "crashing", ORDERED, Trouble.CRASHES);
            print("order: %.0f records/s with %s", crashing.run(), crashing);
            // The first pair only warms up the compilers. Who goes first alternates, as the rate still drifts.
            var ratios = new double[PAIRS + 1];
            for (int pair = 0; pair <= PAIRS; pair++) {
                var rates = new EnumMap<Trouble, Double>(Trouble.class);
                var order = List.of(Trouble.NONE, Trouble.POISON);
                for (Trouble trouble : pair % 2 == 0 ? order : order.reversed()) {
                    rates.put(trouble, new OrderRun(queues, trouble + "-" + pair, ORDERED, trouble).run());
                }
                double healthy = Objects.requireNonNull(rates.get(Trouble.NONE));
                double poisoned = Objects.requireNonNull(rates.get(Trouble.POISON));
                ratios[pair] = poisoned / healthy;
                print(
                        "order: %.0f records/s, %.0f with one of %d keys poisoned, ratio %.2f",
                        healthy, poisoned, OrderRun.KEYS, ratios[pair]);
            }
            Arrays.sort(ratios, 1, ratios.length);
            print("order: median ratio %.2f, from %.2f to %.2f", ratios[1 + PAIRS / 2], ratios[1], ratios[PAIRS]);
        }
    }

    @Test
    void rateOfAPlainGroupAndOneWithAllFeatures() throws Exception {
        try (var node = start("replicated");
                var queues = new Queues(node.bootstrap())) {
            // The second round of each runs on compiled code that has seen both.
            for (int round = 1; round <= 2; round++) {
                var plain = plain(node, queues, "plain-" + round);
                print("rate: plain: %s", plain);
                var all = withAllFeatures(node, queues, "all-" + round);
                print("rate: all features: %s", all);
                print("rate: all features / plain: %s", all.relativeTo(plain));
            }
        }
    }

    /// For comparing builds: it also runs with the `moldau.launcher` of a release without work queues.
    @Test
    void plainGroupAlone() throws Exception {
        try (var node = start("replicated");
                var queues = new Queues(node.bootstrap())) {
            print("plain: %s", plain(node, queues, "plain"));
        }
    }

    @Test
    void rabbitQuorumQueueWithEqualDurability() throws Exception {
        assumeTrue(RabbitServer.isInstalled(), "Debian's rabbitmq-server is not installed.");
        RateRun.Result rabbit;
        try (var server = RabbitServer.start(folder.resolve("rabbit"))) {
            rabbit = RateRun.measure(new RabbitTransport(server));
            print("rabbit: RabbitMQ: %s", rabbit);
        }
        try (var node = start("flushed");
                var queues = new Queues(node.bootstrap())) {
            var moldau = plain(node, queues, "plain");
            print("rabbit: Moldau: %s", moldau);
            print("rabbit: Moldau / RabbitMQ: %s", moldau.relativeTo(rabbit));
        }
    }

    private static RateRun.Result plain(NodeProcess node, Queues queues, String name) throws Exception {
        queues.create(name, Map.of(), Map.of());
        return RateRun.measure(new ShareTransport(queues, name, node.pid()));
    }

    private static RateRun.Result withAllFeatures(NodeProcess node, Queues queues, String name) throws Exception {
        queues.create(
                name,
                Queues.WITH_HEADERS,
                Map.of(
                        "moldau.share.order", "key",
                        "moldau.share.retry.backoff.ms", "100",
                        "moldau.share.ttl.ms", "3600000",
                        "moldau.share.filter", "type=order|refund"));
        return RateRun.measure(new ShareTransport(
                queues, name, node.pid(), "type", "order", DELIVER_AFTER, 1, EXPIRES_AFTER, 3_600_000));
    }

    private NodeProcess start(String durability) {
        return NodeProcess.start(
                Map.of("MOLDAU_HEAP", "", "MOLDAU_JVM_OPTS", ""),
                folder.resolve("data"),
                Queues.options(Map.of("admin.listener", "", "moldau.durability", durability)));
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    static void print(String format, Object... values) {
        System.out.println("QUEUE " + String.format(Locale.ROOT, format, values));
    }
}
