package io.moldau.metadata.balance;

import java.util.List;

/// The mean of the brokers' bytes, and how far from it a broker still counts as even.
///
/// @param negligible replicas up to this size are not worth a move, and no obstacle to one
record ByteBand(long mean, long tolerance, long negligible) {

    private static final double TOLERANCE = 0.10;

    static ByteBand of(ClusterModel cluster) {
        long bytes = 0;
        long replicas = 0;
        List<BrokerModel> members = cluster.brokers(broker -> broker.target);
        for (BrokerModel broker : members) {
            bytes += broker.bytes;
            replicas += broker.replicas;
        }
        long mean = bytes / Math.max(1, members.size());
        return new ByteBand(
                mean,
                Math.max((long) (mean * TOLERANCE), cluster.input.settings().minBytes()),
                bytes / Math.max(1, replicas) / 50);
    }

    /// How far a broker with these bytes is outside the band.
    long excess(long bytes) {
        return Math.max(0, Math.abs(bytes - mean) - tolerance);
    }

    /// Whether a broker is no further outside the band after the change.
    boolean permits(long before, long after) {
        return excess(after) <= excess(before);
    }
}
