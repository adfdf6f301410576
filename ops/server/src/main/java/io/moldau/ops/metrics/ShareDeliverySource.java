package io.moldau.ops.metrics;

import io.moldau.broker.share.ShareCounters;
import io.moldau.broker.share.ShareSessions;

/// Tells what share groups do with the partitions that this node leads.
final class ShareDeliverySource implements MetricSource {

    private final ShareSessions sessions;
    private final int mostPartitions;

    /// @param mostPartitions how many have metrics of their own
    ShareDeliverySource(ShareSessions sessions, int mostPartitions) {
        this.sessions = sessions;
        this.mostPartitions = mostPartitions;
    }

    @Override
    public void collect(Samples into) {
        ShareCounters counters = sessions.partitions().counters();
        into.add(ShareCatalog.SHARE_SESSIONS, sessions.size());
        into.add(ShareCatalog.SHARE_SESSION_EVICTIONS, sessions.evictions());
        into.add(ShareCatalog.SHARE_PARTITIONS, sessions.partitions().size());
        into.add(ShareCatalog.SHARE_IN_FLIGHT, sessions.partitions().inFlight());
        into.add(ShareCatalog.SHARE_DELIVERED, counters.delivered());
        into.add(ShareCatalog.SHARE_ACKNOWLEDGED, counters.accepted(), "ACCEPT");
        into.add(ShareCatalog.SHARE_ACKNOWLEDGED, counters.released(), "RELEASE");
        into.add(ShareCatalog.SHARE_ACKNOWLEDGED, counters.rejected(), "REJECT");
        into.add(ShareCatalog.SHARE_ACKNOWLEDGED, counters.renewed(), "RENEW");
        into.add(ShareCatalog.SHARE_TIMED_OUT, counters.timedOut());
        into.add(ShareCatalog.SHARE_EXHAUSTED, counters.exhausted());
        into.add(ShareCatalog.SHARE_SESSION_PARTITIONS, sessions.fetchedPartitions());
        into.add(ShareCatalog.SHARE_LETTERS, counters.lettersWritten());
        into.add(ShareCatalog.SHARE_LETTERS_LOST, counters.lettersLost());
        into.add(NodeCatalog.LEFT_OFF, Math.max(0, sessions.partitions().size() - mostPartitions), "share_partitions");
        for (var it : sessions.partitions().figures(mostPartitions)) {
            var labels = Samples.labels(
                    ShareCatalog.SHARE_PARTITION_IN_FLIGHT,
                    it.groupId(),
                    it.partition().topic(),
                    Integer.toString(it.partition().partition()));
            into.addLabelled(ShareCatalog.SHARE_PARTITION_IN_FLIGHT, labels, it.inFlight());
            into.addLabelled(ShareCatalog.SHARE_PARTITION_RUNS, labels, it.runs());
            into.addLabelled(ShareCatalog.SHARE_PARTITION_TIMED_OUT, labels, it.timedOut());
        }
    }
}
