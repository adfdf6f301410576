package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RegisterBrokerRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Whether this controller's quorum is in service, so that its metadata shows which brokers use it now. That of
/// voters which have just returned still lists the brokers of the time when they stopped.
///
/// Pure. Used under the monitor of its [Admission].
final class QuorumService {
    /// By then a quorum has fenced its absent brokers, with the default session timeout.
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// An election does not interrupt the service, but a long pause does. A resting admission looks once in 5 s.
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(15);

    private boolean inherited;
    private boolean hasCaughtUp;
    private boolean hadLeader;
    private long firstLeaderNanos;
    private long lastLeaderNanos;

    /// @param upToDate whether this controller knows a leader and has applied what is committed
    void observe(boolean upToDate, long nowNanos) {
        hasCaughtUp |= upToDate;
        hadLeader &= nowNanos - lastLeaderNanos <= GAP_NANOS;
        if (!upToDate) {
            return;
        }
        if (!hadLeader) {
            hadLeader = true;
            firstLeaderNanos = nowNanos;
        }
        lastLeaderNanos = nowNanos;
    }

    /// Another voter's status has shown that the quorum is in service, so a rolling restart does not end that. It
    /// counts once, or voters without a leader could confirm each other for ever.
    void inherit(long nowNanos) {
        if (!inherited) {
            inherited = true;
            hadLeader = true;
            firstLeaderNanos = nowNanos - SETTLED_NANOS;
            lastLeaderNanos = nowNanos;
        }
    }

    boolean isInService(long nowNanos) {
        return hadLeader && nowNanos - firstLeaderNanos >= SETTLED_NANOS && nowNanos - lastLeaderNanos <= GAP_NANOS;
    }

    /// For this controller's status. Empty unless the quorum is in service.
    List<RegisterBrokerRecord> brokers(ClusterImage cluster, long nowNanos) {
        if (!hasCaughtUp || !isInService(nowNanos)) {
            return List.of();
        }
        return cluster.brokers().stream()
                .map(broker -> RegisterBrokerRecord.newBuilder()
                        .setBrokerId(broker.id())
                        .setFenced(broker.fenced())
                        .addAllLogDirs(MetadataRecords.ids(broker.logDirs()))
                        .build())
                .toList();
    }
}
