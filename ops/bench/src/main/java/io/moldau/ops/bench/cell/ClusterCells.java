package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.cell.TrafficCell.Workload;
import io.moldau.ops.bench.load.Batches;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.RawTraffic;
import io.moldau.ops.bench.node.Nodes;
import io.moldau.ops.bench.node.Stage;
import java.util.List;

/// The cells of three nodes with three replicas, `min.insync.replicas=2` and acks=all. Every producer has a connection
/// to each node, with five requests in flight at most, as Kafka's Java producer has.
final class ClusterCells {

    private static final int NODES = 3;
    private static final int IN_FLIGHT = 5;
    private static final String MANY = "many";

    private static final ProduceLoad FOUR_PRODUCERS = ProduceLoad.of("replicated", Batches.of(16, 1024))
            .partitions(6, 1)
            .replicas(NODES)
            .connections(4 * NODES, IN_FLIGHT)
            .idempotently();

    /// Not idempotent: every round has new producers, and the state of the old ones would pile up in each partition.
    private static final ProduceLoad FIFTY_PRODUCERS = ProduceLoad.of(MANY, Batches.of(4, 256))
            .partitions(Stage.KEPT_PARTITIONS, 4)
            .replicas(NODES)
            .connections(50 * NODES, IN_FLIGHT)
            .acksAll();

    private ClusterCells() {}

    /// The cells with 1,000 partitions are the last on their cluster, which keeps that topic.
    static List<Cell> all() {
        ProduceLoad steady = FOUR_PRODUCERS.megabytesPerSecond(5);
        return List.of(
                new TrafficCell(
                        "replicated",
                        "three replicas, acks=all: 4 producers, 16 KiB batches at 5 MB/s, 6 partitions, a consumer",
                        Nodes.CLUSTER,
                        workload("replicated", steady, false)),
                new TrafficCell(
                        "replicated-max",
                        "as replicated, but unthrottled, with a batch for each of a node's partitions in a request",
                        Nodes.CLUSTER,
                        workload("max", FOUR_PRODUCERS.partitions(6, 2), false)),
                new TrafficCell(
                        "replicated-flushed",
                        "as replicated, but at 2 MB/s and fsynced before it is acknowledged",
                        Nodes.CLUSTER,
                        workload("flushed", FOUR_PRODUCERS.megabytesPerSecond(2), true)),
                new BacklogCell(
                        "backlog",
                        "as replicated, while another consumer reads 1 GB of old records from the disk again and again",
                        steady,
                        ProduceLoad.of("old", Batches.of(256, 1024))
                                .partitions(6, 2)
                                .replicas(NODES)
                                .connections(NODES, IN_FLIGHT)
                                .acksAll(),
                        1_000),
                new CreateTopicsCell(
                        "replicated-create-topics",
                        "as create-topics, but 3 partitions with three replicas each",
                        Nodes.CLUSTER,
                        100,
                        3),
                new TrafficCell(
                        "replicated-many",
                        "three replicas, 1,000 partitions: 50 producers, 250 requests/s of four 1 KiB batches, a consumer",
                        Nodes.CLUSTER,
                        workload(MANY, FIFTY_PRODUCERS.requestsPerSecond(250), false)),
                new IdleClusterCell(
                        "replicated-idle",
                        "three idle nodes with 1,000 partitions of three replicas",
                        MANY,
                        FIFTY_PRODUCERS.partitions()),
                new TrafficCell(
                        "replicated-tls",
                        "as replicated, with TLS for clients, between brokers and between controllers",
                        Nodes.TLS_CLUSTER,
                        workload("tls", steady, false)));
    }

    private static Workload workload(String topic, ProduceLoad load, boolean flushed) {
        return new Workload(
                topic,
                load.partitions(),
                flushed,
                load.bytesPerSecond(),
                (long) load.perRequest() * load.batches().encode(0).remaining(),
                (cluster, created) ->
                        new RawTraffic(load, created, cluster.asker(), cluster.dialer(), cluster.clock()));
    }
}
