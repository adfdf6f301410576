package io.moldau.ops.cli;

import io.moldau.common.Uuid;
import io.moldau.wire.record.QueueHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/// What the headers of a dead letter say about its original record (KIP-1191).
///
/// @param topicId empty in dead letters of Apache Kafka and of earlier releases
/// @param leaderEpoch in which the original was written; -1 if that is not known
/// @param timestampMs of the dead letter
/// @param hasCopy whether the letter carries the record
record DeadLetter(
        String group,
        TopicPartition origin,
        long offset,
        String topicId,
        int leaderEpoch,
        long timestampMs,
        boolean hasCopy) {

    private static final String PREFIX = "__dlq.errors.";

    private static final Set<String> STEERING = Set.of(
            QueueHeaders.DELIVER_AT,
            QueueHeaders.DELIVER_AFTER,
            QueueHeaders.EXPIRES_AT,
            QueueHeaders.EXPIRES_AFTER,
            QueueHeaders.GROUP,
            QueueHeaders.REDRIVEN);

    /// Null if the record is not a letter.
    static @Nullable DeadLetter of(ConsumerRecord<byte[], byte[]> record) {
        String topic = text(record, "topic");
        String partition = text(record, "partition");
        String offset = text(record, "offset");
        if (topic.isEmpty() || !partition.matches("\\d{1,9}") || !offset.matches("\\d{1,18}")) {
            return null;
        }
        boolean hasCopy = record.key() != null
                || record.value() != null
                || Arrays.stream(record.headers().toArray())
                        .anyMatch(it -> !it.key().startsWith(PREFIX));
        String epoch = text(record, "moldau.leader.epoch");
        return new DeadLetter(
                text(record, "group"),
                new TopicPartition(topic, Integer.parseInt(partition)),
                Long.parseLong(offset),
                text(record, "moldau.topic.id"),
                epoch.matches("\\d{1,9}") ? Integer.parseInt(epoch) : -1,
                record.timestamp(),
                hasCopy);
    }

    private static String text(ConsumerRecord<byte[], byte[]> record, String name) {
        Header header = record.headers().lastHeader(PREFIX + name);
        return header == null || header.value() == null ? "" : new String(header.value(), StandardCharsets.UTF_8);
    }

    /// Why the record that is now at the offset is not the original; null if it is.
    @Nullable
    String mismatch(Uuid currentTopicId, ConsumerRecord<byte[], byte[]> found) {
        if (!topicId.isEmpty() && !topicId.equals(currentTopicId.toString())) {
            return "the topic was created again";
        }
        if (leaderEpoch >= 0 && found.leaderEpoch().isPresent()) {
            return found.leaderEpoch().get() == leaderEpoch ? null : "the record there is of another leader epoch";
        }
        // Only as a last resort, because a producer's clock may be ahead of the broker's.
        return topicId.isEmpty() && found.timestamp() > timestampMs
                ? "the record there is newer than the dead letter"
                : null;
    }

    /// The record to publish: due at once, and for this group alone.
    ///
    /// @param content the letter if it has a copy, else the original
    ProducerRecord<byte[], byte[]> redriven(ConsumerRecord<byte[], byte[]> content) {
        List<Header> headers = new ArrayList<>();
        for (Header header : content.headers()) {
            if (!header.key().startsWith(PREFIX) && !STEERING.contains(header.key())) {
                headers.add(header);
            }
        }
        headers.add(new RecordHeader(QueueHeaders.GROUP, group.getBytes(StandardCharsets.UTF_8)));
        headers.add(new RecordHeader(
                QueueHeaders.REDRIVEN, (origin.topic() + "/" + group).getBytes(StandardCharsets.UTF_8)));
        return new ProducerRecord<>(origin.topic(), origin.partition(), content.key(), content.value(), headers);
    }
}
