package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.cell.DrainCell.Filling;
import io.moldau.ops.bench.load.Batches;
import io.moldau.ops.bench.load.FetchLoad;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.node.Nodes;
import io.moldau.wire.record.Compression;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// All cells. A new one is a line here.
public final class Cells {

    private static final Batches SMALL = Batches.of(1, 100);
    private static final Batches KIBIBYTE = Batches.of(1, 1024);
    private static final Batches OF_16_KIB = Batches.of(16, 1024);
    private static final Batches OF_64_KIB = Batches.of(64, 1024);

    private Cells() {}

    /// In the order in which they run: the idle node is looked at after the load, and cells that share nodes follow
    /// each other.
    ///
    /// @param ofClients cells whose load comes from Kafka's clients
    public static List<Cell> all(List<Cell> ofClients) {
        return Stream.of(producing(), reading(), ofClients, waiting(), ofWholeNodes(), ClusterCells.all())
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Cell::nodes))
                .toList();
    }

    private static List<Cell> producing() {
        var one = ProduceLoad.of("p1", OF_16_KIB);
        return List.of(
                produce("P1", "16 KiB batches at 20 MB/s, acks=1", one.megabytesPerSecond(20), 40_000),
                produce(
                        "P1a",
                        "16 KiB batches at 20 MB/s, acks=all",
                        one.acksAll().megabytesPerSecond(20),
                        10_000),
                produce(
                        "P1i",
                        "16 KiB batches at 20 MB/s, acks=all, idempotent",
                        one.idempotently().megabytesPerSecond(20),
                        10_000),
                produce(
                        "P2",
                        "1 MiB batches at 100 MB/s",
                        ProduceLoad.of("p2", Batches.of(1_000, 1024)).megabytesPerSecond(100),
                        1_000),
                produce(
                        "P3",
                        "batches of 160 records of 100 bytes at 20 MB/s",
                        ProduceLoad.of("p3", Batches.of(160, 100)).megabytesPerSecond(20),
                        10_000),
                produce(
                        "P4",
                        "single records of 100 bytes, 2,000 requests/s",
                        ProduceLoad.of("p4", SMALL).requestsPerSecond(2_000),
                        30_000),
                produce(
                        "P5",
                        "100 partitions, 10 in each request, 16 KiB batches at 20 MB/s",
                        ProduceLoad.of("p5", OF_16_KIB).partitions(100, 10).megabytesPerSecond(20),
                        4_000),
                produce(
                        "P6",
                        "2,000 partitions, 50 in each request, 2 KiB batches at 10 MB/s",
                        ProduceLoad.of("p6", Batches.of(10, 200))
                                .partitions(2_000, 50)
                                .megabytesPerSecond(10),
                        2_000),
                produce(
                        "P7",
                        "batches of 10 records of 100 KiB at 100 MB/s",
                        ProduceLoad.of("p7", Batches.of(10, 100 << 10)).megabytesPerSecond(100),
                        1_000),
                produce("P8", "16 KiB batches as fast as one connection goes", one, 40_000),
                produce(
                        "P9",
                        "1,000 connections, single records of 1 KiB, 2,000 requests/s",
                        ProduceLoad.of("p9", KIBIBYTE).connections(1_000, 1).requestsPerSecond(2_000),
                        20_000),
                produce(
                        "P10",
                        "single records of 10 KiB at 20 MB/s, acks=all",
                        ProduceLoad.of("p10", Batches.of(1, 10 << 10)).acksAll().megabytesPerSecond(20),
                        10_000),
                new CrowdedCell(
                        produce(
                                "P11",
                                "single records of 1 KiB by 200 connections beside 1,000 idle ones, 2,000 requests/s",
                                ProduceLoad.of("p9", KIBIBYTE)
                                        .connections(200, 1)
                                        .requestsPerSecond(2_000),
                                20_000),
                        1_000),
                compressed("Z1", Compression.LZ4, 15, 5_000),
                compressed("Z2", Compression.ZSTD, 10, 4_000),
                compressed("Z3", Compression.GZIP, 5, 3_000),
                compressed("Z4", Compression.SNAPPY, 15, 5_000),
                new ProduceCell(
                        "E1", "produce 16 KiB batches at 20 MB/s, by TLS", Via.TLS, one.megabytesPerSecond(20), 40_000),
                new FlushedCell(
                        "D1",
                        "as produce-max, but fsynced before it is acknowledged",
                        ProduceLoad.of("d1", OF_16_KIB).acksAll(),
                        2_000));
    }

    private static List<Cell> reading() {
        var one = Filling.by(ProduceLoad.of("f1", OF_16_KIB));
        var hundred = Filling.by(ProduceLoad.of("f2", OF_16_KIB).partitions(100, 20));
        var large = new DrainCell(
                "F1", "read one partition, responses of 1 MiB", Via.PLAIN, one, 600, FetchLoad.of("f1"), 4);
        return List.of(
                large,
                new ColdDrainCell("F1c", "as read-large, from the disk", large),
                new DrainCell("F2", "read 100 partitions", Via.PLAIN, hundred, 600, FetchLoad.of("f2"), 4),
                new DrainCell(
                        "F4",
                        "read one partition, responses of 64 KiB",
                        Via.PLAIN,
                        one,
                        600,
                        FetchLoad.of("f1").partitionMaxBytes(64 << 10),
                        1),
                new DrainCell("E2", "as read-large, by TLS", Via.TLS, one, 600, FetchLoad.of("f1"), 1),
                new FanOutCell(
                        "T1",
                        "5 MB/s to ten waiting consumers",
                        ProduceLoad.of("t1", OF_16_KIB).megabytesPerSecond(5),
                        10));
    }

    private static List<Cell> waiting() {
        // So many in flight that a slow answer delays no other record.
        var single = ProduceLoad.of("l1", KIBIBYTE).connections(1, 1_000).requestsPerSecond(500);
        var beside = ProduceLoad.of("l2", OF_16_KIB).partitions(4, 1).megabytesPerSecond(20);
        return List.of(
                new RebalanceCell("G2", "rebalances of a classic group of 200 members", 200),
                new LatencyCell("L1", "500 single records of 1 KiB a second to a consumer", single, Optional.empty()),
                new LatencyCell("L2", "as latency, beside 20 MB/s", single, Optional.of(beside)),
                new IdleCell("I1", "an idle node, after the earlier cells"),
                new ConnectionsCell("I2", "1,000 idle connections", 1_000),
                new TopicsCell("M1", "100 topics of 10 partitions: create, list, delete", 100, 10));
    }

    private static List<Cell> ofWholeNodes() {
        return List.of(
                new StartCell("S1", "start, stop and restart of a node"),
                new CrashCell("R1", "restart after kill -9 with 1,000 topics of 10 partitions", 1_000, 10),
                new RecoveryCell(
                        "R2",
                        "restart after kill -9 with 2 GB in 4 partitions",
                        ProduceLoad.of("r2", OF_16_KIB).partitions(4, 1),
                        2_000),
                new ReplicationCell(
                        "C3",
                        "three nodes, three replicas, acks=all, 16 KiB batches at 10 MB/s",
                        ProduceLoad.of("c3", OF_16_KIB)
                                .partitions(6, 1)
                                .replicas(3)
                                .connections(3, 5)
                                .acksAll()
                                .megabytesPerSecond(10),
                        15_000),
                new FailoverCell("C4", "three nodes: a leader stops, a leader dies, the controller dies"),
                new CreateTopicsCell(
                        "create-topics",
                        "create 100 topics of 10 partitions at once, until every partition has accepted a record",
                        Nodes.OWN,
                        100,
                        10));
    }

    private static Cell produce(String name, String what, ProduceLoad load, long warmUp) {
        return new ProduceCell(name, "produce " + what, Via.PLAIN, load, warmUp);
    }

    /// The rate is that of compressed bytes.
    private static Cell compressed(String name, Compression codec, int megabytesPerSecond, long warmUp) {
        return produce(
                name,
                "64 records of 1 KiB in each batch, " + codec.configName() + ", at " + megabytesPerSecond + " MB/s",
                ProduceLoad.of("z-" + codec.configName(), OF_64_KIB.compressed(codec))
                        .megabytesPerSecond(megabytesPerSecond),
                warmUp);
    }
}
