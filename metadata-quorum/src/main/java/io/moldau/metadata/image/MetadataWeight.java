package io.moldau.metadata.image;

import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An estimate of the heap that a cluster's metadata costs its nodes. Pure.
///
/// @param topicBytes topics and partitions, which every node holds
/// @param otherBytes settings, ACLs, users, tokens and quotas, which every node holds too
/// @param replicas how many each broker has, by its id
public record MetadataWeight(long topicBytes, long otherBytes, Map<Integer, Integer> replicas) {
    /// A replica that has been written to: its log, active segment and replication state.
    public static final int REPLICA_BYTES = 6200;

    private static final int PARTITION_BYTES = 500;
    private static final int ASSIGNMENT_BYTES = 60;
    private static final int TOPIC_BYTES = 1200;
    private static final int ENTRY_BYTES = 500;
    /// Two bytes for a character, and a controller has an image of its own beside the node's.
    private static final int TEXT_WEIGHT = 4;

    public MetadataWeight {
        replicas = Map.copyOf(replicas);
    }

    /// Visits every partition. The trash is not counted.
    public static MetadataWeight of(MetadataImage image) {
        long topicBytes = 0;
        Map<Integer, Integer> replicas = new HashMap<>();
        for (TopicImage topic : image.topics().topics()) {
            topicBytes += ofTopic(topic.name());
            for (var partition : topic.partitions().values()) {
                topicBytes += ofPartition(partition.replicas(), replicas);
            }
        }
        return new MetadataWeight(topicBytes, ofOthers(image), replicas);
    }

    /// What a deleted topic costs in the trash, and again when it is undeleted.
    public static MetadataWeight of(TrashedTopic trashed) {
        Map<Integer, Integer> replicas = new HashMap<>();
        long topicBytes = ofTopic(trashed.name());
        for (var partition : trashed.topic().partitions().values()) {
            topicBytes += ofPartition(partition.replicas(), replicas);
        }
        long otherBytes = trashed.settings().entrySet().stream()
                .mapToLong(it -> ofEntry(it.getKey().length() + it.getValue().length()))
                .sum();
        return new MetadataWeight(topicBytes, otherBytes, replicas);
    }

    private static long ofOthers(MetadataImage image) {
        long bytes = 0;
        for (var resource : image.configs().resources().entrySet()) {
            for (var setting : resource.getValue().entrySet()) {
                bytes += ofEntry(resource.getKey().name().length()
                        + setting.getKey().length()
                        + setting.getValue().length());
            }
        }
        for (var acl : image.security().acls().entries().values()) {
            bytes += ofEntry(acl.resourceName().length()
                    + acl.principal().length()
                    + acl.host().length());
        }
        for (var user : image.security().scram().credentials().entrySet()) {
            bytes += ofEntry(
                    user.getKey().user().length() + user.getValue().salt().size());
        }
        for (var token : image.security().delegationTokens().tokens().values()) {
            bytes += ofEntry(token.owner().length() + token.requester().length());
            bytes += token.renewers().stream()
                    .mapToLong(renewer -> ofEntry(renewer.length()))
                    .sum();
        }
        for (var entity : image.quotas().quotas().keySet()) {
            bytes += ofEntry(entity.names().values().stream()
                    .mapToInt(name -> name.orElse("").length())
                    .sum());
        }
        return bytes;
    }

    /// What the records add to the image. What they remove is not subtracted.
    public static MetadataWeight addedBy(List<MetadataRecord> records, MetadataImage image) {
        long topicBytes = 0;
        long otherBytes = 0;
        Map<Integer, Integer> replicas = new HashMap<>();
        for (MetadataRecord record : records) {
            switch (record.getRecordCase()) {
                case TOPIC -> topicBytes += ofTopic(record.getTopic().getName());
                case PARTITION ->
                    topicBytes += ofPartition(record.getPartition().getReplicasList(), replicas);
                case UNDELETE_TOPIC -> {
                    var back = of(image.trash()
                            .existing(MetadataRecords.uuid(
                                    record.getUndeleteTopic().getTopicId())));
                    topicBytes += back.topicBytes;
                    otherBytes += back.otherBytes;
                    back.replicas.forEach((broker, count) -> replicas.merge(broker, count, Integer::sum));
                }
                case PARTITION_CHANGE -> {
                    var change = record.getPartitionChange();
                    var before = image.topics()
                            .partition(MetadataRecords.uuid(change.getTopicId()), change.getPartitionId());
                    for (int broker : change.getReplicas().getIdsList()) {
                        if (before != null && !before.replicas().contains(broker)) {
                            replicas.merge(broker, 1, Integer::sum);
                        }
                    }
                }
                case CONFIG -> {
                    var setting = record.getConfig();
                    String before = image.configs()
                            .overrides(ConfigResource.of(setting))
                            .get(setting.getName());
                    if (setting.hasValue()) {
                        otherBytes += before == null
                                ? ofEntry(setting.getSerializedSize())
                                : (long) TEXT_WEIGHT
                                        * Math.max(0, setting.getValue().length() - before.length());
                    }
                }
                case CLIENT_QUOTA ->
                    otherBytes += record.getClientQuota().hasValue() ? ofEntry(record.getSerializedSize()) : 0;
                case DELEGATION_TOKEN ->
                    otherBytes += ofEntry(record.getSerializedSize())
                            + (long) ENTRY_BYTES * record.getDelegationToken().getRenewersCount();
                case ACCESS_CONTROL_ENTRY, USER_SCRAM_CREDENTIAL -> otherBytes += ofEntry(record.getSerializedSize());
                default -> {}
            }
        }
        return new MetadataWeight(topicBytes, otherBytes, replicas);
    }

    private static long ofTopic(String name) {
        return TOPIC_BYTES + (long) TEXT_WEIGHT * name.length();
    }

    private static long ofPartition(List<Integer> brokers, Map<Integer, Integer> replicas) {
        brokers.forEach(broker -> replicas.merge(broker, 1, Integer::sum));
        return PARTITION_BYTES + (long) ASSIGNMENT_BYTES * brokers.size();
    }

    private static long ofEntry(long characters) {
        return ENTRY_BYTES + TEXT_WEIGHT * characters;
    }

    public MetadataWeight plus(MetadataWeight other) {
        Map<Integer, Integer> sum = new HashMap<>(replicas);
        other.replicas.forEach((broker, count) -> sum.merge(broker, count, Integer::sum));
        return new MetadataWeight(topicBytes + other.topicBytes, otherBytes + other.otherBytes, sum);
    }

    /// The heap of one node: the image, and its replicas if it is a broker.
    public long bytesOf(int nodeId) {
        return topicBytes + otherBytes + (long) REPLICA_BYTES * replicas.getOrDefault(nodeId, 0);
    }
}
