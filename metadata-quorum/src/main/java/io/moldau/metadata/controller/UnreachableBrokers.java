package io.moldau.metadata.controller;

import io.moldau.metadata.controller.LinkReports.Link;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.message.ReportSilenceRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// Decides which brokers get the mode `unreachable`: they send heartbeats and may fetch, but accept no connections.
///
/// That takes two witnesses: a follower that gets no response, and a failed connection of this controller. The
/// controller trusts its own only if it connects to that follower and to at least half of the brokers, which also
/// bounds how many are marked. The mode fences nothing and shrinks no ISR; it only moves leadership to in-sync
/// replicas, and ends once the broker accepts a connection and no link to it is reported.
///
/// Transactions and share groups need a link between any two leaders. So if the controller connects to both ends of
/// the broken links, and one reported broker is at an end of them all, that broker is marked after a delay.
///
/// Pure: the caller makes the connections. Owned by the controller's thread. It holds one entry for each link of
/// a marked broker.
final class UnreachableBrokers {

    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int NONE = -1;

    private final LinkReports reports = new LinkReports();
    private boolean probing;
    private boolean pausing;
    private long probedNanos;
    // Of the last round.
    private boolean trusted;
    private Set<Integer> reached = Set.of();
    private List<Link> reported = List.of();

    /// Reported while one end has had the mode. A follower stops reporting before it has fetched its backlog.
    private final Set<Link> wasBroken = new HashSet<>();

    private int suspect = NONE;
    private long suspectedNanos;

    /// @param request of a registered broker
    void add(ReportSilenceRequest request, long nowNanos) {
        reports.add(request.getBrokerId(), request.getUnresponsiveLeadersList(), nowNanos);
    }

    LinkReports links() {
        return reports;
    }

    /// Whether to connect to all active brokers now. The round must be ended by [#probed].
    boolean beginRound(ClusterImage cluster, long nowNanos) {
        if (probing || (pausing && nowNanos - probedNanos < ROUND_NANOS)) {
            return false;
        }
        probing = reports.reported(nowNanos).stream().anyMatch(link -> cluster.isActive(link.leader()))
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
        var records = new ArrayList<MetadataRecord>();
        reached = accepted.keySet().stream().filter(accepted::get).collect(Collectors.toSet());
        reported = reports.reported(nowNanos);
        wasBroken.removeIf(link -> !cluster.mode(link.leader()).unreachable()
                && !cluster.mode(link.follower()).unreachable());
        wasBroken.addAll(reported);
        List<Link> links = reported.stream()
                .filter(link -> reached.contains(link.follower()) && reached.contains(link.leader()))
                .toList();
        cluster.modeMap().forEach((id, mode) -> {
            boolean reachable =
                    accepted.getOrDefault(id, false) && links.stream().noneMatch(link -> link.has(id));
            if (mode.unreachable() && (reachable || cluster.broker(id) == null)) {
                records.add(mode.withUnreachable(false).toRecord(id));
            }
        });
        trusted = 2 * reached.size() >= accepted.size();
        if (!trusted) {
            return records;
        }
        accepted.forEach((id, reached) -> {
            BrokerMode mode = cluster.mode(id);
            if (!reached && !mode.unreachable() && cluster.isActive(id) && isReported(id)) {
                records.add(mode.withUnreachable(true).toRecord(id));
            }
        });
        boolean first = records.isEmpty()
                && accepted.keySet().stream().noneMatch(id -> cluster.mode(id).unreachable());
        suspect(first ? commonEnd(links) : NONE, nowNanos);
        if (cluster.isActive(suspect) && nowNanos - suspectedNanos >= LinkReports.LASTING_NANOS) {
            records.add(cluster.mode(suspect).withUnreachable(true).toRecord(suspect));
        }
        return records;
    }

    /// Whether a replica may take over from a leader that has this mode. The other end of a reported link may not: it
    /// lacks the latest records, and the leader could not follow it. The exception is a partition without another
    /// candidate, if two followers cannot reach its leader, or one and this controller while the leader can follow.
    boolean mayTakeOver(ClusterImage cluster, PartitionRegistration partition, int replica, long nowNanos) {
        if (!trusted || nowNanos - probedNanos > LinkReports.LASTING_NANOS) {
            // This controller has just become active, or its own network may be at fault.
            return false;
        }
        int leader = partition.leader();
        IntPredicate linked = id -> wasBroken.stream().noneMatch(link -> link.has(leader) && link.has(id));
        if (linked.test(replica)) {
            return true;
        }
        boolean hasOther = partition.isr().stream()
                .anyMatch(id -> id != leader
                        && linked.test(id)
                        && cluster.isActive(id)
                        && cluster.mode(id).shouldLead());
        long witnesses = partition.isr().stream()
                .filter(id -> reported.contains(new Link(id, leader)))
                .count();
        boolean couldFollow = !wasBroken.contains(new Link(leader, replica));
        return !hasOther && (witnesses > 1 || (witnesses > 0 && couldFollow && !reached.contains(leader)));
    }

    /// Only a reported broker: the followers of one that only reports can still fetch. Of a pair either would do.
    private static int commonEnd(List<Link> links) {
        return links.stream()
                .map(Link::leader)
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

    private boolean isReported(int leader) {
        return reported.stream().anyMatch(link -> link.leader() == leader && reached.contains(link.follower()));
    }
}
