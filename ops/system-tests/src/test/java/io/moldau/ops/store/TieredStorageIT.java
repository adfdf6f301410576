package io.moldau.ops.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.component.tier.TierManifest;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.metadata.image.TierPointer;
import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.node.Ran;
import io.moldau.s3.S3Store;
import io.moldau.s3.SeaweedFs;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three processes tier a topic to an S3 server under plain and transactional load, while the store and the leaders
/// fail. `-Dmoldau.tier.megabytes`, `.local.megabytes`, `.segment.megabytes`, `.outage.seconds` and `.kills` set the
/// sizes.
@SuppressWarnings("NullAway.Init") // The test starts the cluster.
@RunsIn({Part.CI, Part.TIER})
class TieredStorageIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");
    private static final String TOPIC = "history";
    private static final int PARTITIONS = 3;
    private static final long BYTES = Long.getLong("moldau.tier.megabytes", LONG ? 300 : 30) << 20;
    private static final long LOCAL_BYTES = Long.getLong("moldau.tier.local.megabytes", 12) << 20;
    private static final long SEGMENT_BYTES = Long.getLong("moldau.tier.segment.megabytes", 1) << 20;
    private static final Duration OUTAGE =
            Duration.ofSeconds(Long.getLong("moldau.tier.outage.seconds", LONG ? 300 : 12));
    private static final int KILLS = Integer.getInteger("moldau.tier.kills", LONG ? 50 : 2);
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private ClusterProcesses cluster;
    private final List<TierLoad> loads = new ArrayList<>();

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void nothingIsLostAndNoOrphanIsLeft() throws Exception {
        try (var s3 = new SeaweedFs(folder.resolve("s3"));
                ObjectStore store = S3Store.open(s3.settings("tier"));
                var started = ClusterProcesses.start(plan(s3))) {
            cluster = started;
            cluster.view()
                    .createTopic(
                            TOPIC,
                            PARTITIONS,
                            Map.of(
                                    "remote.storage.enable",
                                    "true",
                                    "segment.bytes",
                                    String.valueOf(SEGMENT_BYTES),
                                    "file.delete.delay.ms",
                                    "0",
                                    "local.retention.bytes",
                                    String.valueOf(LOCAL_BYTES / PARTITIONS)));
            for (int i = 0; i < PARTITIONS; i++) {
                loads.add(new TierLoad(cluster.bootstrap(), new TopicPartition(TOPIC, i), i > 0));
            }
            fill();
            pauseStore(s3);
            killLeaders();
            pauseLeader();
            replaceDisk();
            for (TierLoad load : loads) {
                load.finish();
            }
            awaitLocalBound();
            for (TierLoad load : loads) {
                load.assertReplay(false);
                load.assertReplay(true);
            }
            report("replayed");
            cluster.await("only the referenced objects", PATIENCE, () -> {
                try {
                    assertExact(store);
                    return true;
                } catch (AssertionError e) {
                    throw new IllegalStateException("The sweep is not finished.", e);
                }
            });
            assertThat(store.abortUploads("", _ -> true))
                    .as("unfinished uploads")
                    .isZero();
            System.out.println(Ran.command("tier", "status", TOPIC, "-b", cluster.bootstrap())
                    .succeeded());
            stopWhileTheStoreHangs(s3);
        } finally {
            loads.forEach(TierLoad::close);
        }
    }

    private ClusterPlan plan(SeaweedFs s3) {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(3)
                .with("moldau.store.url", "s3://" + SeaweedFs.BUCKET + "/tier")
                .with("remote.log.storage.system.enable", "true")
                .with("remote.log.manager.task.interval.ms", "200")
                .with("moldau.tier.delete.delay.ms", "5000")
                .with("moldau.tier.restart.delay.ms", "5000")
                .with("log.retention.check.interval.ms", "500")
                .with("log.initial.task.delay.ms", "0")
                .with("transaction.state.log.num.partitions", "2");
        s3.nodeSettings().forEach(plan::with);
        return plan;
    }

    private void fill() throws Exception {
        for (TierLoad load : loads) {
            while (load.bytes() < BYTES / PARTITIONS) {
                awaitProgress(load);
            }
            load.pace(Duration.ofMillis(500));
        }
        awaitLocalBound();
        report("filled");
    }

    private void pauseStore(SeaweedFs s3) throws Exception {
        signal("STOP", s3);
        try {
            Await.pass(OUTAGE);
            awaitProgress();
            assertThat(report("the store was down for " + OUTAGE))
                    .as("the longest wait of a producer")
                    .isLessThan(Duration.ofSeconds(10));
        } finally {
            signal("CONT", s3);
        }
        awaitLocalBound();
        report("the uploads have caught up");
    }

    private void killLeaders() throws Exception {
        loads.forEach(load -> load.pace(Duration.ofMillis(400)));
        for (int kill = 0; kill < KILLS; kill++) {
            NodeHandle leader = uploadingLeader(kill % PARTITIONS);
            leader.kill();
            leader.start();
            awaitHealthy(leader);
            if (kill % 10 == 9) {
                report((kill + 1) + " kills");
            }
        }
    }

    private void pauseLeader() throws Exception {
        NodeHandle leader = uploadingLeader(1);
        leader.pause();
        try {
            cluster.await("another leader", PATIENCE, () -> cluster.view().leader(TOPIC, 1) != leader.id());
            // Longer than the delay of deletion, so that it wakes up with a manifest that is gone.
            Await.pass(Duration.ofSeconds(15));
            awaitProgress();
        } finally {
            leader.resume();
        }
        awaitHealthy(leader);
        report("a paused leader woke up");
    }

    /// The new replica then leads, so the producers depend on the state that it took from the tier.
    private void replaceDisk() throws Exception {
        int id = cluster.view()
                .partitions(TOPIC)
                .getFirst()
                .replicas()
                .getFirst()
                .id();
        NodeHandle node = cluster.node(id);
        node.kill();
        Files.move(node.plan().data(), folder.resolve("old-disk"));
        node.start();
        awaitHealthy(node);
        assertThat(node.output()).contains("Restarting the log at the end of its tier");
        cluster.await("the new replica leads", PATIENCE, () -> {
            cluster.view().electPreferred(TOPIC);
            return cluster.view().leader(TOPIC, 0) == id;
        });
        awaitProgress();
        report("a disk was replaced");
    }

    private void stopWhileTheStoreHangs(SeaweedFs s3) throws Exception {
        signal("STOP", s3);
        Await.pass(Duration.ofSeconds(2));
        NodeHandle node = cluster.node(1);
        long start = System.nanoTime();
        node.stop();
        System.out.println("a stop with a hanging store took " + Duration.ofNanos(System.nanoTime() - start));
        assertThat(node.exitStatus()).as("the status of SIGTERM").hasValue(143);
    }

    /// Waits until it has a closed segment that is not committed to the tier.
    private NodeHandle uploadingLeader(int partition) {
        var found = new NodeHandle[1];
        Await.until(
                "an upload",
                PATIENCE,
                Duration.ofMillis(20),
                () -> {
                    found[0] = cluster.node(cluster.view().leader(TOPIC, partition));
                    return AdminPages.get(found[0], "/metrics")
                            .body()
                            .lines()
                            .anyMatch(line -> line.matches("moldau_tier_upload_lag_records\\S* [1-9].*"));
                },
                cluster::words);
        return found[0];
    }

    private void awaitHealthy(NodeHandle node) {
        cluster.await(
                "all replicas in sync",
                PATIENCE,
                () -> AdminPages.isReady(node) && cluster.view().allInSync(List.of(TOPIC, "__transaction_state")));
    }

    private void awaitProgress() throws Exception {
        for (TierLoad load : loads) {
            awaitProgress(load);
        }
    }

    private void awaitProgress(TierLoad load) throws Exception {
        long before = load.bytes();
        cluster.await("acknowledged records", PATIENCE, () -> load.bytes() > before);
    }

    private void awaitLocalBound() {
        long bound = LOCAL_BYTES + 2 * PARTITIONS * SEGMENT_BYTES;
        cluster.await(
                "at most " + bound + " bytes on each node",
                PATIENCE.plus(OUTAGE),
                () -> cluster.view().admin().describeLogDirs(List.of(1, 2, 3)).allDescriptions().get().values().stream()
                        .flatMap(directories -> directories.values().stream())
                        .allMatch(directory -> directory.replicaInfos().entrySet().stream()
                                        .filter(it -> it.getKey().topic().equals(TOPIC))
                                        .mapToLong(it -> it.getValue().size())
                                        .sum()
                                <= bound));
    }

    /// Each partition has one manifest, its pieces without a gap from offset 0 on, and nothing else.
    private static void assertExact(ObjectStore store) throws Exception {
        var byPrefix = new TreeMap<String, TreeSet<String>>();
        store.forEach("", entry -> {
            int name = entry.key().lastIndexOf('/') + 1;
            byPrefix.computeIfAbsent(entry.key().substring(0, name), _ -> new TreeSet<>())
                    .add(entry.key().substring(name));
        });
        assertThat(byPrefix.pollFirstEntry().getValue())
                .satisfiesExactly(
                        name -> assertThat(name).isEqualTo("marker"),
                        name -> assertThat(name).matches("position-\\p{XDigit}.*"),
                        name -> assertThat(name).startsWith("position-owner-"));
        assertThat(byPrefix).hasSize(PARTITIONS);
        for (var partition : byPrefix.entrySet()) {
            var manifests = partition.getValue().stream()
                    .filter(name -> name.endsWith(".manifest"))
                    .toList();
            assertThat(manifests).hasSize(1);
            var needed = new TreeSet<>(manifests);
            var pointer = new TierPointer(0, 0, 0, 0, 0, manifests.getFirst());
            long next = 0;
            for (var piece : TierManifest.of(store, partition.getKey(), pointer).pieces()) {
                PieceIndex index = Pieces.index(store, partition.getKey() + piece.name());
                assertThat(index.baseOffset()).isEqualTo(next);
                assertThat(index.producerSnapshot().remaining()).isPositive();
                next = index.endOffset();
                needed.addAll(Pieces.keys(piece.name()));
            }
            assertThat(partition.getValue()).isEqualTo(needed);
        }
    }

    /// @return the longest burst since the last report
    private Duration report(String stage) throws Exception {
        long bytes = 0;
        long longestMs = 0;
        for (TierLoad load : loads) {
            bytes += load.bytes();
            longestMs = Math.max(longestMs, load.longestBurst().toMillis());
        }
        System.out.printf("%s: %d MiB written, longest burst %d ms%n", stage, bytes >> 20, longestMs);
        return Duration.ofMillis(longestMs);
    }

    private static void signal(String name, SeaweedFs s3) throws Exception {
        Ran.of(new ProcessBuilder("kill", "-" + name, Long.toString(s3.pid())), "")
                .succeeded();
    }
}
