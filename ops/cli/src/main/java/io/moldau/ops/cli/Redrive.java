package io.moldau.ops.cli;

import io.moldau.broker.coordinator.group.RedriveGroups;
import io.moldau.ops.report.Picture.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// One run of `moldau queue redrive`. Records and the positions after their letters are committed in one transaction.
/// It begins only when its records are at hand, so that a refusal or a slow read never aborts one.
final class Redrive {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int TRANSACTION_RECORDS = 500;
    private static final long TRANSACTION_BYTES = 8 << 20;

    /// @param producer with its transactions initialized; null for a dry run
    record Connections(
            Cluster cluster,
            Consumer<byte[], byte[]> letters,
            OriginalRecords originals,
            @Nullable Producer<byte[], byte[]> producer,
            long timeoutMs) {}

    /// What became of the letters of one original partition.
    record Row(String topic, int partition, long redriven, long duplicates, long gone) {

        Row plus(Row other) {
            return new Row(
                    topic, partition, redriven + other.redriven, duplicates + other.duplicates, gone + other.gone);
        }
    }

    /// 64 neighbouring offsets, which share one word of [#seen].
    private record Block(TopicPartition partition, String topicId, int leaderEpoch, long index) {}

    private final ToolContext context;
    private final Connections connections;
    private final String group;
    private final Map<TopicPartition, Row> rows =
            new TreeMap<>(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
    private final Map<Block, Long> seen = new HashMap<>();
    private final Map<String, Topic> targets = new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
    private final List<ProducerRecord<byte[], byte[]>> pending = new ArrayList<>();
    private long pendingBytes;
    private long committed;
    private long skipped;

    Redrive(ToolContext context, Connections connections, String group) {
        this.context = context;
        this.connections = connections;
        this.group = group;
    }

    List<Row> rows() {
        return List.copyOf(rows.values());
    }

    /// The records whose transactions are known to be committed.
    long committed() {
        return committed;
    }

    /// Letters of other groups, and records that are not letters.
    long skipped() {
        return skipped;
    }

    /// @return whether it reached the end that the topic had at the start
    boolean run(String topic, long limit, BooleanSupplier stopped) {
        Consumer<byte[], byte[]> letters = connections.letters();
        List<TopicPartition> all = letters.partitionsFor(topic).stream()
                .map(it -> new TopicPartition(topic, it.partition()))
                .toList();
        letters.assign(all);
        Map<TopicPartition, Long> ends = letters.endOffsets(all);
        all.forEach(it -> positions.put(it, new OffsetAndMetadata(letters.position(it))));
        long movedNanos = context.time().nanoseconds();
        long notedNanos = movedNanos;
        long left = left(ends);
        while (left > 0 && committed + pending.size() < limit && !stopped.getAsBoolean()) {
            poll(ends, limit);
            long now = context.time().nanoseconds();
            long before = left;
            left = left(ends);
            if (left != before) {
                movedNanos = now;
            } else if (now - movedNanos > TimeUnit.MILLISECONDS.toNanos(connections.timeoutMs())) {
                throw new TimeoutException("no record of " + topic + " was received");
            }
            if (now - notedNanos > PROGRESS_NANOS) {
                notedNanos = now;
                context.note(committed + " records so far, " + left + " offsets of " + topic + " left");
            }
        }
        commit();
        return left == 0;
    }

    private long position(TopicPartition partition) {
        OffsetAndMetadata position = positions.get(partition);
        return position == null ? 0 : position.offset();
    }

    private long left(Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .mapToLong(it -> Math.max(0, it.getValue() - position(it.getKey())))
                .sum();
    }

    private void poll(Map<TopicPartition, Long> ends, long limit) {
        Consumer<byte[], byte[]> letters = connections.letters();
        letters.pause(ends.keySet().stream()
                .filter(it -> position(it) >= ends.getOrDefault(it, 0L))
                .toList());
        for (ConsumerRecord<byte[], byte[]> record : letters.poll(POLL)) {
            var partition = new TopicPartition(record.topic(), record.partition());
            if (committed + pending.size() >= limit) {
                return;
            }
            if (record.offset() < ends.getOrDefault(partition, 0L)) {
                take(record);
                positions.put(partition, new OffsetAndMetadata(record.offset() + 1));
            }
            if (pending.size() >= TRANSACTION_RECORDS || pendingBytes >= TRANSACTION_BYTES) {
                commit();
            }
        }
        // The consumer also passes offsets that have no record.
        ends.forEach((partition, end) -> positions.put(
                partition,
                new OffsetAndMetadata(Math.max(position(partition), Math.min(end, letters.position(partition))))));
    }

    private void take(ConsumerRecord<byte[], byte[]> record) {
        DeadLetter letter = DeadLetter.of(record);
        if (letter == null || !letter.group().equals(group)) {
            skipped++;
            return;
        }
        TopicPartition origin = letter.origin();
        Topic target = checkTarget(origin, record);
        var block = new Block(origin, letter.topicId(), letter.leaderEpoch(), letter.offset() / Long.SIZE);
        long bit = 1L << (letter.offset() % Long.SIZE);
        if ((seen.getOrDefault(block, 0L) & bit) != 0) {
            count(origin, 0, 1, 0);
            return;
        }
        ConsumerRecord<byte[], byte[]> content = letter.hasCopy()
                ? record
                : NeededAcl.onTopic(AclOperation.READ, origin.topic())
                        .call(() -> connections.originals().find(origin, letter.offset()));
        String mismatch = content == null || letter.hasCopy() ? null : letter.mismatch(target.id(), content);
        if (content == null || mismatch != null) {
            count(origin, 0, 0, 1);
            context.note("The letter at " + place(record) + " has no copy, and its original, offset " + letter.offset()
                    + " of " + origin + ", is gone" + (mismatch == null ? "." : ": " + mismatch + "."));
            return;
        }
        seen.merge(block, bit, (a, b) -> a | b);
        count(origin, 1, 0, 0);
        pending.add(letter.redriven(content));
        pendingBytes += content.serializedKeySize() + (long) content.serializedValueSize();
        for (Header header : content.headers()) {
            pendingBytes += header.key().length() + (header.value() == null ? 0L : header.value().length);
        }
    }

    private void count(TopicPartition origin, int redriven, int duplicates, int gone) {
        rows.merge(origin, new Row(origin.topic(), origin.partition(), redriven, duplicates, gone), Row::plus);
    }

    private static String place(ConsumerRecord<byte[], byte[]> record) {
        return "offset " + record.offset() + " of " + record.topic() + "-" + record.partition();
    }

    private Topic checkTarget(TopicPartition origin, ConsumerRecord<byte[], byte[]> letter) {
        Topic target =
                targets.containsKey(origin.topic()) ? targets.get(origin.topic()) : describeTarget(origin.topic());
        if (target == null || origin.partition() >= target.partitions().size()) {
            throw new ToolException(
                    "The letter at " + place(letter) + " is for partition " + origin + ", which does not exist.",
                    "Restore the partition, or skip the letter with 'moldau groups reset-offsets "
                            + RedriveGroups.of(group) + "'.");
        }
        targets.put(origin.topic(), target);
        return target;
    }

    private @Nullable Topic describeTarget(String topic) {
        Cluster cluster = connections.cluster();
        // A refusal in the middle of a transaction would leave aborted records in the other topics.
        boolean exists = connections.producer() == null
                ? NeededAcl.checkTopic(cluster, topic, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)
                : NeededAcl.checkTopic(cluster, topic, AclOperation.WRITE, AclOperation.DESCRIBE_CONFIGS);
        if (!exists) {
            return null;
        }
        if (!QueueSettings.honoursHeaders(cluster, topic)) {
            throw new ToolException(
                    "Topic " + topic + " lacks " + QueueSettings.HEADERS
                            + "=true, so its other share groups would get the redriven records too.",
                    QueueSettings.headersRemedy(topic));
        }
        return cluster.topics(Set.of(topic)).getFirst();
    }

    private void commit() {
        Producer<byte[], byte[]> producer = connections.producer();
        if (producer != null) {
            producer.beginTransaction();
            try {
                // First, so that a refusal of the group leaves no aborted records, which a share group may read.
                producer.sendOffsetsToTransaction(
                        Map.copyOf(positions), connections.letters().groupMetadata());
                pending.forEach(producer::send);
                producer.commitTransaction();
            } catch (KafkaException e) {
                abort(producer, e);
                throw e;
            }
        }
        committed += pending.size();
        pending.clear();
        pendingBytes = 0;
    }

    /// An open transaction would hold up read_committed readers until it times out.
    private static void abort(Producer<byte[], byte[]> producer, KafkaException cause) {
        try {
            producer.abortTransaction();
        } catch (KafkaException | IllegalStateException e) {
            // Fenced, or the commit is in doubt: the coordinator ends the transaction.
            cause.addSuppressed(e);
        }
    }
}
