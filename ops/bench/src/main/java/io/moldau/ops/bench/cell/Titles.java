package io.moldau.ops.bench.cell;

import java.util.Map;

/// Readable names of the cells that are identified by a code. Functions.
final class Titles {

    private static final Map<String, String> BY_CODE = Map.ofEntries(
            Map.entry("P1", "produce"),
            Map.entry("P1a", "produce-acks-all"),
            Map.entry("P1i", "produce-idempotent"),
            Map.entry("P2", "produce-large-batches"),
            Map.entry("P3", "produce-small-records"),
            Map.entry("P4", "produce-single-records"),
            Map.entry("P5", "produce-100-partitions"),
            Map.entry("P6", "produce-2000-partitions"),
            Map.entry("P7", "produce-large-records"),
            Map.entry("P8", "produce-max"),
            Map.entry("P9", "produce-1000-connections"),
            Map.entry("P10", "produce-10k-records"),
            Map.entry("P11", "produce-idle-connections"),
            Map.entry("Z1", "produce-lz4"),
            Map.entry("Z2", "produce-zstd"),
            Map.entry("Z3", "produce-gzip"),
            Map.entry("Z4", "produce-snappy"),
            Map.entry("E1", "produce-tls"),
            Map.entry("D1", "produce-flushed"),
            Map.entry("F1", "read-large"),
            Map.entry("F1c", "read-cold"),
            Map.entry("F2", "read-100-partitions"),
            Map.entry("F4", "read-small"),
            Map.entry("E2", "read-tls"),
            Map.entry("T1", "fan-out"),
            Map.entry("U1", "java-producer"),
            Map.entry("U2", "java-consumer"),
            Map.entry("X1", "transactions"),
            Map.entry("F5", "read-committed"),
            Map.entry("G1", "offset-commits"),
            Map.entry("Q1", "share-consumer"),
            Map.entry("G2", "rebalance"),
            Map.entry("L1", "latency"),
            Map.entry("L2", "latency-under-load"),
            Map.entry("I1", "idle"),
            Map.entry("I2", "idle-connections"),
            Map.entry("M1", "metadata"),
            Map.entry("S1", "start"),
            Map.entry("R1", "restart-many-partitions"),
            Map.entry("R2", "restart-large-logs"),
            Map.entry("C3", "replicated-produce-only"),
            Map.entry("C4", "failover"));

    private Titles() {}

    static String of(String name) {
        return BY_CODE.getOrDefault(name, name);
    }
}
