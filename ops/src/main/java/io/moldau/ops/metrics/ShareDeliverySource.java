package io.moldau.ops.metrics;

import io.moldau.broker.share.ShareCounters;
import io.moldau.broker.share.ShareSessions;

/// Tells what share groups do with the partitions that this node leads.
final class ShareDeliverySource implements MetricSource {

    private final ShareSessions sessions;

    ShareDeliverySource(ShareSessions sessions) {
        this.sessions = sessions;
    }

    @Override
    public void collect(Samples into) {
        ShareCounters counters = sessions.partitions().counters();
        into.add(Metrics.SHARE_SESSIONS, sessions.size());
        into.add(Metrics.SHARE_SESSION_EVICTIONS, sessions.evictions());
        into.add(Metrics.SHARE_PARTITIONS, sessions.partitions().size());
        into.add(Metrics.SHARE_IN_FLIGHT, sessions.partitions().inFlight());
        into.add(Metrics.SHARE_DELIVERED, counters.delivered());
        into.add(Metrics.SHARE_ACKNOWLEDGED, counters.accepted(), "ACCEPT");
        into.add(Metrics.SHARE_ACKNOWLEDGED, counters.released(), "RELEASE");
        into.add(Metrics.SHARE_ACKNOWLEDGED, counters.rejected(), "REJECT");
        into.add(Metrics.SHARE_ACKNOWLEDGED, counters.renewed(), "RENEW");
        into.add(Metrics.SHARE_TIMED_OUT, counters.timedOut());
        into.add(Metrics.SHARE_EXHAUSTED, counters.exhausted());
    }
}
