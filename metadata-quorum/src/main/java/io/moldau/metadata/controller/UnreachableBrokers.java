package io.moldau.metadata.controller;

import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.ReportSilenceRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Decides which brokers get the mode `unreachable`: they send heartbeats and may fetch, but accept no connections.
///
/// That takes two witnesses: a follower that gets no response, and a failed connection of this controller. The
/// controller trusts its own only if it connects to that follower and to at least half of the brokers, which also
/// bounds how many are marked. The mode itself fences nothing and shrinks no ISR; it moves leadership to in-sync
/// replicas, and ends once the broker accepts a connection and no link to it is reported.
///
/// Transactions and share groups need a link between any two leaders. So if the controller connects to both ends of
/// the broken links, and one reported broker is at an end of them all, that broker is marked after a delay.
///
/// Pure: the caller makes the connections. Owned by the controller's thread. It holds one report for each broker.
final class UnreachableBrokers {

    /// Followers repeat their reports four times a second.
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Longer than the fencing of a hung broker, whose kernel still accepts connections.
    private static final long BROKEN_LINK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int NONE = -1;

    /// A follower gets no response from a leader, although the controller connects to both.
    private record BrokenLink(int follower, int leader) {
        boolean has(int brokerId) {
            return follower == brokerId || leader == brokerId;
        }
    }

    private record Report(List<Integer> leaders, long nanos) {}

    private final Map<Integer, Report> reports = new HashMap<>();
    private boolean probing;
    private boolean pausing;
    private long probedNanos;
    private List<BrokenLink> links = List.of();
    private int suspect = NONE;
    private long suspectedNanos;

    /// @param request of a registered broker
    void add(ReportSilenceRequest request, long nowNanos) {
        reports.put(request.getBrokerId(), new Report(request.getUnresponsiveLeadersList(), nowNanos));
    }

    /// Whether to connect to all active brokers now. The round must be ended by [#probed].
    boolean beginRound(ClusterImage cluster, long nowNanos) {
        dropOldReports(nowNanos);
        if (probing || (pausing && nowNanos - probedNanos < ROUND_NANOS)) {
            return false;
        }
        probing = reports.values().stream().flatMap(it -> it.leaders().stream()).anyMatch(cluster::isActive)
                || cluster.modeMap().entrySet().stream()
                        .anyMatch(it -> it.getValue().unreachable()
                                && (cluster.isActive(it.getKey()) || cluster.broker(it.getKey()) == null));
        if (!probing) {
            suspect = NONE;
        }
        return probing;
    }

    void probed(long nowNanos) {
        probing = false;
        pausing = true;
        probedNanos = nowNanos;
    }

    /// The changes of modes after a round.
    ///
    /// @param accepted by broker id, whether it accepted the connection
    List<MetadataRecord> plan(ClusterImage cluster, Map<Integer, Boolean> accepted, long nowNanos) {
        dropOldReports(nowNanos);
        var records = new ArrayList<MetadataRecord>();
        links = brokenLinks(accepted);
        cluster.modeMap().forEach((id, mode) -> {
            boolean reachable =
                    accepted.getOrDefault(id, false) && links.stream().noneMatch(link -> link.has(id));
            if (mode.unreachable() && (reachable || cluster.broker(id) == null)) {
                records.add(mode.withUnreachable(false).toRecord(id));
            }
        });
        if (2 * accepted.values().stream().filter(it -> it).count() < accepted.size()) {
            return records;
        }
        accepted.forEach((id, reached) -> {
            BrokerMode mode = cluster.mode(id);
            if (!reached && !mode.unreachable() && cluster.isActive(id) && isReported(id, accepted)) {
                records.add(mode.withUnreachable(true).toRecord(id));
            }
        });
        boolean first = records.isEmpty()
                && accepted.keySet().stream().noneMatch(id -> cluster.mode(id).unreachable());
        suspect(first ? commonEnd() : NONE, nowNanos);
        if (cluster.isActive(suspect) && nowNanos - suspectedNanos >= BROKEN_LINK_NANOS) {
            records.add(cluster.mode(suspect).withUnreachable(true).toRecord(suspect));
        }
        return records;
    }

    /// Whether a replica may take over from a leader that has this mode. The other end of a broken link may not: it
    /// lacks the latest records, and the leader could not follow it. The exception is a leader that all of several
    /// in-sync followers report, because they serve better without it.
    boolean mayTakeOver(PartitionRegistration partition, int replica, long nowNanos) {
        int leader = partition.leader();
        if (!pausing || nowNanos - probedNanos > BROKEN_LINK_NANOS) {
            // A controller that has just become active does not know the links yet.
            return false;
        }
        return links.stream().noneMatch(link -> link.has(leader) && link.has(replica))
                || (partition.isr().size() > 2
                        && partition.isr().stream()
                                .allMatch(id -> id == leader || links.contains(new BrokenLink(id, leader))));
    }

    /// Whether the broker is the only in-sync replica of a partition that two eligible replicas could serve without
    /// it, and both report it. The mode cannot move that leadership, but a fencing does. The followers leave the
    /// ISR first if the controllers were unavailable when the fault began.
    boolean blocksEligibleReplicas(MetadataImage image, int brokerId) {
        ClusterImage cluster = image.cluster();
        return image.topics().topics().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .filter(partition ->
                        partition.leader() == brokerId && partition.isr().size() == 1)
                .anyMatch(partition -> partition.elr().stream()
                                .filter(id -> cluster.isActive(id)
                                        && !cluster.mode(id).unreachable())
                                .filter(id -> reports.get(id) instanceof Report report
                                        && report.leaders().contains(brokerId))
                                .count()
                        >= 2);
    }

    private List<BrokenLink> brokenLinks(Map<Integer, Boolean> accepted) {
        return reports.entrySet().stream()
                .flatMap(it -> it.getValue().leaders().stream().map(leader -> new BrokenLink(it.getKey(), leader)))
                .filter(it -> accepted.getOrDefault(it.follower(), false) && accepted.getOrDefault(it.leader(), false))
                .toList();
    }

    /// Only a reported broker: the followers of one that only reports can still fetch. Of a pair either would do.
    private int commonEnd() {
        return links.stream()
                .map(BrokenLink::leader)
                .distinct()
                .filter(id -> links.stream().allMatch(link -> link.has(id)))
                .max(Integer::compare)
                .orElse(NONE);
    }

    private void suspect(int brokerId, long nowNanos) {
        if (brokerId != suspect) {
            suspect = brokerId;
            suspectedNanos = nowNanos;
        }
    }

    private boolean isReported(int leader, Map<Integer, Boolean> accepted) {
        return reports.entrySet().stream()
                .anyMatch(it -> accepted.getOrDefault(it.getKey(), false)
                        && it.getValue().leaders().contains(leader));
    }

    private void dropOldReports(long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.nanos() > FRESH_NANOS);
    }
}
