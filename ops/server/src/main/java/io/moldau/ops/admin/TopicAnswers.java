package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.request.Rights;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.log.LogView;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.ops.state.Leaders;
import io.moldau.ops.state.PartitionUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Describes topics with their sizes, offsets and the groups that read them. Thread-safe.
final class TopicAnswers {

    /// Numbers are sorted in descending order, with the unknown ones last.
    private static final Map<String, Comparator<Answers.TopicSummary>> ORDERS = Map.of(
            "name", Comparator.comparing(Answers.TopicSummary::name),
            "partitions", largestFirst(topic -> (long) topic.partitions()),
            "size", largestFirst(Answers.TopicSummary::sizeInBytes),
            "records", largestFirst(Answers.TopicSummary::records),
            "readers", largestFirst(topic -> (long) topic.readers()));

    private final NodeView node;
    private final PartitionUsage usage;
    private final GroupAnswers groups;

    TopicAnswers(NodeView node, PartitionUsage usage, GroupAnswers groups) {
        this.node = node;
        this.usage = usage;
        this.groups = groups;
    }

    private static Comparator<Answers.TopicSummary> largestFirst(
            Function<Answers.TopicSummary, @Nullable Long> number) {
        return Comparator.<Answers.TopicSummary>comparingLong(
                        topic -> Objects.requireNonNullElse(number.apply(topic), -1L))
                .reversed()
                .thenComparing(Answers.TopicSummary::name);
    }

    /// @param part of the names of the topics that are wanted
    Answers.Topics list(String part, String sort, boolean reverse, int limit, Rights rights) {
        Comparator<Answers.TopicSummary> order = ORDERS.get(sort);
        if (order == null) {
            throw new Refusal(400, "sort must be one of " + String.join(", ", new TreeSet<>(ORDERS.keySet())));
        }
        MetadataImage image = node.image().get();
        List<TopicImage> matching = image.topics().topics().stream()
                .filter(topic -> topic.name().contains(part)
                        && rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                .toList();
        List<Answers.DeletedTopic> trash = image.trash().oldestFirst().reversed().stream()
                .filter(it ->
                        it.name().contains(part) && rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, it.name()))
                .limit(limit)
                .map(it -> new Answers.DeletedTopic(
                        it.name(), it.id().toString(), it.topic().partitions().size(), it.deletedMs()))
                .toList();
        if (matching.isEmpty()) {
            return new Answers.Topics(List.of(), 0, 0, trash);
        }
        PartitionUsage.Measured measured = usage.ofAll();
        Map<String, List<Answers.Reader>> readers = groups.readers(rights);
        return new Answers.Topics(
                matching.stream()
                        .map(topic -> summary(
                                image,
                                topic,
                                measured.totals(topic),
                                readers.getOrDefault(topic.name(), List.of()).size()))
                        .sorted(reverse ? order.reversed() : order)
                        .limit(limit)
                        .toList(),
                matching.size(),
                Math.max(0, matching.size() - limit),
                trash);
    }

    private static Answers.TopicSummary summary(
            MetadataImage image, TopicImage topic, PartitionUsage.Totals totals, int readers) {
        return new Answers.TopicSummary(
                topic.name(),
                topic.id().toString(),
                TopicNames.isInternal(topic.name()),
                topic.partitions().size(),
                replicationFactor(topic),
                Leaders.offline(image.cluster(), topic),
                Observation.underReplicated(topic),
                totals.sizeInBytes(),
                totals.records(),
                totals.unmeasuredPartitions(),
                readers);
    }

    private static int replicationFactor(TopicImage topic) {
        return topic.partitions().values().stream()
                .mapToInt(partition -> partition.replicas().size())
                .max()
                .orElse(0);
    }

    /// @param from the first partition that is listed
    Answers.Topic one(TopicImage topic, int from, int limit, Rights rights) {
        String name = topic.name();
        int minInsync = node.minInsyncReplicas().applyAsInt(name);
        PartitionUsage.Measured measured = usage.of(topic);
        PartitionUsage.Totals totals = measured.totals(topic);
        var wanted = new TreeMap<>(topic.partitions()).tailMap(from);
        List<Answers.Partition> partitions = wanted.entrySet().stream()
                .limit(limit)
                .map(entry ->
                        partition(new TopicPartition(name, entry.getKey()), entry.getValue(), minInsync, measured))
                .toList();
        return new Answers.Topic(
                name,
                topic.id().toString(),
                TopicNames.isInternal(name),
                topic.partitions().size(),
                replicationFactor(topic),
                minInsync,
                partitions,
                wanted.size() - partitions.size(),
                totals.sizeInBytes(),
                totals.records(),
                totals.unmeasuredPartitions(),
                groups.readers(rights).getOrDefault(name, List.of()));
    }

    private Answers.Partition partition(
            TopicPartition id, PartitionRegistration partition, int minInsync, PartitionUsage.Measured measured) {
        int leader = Leaders.serving(node.image().get().cluster(), partition);
        PartitionUsage.Offsets offsets = measured.offsets().get(id);
        return new Answers.Partition(
                id.partition(),
                leader < 0 ? null : leader,
                partition.leaderEpoch(),
                partition.replicas(),
                partition.isr(),
                partition.elr(),
                leader < 0,
                Observation.isUnderReplicated(partition),
                partition.isr().size() < minInsync,
                offsets == null ? null : offsets.startOffset(),
                offsets == null ? null : offsets.endOffset(),
                local(id),
                measured.sizes().get(id),
                tier(id));
    }

    private Answers.@Nullable Tier tier(TopicPartition partition) {
        MetadataImage image = node.image().get();
        TopicImage topic = image.topics().topic(partition.topic());
        TierPointer tier =
                topic == null ? null : image.tiers().pointers(topic.id()).get(partition.partition());
        return tier == null || !tier.hasRecords()
                ? null
                : new Answers.Tier(tier.startOffset(), tier.endOffset(), tier.bytes());
    }

    private Answers.@Nullable Replica local(TopicPartition partition) {
        NodeView.Broker broker = node.broker();
        if (broker == null || !(broker.partitions().get(partition) instanceof HostedPartition.Online(var replica))) {
            return null;
        }
        long highWatermark = replica.highWatermark();
        LogView log = replica.log().view();
        return new Answers.Replica(
                replica.logStartOffset(),
                highWatermark,
                log.logEndOffset(),
                log.sizeInBytes(),
                replica.log().segmentCount());
    }
}
