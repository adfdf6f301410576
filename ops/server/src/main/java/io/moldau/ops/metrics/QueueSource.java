package io.moldau.ops.metrics;

import io.moldau.broker.share.QueueFigures;
import io.moldau.broker.share.ShareCounters;
import io.moldau.broker.share.SharePartitions;

/// Reports the work queues in the partitions that this node leads.
///
/// @param mostPartitions how many have metrics of their own
record QueueSource(SharePartitions partitions, int mostPartitions) implements MetricSource {

    @Override
    public void collect(Samples into) {
        ShareCounters counters = partitions.counters();
        into.add(QueueCatalog.ALL_EXPIRED, counters.expired());
        into.add(QueueCatalog.FILTERED, counters.filtered());
        into.add(QueueCatalog.DELETED, counters.deleted());
        into.add(QueueCatalog.READ_FAILURES, counters.readFailures());
        into.add(QueueCatalog.PARKED, partitions.parkedKeys());
        into.add(QueueCatalog.STANDBY, partitions.standbyRecords());
        into.add(QueueCatalog.TAKEOVERS, counters.takeovers());
        for (QueueFigures it : partitions.queueFigures(mostPartitions)) {
            String group = it.groupId();
            String topic = it.partition().topic();
            String partition = Integer.toString(it.partition().partition());
            into.add(QueueCatalog.RECORDS, it.ready(), group, topic, partition, "ready");
            into.add(QueueCatalog.RECORDS, it.delayed(), group, topic, partition, "delayed");
            into.add(QueueCatalog.RECORDS, it.inFlight(), group, topic, partition, "in_flight");
            into.add(QueueCatalog.RECORDS, it.retrying(), group, topic, partition, "retrying");
            into.add(QueueCatalog.RECORDS, it.blocked(), group, topic, partition, "blocked");
            into.add(QueueCatalog.DEAD, it.dead(), group, topic, partition);
            into.add(QueueCatalog.EXPIRED, it.expired(), group, topic, partition);
            into.add(QueueCatalog.OLDEST, it.oldestAgeMs() / 1000.0, group, topic, partition);
        }
    }
}
