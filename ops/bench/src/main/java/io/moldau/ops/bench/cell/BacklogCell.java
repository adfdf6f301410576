package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Drain;
import io.moldau.ops.bench.load.Drain.Read;
import io.moldau.ops.bench.load.FetchLoad;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.RawTraffic;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.load.Traffic;
import io.moldau.ops.bench.load.Traffic.Delivered;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.Cluster;
import io.moldau.ops.bench.node.Nodes;
import io.moldau.ops.bench.node.PageCache;
import io.moldau.ops.bench.node.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/// Producers and their consumer at a fixed rate, while another consumer reads old records from the disk as fast as it
/// can. When that one reaches the end, the records are evicted from the page cache and it starts again.
///
/// @param backlog writes the old records, to a topic of its own
record BacklogCell(String name, String description, ProduceLoad load, ProduceLoad backlog, long megabytes)
        implements Cell {

    private static final Duration LEAD_IN = Duration.ofMillis(500);

    @Override
    public Nodes nodes() {
        return Nodes.CLUSTER;
    }

    @Override
    public Findings prepare(Stage stage) throws IOException, InterruptedException {
        Cluster cluster = stage.cluster(nodes());
        cluster.topic(backlog.topic(), backlog.partitions(), Map.of());
        long requestBytes =
                (long) backlog.perRequest() * backlog.batches().encode(0).remaining();
        new Producing(cluster.asker(), cluster.dialer(), stage.clock())
                .run(backlog, Amount.of(Math.ceilDiv(stage.scaled(megabytes * 1_000_000), requestBytes)));
        PageCache.writeBack();
        for (BenchNode node : cluster.nodes()) {
            for (int partition = 0; partition < backlog.partitions(); partition++) {
                PageCache.evict(node.plan().folder(), backlog.topic(), partition);
            }
        }
        var findings = new Findings();
        if (cluster.isFirst(Stage.FIRST_LOAD) && stage.firstMinute().isPositive()) {
            findings = run(stage, cluster, stage.firstMinute()).ofFirstMinute();
        }
        return findings.putAll(WarmUp.run(stage, cluster, stage.clusterWarmUp(), time -> run(stage, cluster, time)));
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        return run(stage, stage.cluster(nodes()), stage.time());
    }

    private Findings run(Stage stage, Cluster cluster, Duration time) throws IOException, InterruptedException {
        Topic topic = cluster.topic(load.topic(), load.partitions(), Map.of());
        Topic old = cluster.topic(backlog.topic(), backlog.partitions(), Map.of());
        PageCache.writeBack();
        evict(cluster, old);
        stage.touchMemoryFor(load);
        var over = new AtomicBoolean();
        var reader = new FutureTask<>(() -> drain(cluster, old, over));
        try (Traffic traffic = new RawTraffic(load, topic, cluster.asker(), cluster.dialer(), stage.clock())) {
            traffic.run(Amount.of(LEAD_IN), 1);
            Thread.ofPlatform().daemon().name("moldau-bench-backlog").start(reader);
            Delivered delivered = traffic.run(Amount.of(time), 1);
            over.set(true);
            Read read = reader.get();
            return new Findings()
                    .putLatency("acknowledged", delivered.sent().micros())
                    .putLatency("end to end", delivered.endToEndMicros())
                    .put(Measure.more("backlog read", "MB/s"), read.gigabytes() * 1e3 / read.seconds())
                    .put(Measure.SUSTAINED, delivered.percentOfOffered(time));
        } catch (ExecutionException e) {
            throw new BenchFailure("reading the backlog failed: " + e.getMessage(), e);
        } finally {
            over.set(true);
        }
    }

    private static Read drain(Cluster cluster, Topic topic, AtomicBoolean over)
            throws IOException, InterruptedException {
        var drain = new Drain(cluster.asker(), cluster.dialer(), cluster.clock());
        // One thread reads from all leaders, so the first that has no more records must not make it wait.
        FetchLoad fetch = FetchLoad.of(topic.name()).withoutWaiting();
        Read read = drain.run(fetch);
        while (!over.get()) {
            evict(cluster, topic);
            Read pass = drain.run(fetch);
            // The last pass ends without producers, and so is faster.
            read = over.get() ? read : read.plus(pass);
        }
        return read;
    }

    /// Only leaders read their copies.
    private static void evict(Cluster cluster, Topic topic) throws IOException, InterruptedException {
        for (BenchNode node : cluster.nodes()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                if (topic.leaders().get(partition).getPort() == node.address().getPort()) {
                    PageCache.evict(node.plan().folder(), topic.name(), partition);
                }
            }
        }
    }
}
