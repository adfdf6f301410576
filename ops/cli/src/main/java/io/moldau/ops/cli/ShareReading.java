package io.moldau.ops.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/// `moldau consume --share`: prints records as a member of a share group, and accepts only those that it has printed.
record ShareReading(ToolContext context, ClusterOptions options, String topic, String group) {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final int POLL_RECORDS = 500;
    private static final String RESET = "share.auto.offset.reset";

    /// A profile may have these for ordinary consumers. The share consumer refuses them.
    private static final List<String> UNSUPPORTED = List.of(
            "auto.offset.reset",
            "enable.auto.commit",
            "group.instance.id",
            "group.protocol",
            "group.remote.assignor",
            "heartbeat.interval.ms",
            "interceptor.classes",
            "isolation.level",
            "partition.assignment.strategy",
            "session.timeout.ms");

    void run(long limit, Function<ConsumerRecord<byte[], byte[]>, String> format) {
        try (Cluster cluster = context.clusters().apply(options.properties())) {
            prepare(cluster);
        }
        Properties properties = properties(limit);
        var stopped = new AtomicBoolean();
        try (var _ = context.machine().onStop(() -> stopped.set(true));
                ShareConsumer<byte[], byte[]> consumer = context.clients().shareConsumer(properties)) {
            consumer.subscribe(Set.of(topic));
            long left = limit;
            while (left > 0 && !stopped.get()) {
                left -= print(consumer, consumer.poll(POLL), left, format);
            }
        } catch (KafkaException e) {
            throw Bootstrap.calls(properties, context.machine()).explained("records of topic " + topic, e);
        }
    }

    private Properties properties(long limit) {
        Properties properties = options.properties();
        UNSUPPORTED.forEach(properties::remove);
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        properties.put(ConsumerConfig.SHARE_ACKNOWLEDGEMENT_MODE_CONFIG, "explicit");
        // A release uses up one of a record's deliveries, so acquire few more than will be printed.
        properties.put(ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG, "record_limit");
        properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, Integer.toString(Math.clamp(limit, 1, POLL_RECORDS)));
        return properties;
    }

    private void prepare(Cluster cluster) {
        if (!cluster.topicNames().contains(topic)) {
            throw new ToolException(
                    "There is no topic " + topic + ".",
                    "'moldau topics list --internal' shows the names of all topics.");
        }
        Optional<Cluster.GroupName> existing =
                cluster.groups().stream().filter(it -> it.id().equals(group)).findFirst();
        if (existing.isEmpty()) {
            startAtEarliest(cluster);
        } else if (!existing.get().type().equals("share")) {
            throw new ToolException(
                    "Group " + group + " is a " + existing.get().type() + " group, not a share group.",
                    "Use another name, or --group.");
        }
    }

    /// By default a share group starts at the end, and would never get the jobs that wait for it.
    private void startAtEarliest(Cluster cluster) {
        try {
            if (QueueSettings.ofGroup(cluster, group, RESET).isEmpty()) {
                cluster.alterConfigs(
                        new ConfigResource(ConfigResource.Type.GROUP, group), Map.of(RESET, Optional.of("earliest")));
                context.note("Share group " + group + " is new: set " + RESET + "=earliest for it.");
            }
        } catch (ToolException e) {
            // Joining would fix the start at the end for good.
            throw new ToolException(
                    "The new share group " + group + " cannot be set to start at the earliest record. "
                            + e.getMessage(),
                    e.remedy());
        }
    }

    /// @return how many were printed
    private long print(
            ShareConsumer<byte[], byte[]> consumer,
            ConsumerRecords<byte[], byte[]> records,
            long limit,
            Function<ConsumerRecord<byte[], byte[]>, String> format) {
        if (records.isEmpty()) {
            return 0;
        }
        long printed = 0;
        boolean closed = false;
        for (ConsumerRecord<byte[], byte[]> record : records) {
            boolean wanted = printed < limit && !closed;
            if (wanted) {
                context.out().println(format.apply(record));
                // This flushes, too.
                closed = context.out().checkError();
            }
            boolean accepted = wanted && !closed;
            consumer.acknowledge(record, accepted ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
            printed += accepted ? 1 : 0;
        }
        consumer.commitSync()
                .forEach((partition, failure) -> failure.ifPresent(e -> context.note("Printed records of "
                        + partition.topicPartition() + " may be delivered again: " + e.getMessage())));
        if (closed) {
            throw new ToolException(
                    "The output cannot be written; the records that were not printed are released.",
                    "Use -n to stop after a number of records.");
        }
        return printed;
    }
}
