package io.moldau.ops.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.store.ObjectStore;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.s3.S3Store;
import io.moldau.s3.SeaweedFs;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures a tiered topic with three replicas on SeaweedFS. It asserts the records and the local bound, and prints the
/// times. `-Dmoldau.tier.gigabytes` sets the size.
@RunsIn(Part.BENCH_FEATURES)
class TierBenchmarkIT {

    private static final TopicPartition HISTORY = new TopicPartition("history", 0);
    private static final long RECORDS = Integer.getInteger("moldau.tier.gigabytes", 10) * 100_000L;
    private static final long LOCAL_BYTES = 500_000_000;
    private static final long SEGMENT_BYTES = 32 << 20;
    private static final int WRITE_MEGABYTES_PER_SECOND = 50;

    @TempDir
    private Path folder;

    @Test
    void aLongHistoryIsWrittenReplayedAndReplicated() throws Exception {
        try (var s3 = new SeaweedFs(folder.resolve("s3"));
                var cluster = ClusterProcesses.start(plan(s3));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(topic("history", true), topic("tiered", true), topic("plain", false)))
                    .all()
                    .get();
            var load = new HistoryLoad(cluster.bootstrap());

            var largest = new AtomicLong();
            long start = System.nanoTime();
            load.write(
                    HISTORY.topic(),
                    RECORDS,
                    WRITE_MEGABYTES_PER_SECOND,
                    () -> largest.accumulateAndGet(localBytes(cluster), Math::max));
            print("written in %.0f s; largest replica %d MB", secondsSince(start), largest.get() / 1_000_000);
            cluster.await(
                    "the local bound",
                    Duration.ofMinutes(5),
                    () -> localBytes(cluster) <= LOCAL_BYTES + 2 * SEGMENT_BYTES);

            for (boolean committed : List.of(false, true)) {
                var replay = load.replay(HISTORY, RECORDS, committed);
                print(
                        "replay, committed=%s: first record %.2f s, %.0f MB/s",
                        committed, replay.firstRecordSeconds(), replay.megabytesPerSecond());
            }
            try (ObjectStore store = S3Store.open(s3.settings("tier"))) {
                print("the server alone, four readers: %.0f MB/s", serverRate(store));
            }

            start = System.nanoTime();
            admin.alterPartitionReassignments(
                            Map.of(HISTORY, Optional.of(new NewPartitionReassignment(List.of(1, 2, 3, 4)))))
                    .all()
                    .get();
            cluster.await(
                    "the new replica",
                    Duration.ofMinutes(5),
                    () -> admin.listPartitionReassignments()
                            .reassignments()
                            .get()
                            .isEmpty());
            print("new replica in sync after %.1f s", secondsSince(start));

            // In production the S3 server has processors of its own.
            s3.lowerPriority();
            load.p99("tiered");
            for (int pair = 0; pair < 5; pair++) {
                print("p99 of produce: tiered %.1f ms, plain %.1f ms", load.p99("tiered"), load.p99("plain"));
            }
            assertThat(largest.get())
                    .as("the local bound, and ten seconds of writes for upload and deletion")
                    .isLessThan(LOCAL_BYTES + SEGMENT_BYTES + 10_000_000L * WRITE_MEGABYTES_PER_SECOND);
        }
    }

    private ClusterPlan plan(SeaweedFs s3) {
        ClusterPlan plan = ClusterPlan.of(Subject.MOLDAU, folder.resolve("nodes"))
                .combined(3)
                .brokers(4)
                .asShipped()
                .with("moldau.store.url", "s3://moldau/tier")
                .with("remote.log.storage.system.enable", "true")
                .with("remote.log.manager.task.interval.ms", "500")
                .with("log.retention.check.interval.ms", "500")
                .with("log.initial.task.delay.ms", "0")
                .with("moldau.balance.mode", "off");
        s3.nodeSettings().forEach(plan::with);
        return plan;
    }

    private static NewTopic topic(String name, boolean tiered) {
        var settings = new HashMap<>(Map.of("segment.bytes", "" + SEGMENT_BYTES, "file.delete.delay.ms", "0"));
        if (tiered) {
            settings.putAll(Map.of("remote.storage.enable", "true", "local.retention.bytes", "" + LOCAL_BYTES));
        }
        return new NewTopic(name, Map.of(0, List.of(1, 2, 3))).configs(settings);
    }

    /// Of the largest replica, with the files that wait for deletion.
    private static long localBytes(ClusterProcesses cluster) {
        long largest = 0;
        for (var node : cluster.brokers()) {
            File[] files = node.plan()
                    .logDirs()
                    .getFirst()
                    .resolve(HISTORY.toString())
                    .toFile()
                    .listFiles();
            long bytes = 0;
            for (File file : files == null ? new File[0] : files) {
                bytes += file.length();
            }
            largest = Math.max(largest, bytes);
        }
        return largest;
    }

    private static double serverRate(ObjectStore store) throws Exception {
        var reads = new ArrayList<Callable<Long>>();
        store.forEach(
                "",
                entry -> reads.add(() -> {
                    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(entry.size(), 4 << 20));
                    for (long at = 0; entry.key().endsWith(".log") && at < entry.size(); at += buffer.limit()) {
                        store.get(entry.key(), at, buffer.clear().limit((int)
                                Math.min(buffer.capacity(), entry.size() - at)));
                    }
                    return entry.key().endsWith(".log") ? entry.size() : 0;
                }));
        long start = System.nanoTime();
        long bytes = 0;
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (var read : threads.invokeAll(reads)) {
                bytes += read.get();
            }
        }
        return bytes / 1e6 / secondsSince(start);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static void print(String format, Object... values) {
        System.out.println("tier benchmark: " + format.formatted(values));
    }
}
