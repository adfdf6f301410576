package io.moldau.metadata.controller;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataWeight;
import io.moldau.metadata.record.MetadataRecord;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Refuses changes that would make the metadata too large for the heap of this controller or of a broker. Committed
/// metadata cannot be refused, and a node that cannot hold it cannot start. Owned by the controller's event loop.
final class MetadataAdmission {
    /// Settings, ACLs, users and quotas may always have this part of a node's share, so that a cluster that is full of
    /// partitions can still be administered.
    private static final int OTHERS_PART = 8;

    /// An internal topic of more records than this is no default, and gets no exception.
    private static final int MOST_INTERNAL_RECORDS = 200;

    private static final Set<String> INTERNAL_TOPICS =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    private final int nodeId;
    private final MemoryShare own;

    /// The last census plus all that was admitted since: an upper bound, because removals are not subtracted.
    private @Nullable MetadataWeight estimate;

    private record Census(MetadataImage image, MetadataWeight weight) {}

    private @Nullable Census lastCensus;

    MetadataAdmission(int nodeId, MemoryShare own) {
        this.nodeId = nodeId;
        this.own = own;
    }

    /// Another controller may have changed the metadata.
    void forget() {
        estimate = null;
        lastCensus = null;
    }

    /// @param image that the result was planned on
    /// @return the result
    /// @throws ApiException POLICY_VIOLATION if a node has no memory for it
    <T> ControllerResult<T> admit(MetadataImage image, ControllerResult<T> result) {
        if (result.records().isEmpty()) {
            return result;
        }
        MetadataWeight added = MetadataWeight.addedBy(result.records(), image);
        MetadataWeight after = estimate == null ? null : estimate.plus(added);
        if (after == null || refusal(image, added, after) != null) {
            estimate = census(image);
            after = estimate.plus(added);
            String refusal = refusal(image, added, after);
            if (refusal != null && !createsOnlyInternalTopics(result.records())) {
                own.countRefusal();
                throw new ApiException(Errors.POLICY_VIOLATION, refusal);
            }
        }
        estimate = after;
        lastCensus = null; // it would keep an old image alive
        return result;
    }

    /// A client that is refused again and again must not cost a visit of all metadata each time.
    @SuppressWarnings("ReferenceEquality") // parts of an image that have not changed are the same objects
    private MetadataWeight census(MetadataImage image) {
        Census last = lastCensus;
        if (last == null
                || last.image().topics() != image.topics()
                || last.image().configs() != image.configs()
                || last.image().security() != image.security()
                || last.image().quotas() != image.quotas()) {
            last = new Census(image, MetadataWeight.of(image));
            lastCensus = last;
        }
        return last.weight();
    }

    private @Nullable String refusal(MetadataImage image, MetadataWeight added, MetadataWeight after) {
        for (BrokerRegistration broker : image.cluster().brokerMap().values()) {
            // A broker of an older release does not say what it can hold.
            if (broker.partitionMemoryBytes() > 0
                    && exceeds(broker.id(), broker.partitionMemoryBytes(), added, after)) {
                return message("Broker " + broker.id(), after.bytesOf(broker.id()), broker.partitionMemoryBytes());
            }
        }
        long limit = own.limit();
        return exceeds(nodeId, limit, added, after)
                ? message("Controller " + nodeId, after.bytesOf(nodeId), limit)
                : null;
    }

    private static boolean exceeds(int node, long limit, MetadataWeight added, MetadataWeight after) {
        if (after.bytesOf(node) <= limit) {
            return false;
        }
        // Replicas of a full broker still have to be moved to others, and new brokers to get topics.
        return added.replicas().containsKey(node)
                || (added.topicBytes() > 0 && after.topicBytes() + after.otherBytes() > limit)
                || (added.otherBytes() > 0 && after.otherBytes() > limit / OTHERS_PART);
    }

    /// Groups and transactions must work in a cluster that is full.
    private static boolean createsOnlyInternalTopics(List<MetadataRecord> records) {
        var topics = records.stream().filter(MetadataRecord::hasTopic).toList();
        return !topics.isEmpty()
                && topics.stream()
                        .allMatch(it -> INTERNAL_TOPICS.contains(it.getTopic().getName()))
                && records.size() <= MOST_INTERNAL_RECORDS;
    }

    private static String message(String node, long needed, long limit) {
        return node + " would need " + needed + " bytes of heap for partitions and metadata, and has " + limit
                + " for them. Delete topics or settings that are no longer needed, add brokers, or restart it with a"
                + " larger MOLDAU_HEAP.";
    }
}
