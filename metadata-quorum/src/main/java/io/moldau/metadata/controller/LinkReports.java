package io.moldau.metadata.controller;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The links that each broker reports in one state, such as broken, and since when it has reported that.
///
/// Pure. Owned by the controller's thread. It holds one report for each broker, and a time for each link in those.
public final class LinkReports {

    /// Followers repeat their reports four times a second.
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Longer than the fencing of a hung broker, whose kernel still accepts connections.
    static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The way of a follower's requests to a leader, and of the responses.
    public record Link(int follower, int leader) {
        boolean has(int brokerId) {
            return follower == brokerId || leader == brokerId;
        }
    }

    /// @param sinceNanos by leader
    private record Report(Map<Integer, Long> sinceNanos, long nanos) {}

    private final Map<Integer, Report> reports = new HashMap<>();
    private final Map<Link, Long> lastNanos = new HashMap<>();

    public void add(int follower, List<Integer> leaders, long nowNanos) {
        dropOld(nowNanos);
        Map<Integer, Long> before = reports.get(follower) instanceof Report last ? last.sinceNanos() : Map.of();
        var since = new HashMap<Integer, Long>();
        leaders.forEach(leader -> since.put(leader, before.getOrDefault(leader, nowNanos)));
        reports.put(follower, new Report(since, nowNanos));
        leaders.forEach(leader -> lastNanos.put(new Link(follower, leader), nowNanos));
    }

    /// Also those that were reported a moment ago: when a fault ends, its links return one by one.
    public List<Link> recent(long nowNanos) {
        dropOld(nowNanos);
        return List.copyOf(lastNanos.keySet());
    }

    public List<Link> reported(long nowNanos) {
        return reportedFor(0, nowNanos);
    }

    public List<Link> lasting(long nowNanos) {
        return reportedFor(LASTING_NANOS, nowNanos);
    }

    private List<Link> reportedFor(long nanos, long nowNanos) {
        dropOld(nowNanos);
        return reports.entrySet().stream()
                .flatMap(report -> report.getValue().sinceNanos().entrySet().stream()
                        .filter(since -> nowNanos - since.getValue() >= nanos)
                        .map(since -> new Link(report.getKey(), since.getKey())))
                .toList();
    }

    private void dropOld(long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.nanos() > FRESH_NANOS);
        lastNanos.values().removeIf(nanos -> nowNanos - nanos > LASTING_NANOS);
    }
}
