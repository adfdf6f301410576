package io.moldau.broker.coordinator.transaction;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.dir.TrashNames;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The ends of transactions that a topic missed while it was in the trash.
///
/// Such a transaction completes at once, as for any deleted topic. With it the shard stores a prepared transaction
/// under an id of its own, for one topic id and one producer. Its markers are sent after the undelete, and it is
/// dropped
/// with the purge. Pure.
final class ParkedEnds {
    private static final String PREFIX = "__moldau_parked~";
    /// The controller dates the deletion and the coordinator the transaction. An end that is parked needlessly costs
    /// one more marker.
    private static final long CLOCK_SKEW_MS = 60_000;

    private static final int MAX_UNDATED = 4;

    private ParkedEnds() {}

    static boolean isParked(String transactionalId) {
        return transactionalId.startsWith(PREFIX);
    }

    private static String id(Uuid topicId, long producerId) {
        return PREFIX + topicId + "~" + producerId;
    }

    /// What to park for a transaction that completes, by id: an entry for each topic that was deleted meanwhile under
    /// one of the transaction's topic names.
    ///
    /// @param whenSent the trash when the transaction's own markers were handed to the sender
    static Map<String, TransactionState> of(TransactionState prepared, TrashImage whenSent, MetadataImage image) {
        if (image.trash().formerNames().isEmpty()) {
            return Map.of();
        }
        var partitions = new LinkedHashMap<String, Set<TopicPartition>>();
        var candidates = new HashMap<String, List<Uuid>>();
        for (TopicPartition partition : prepared.partitions()) {
            for (Uuid topicId : candidates.computeIfAbsent(
                    partition.topic(), name -> candidates(name, prepared.startMs(), whenSent, image))) {
                if (image.liveOrTrashed(topicId, partition.partition()) != null) {
                    partitions
                            .computeIfAbsent(id(topicId, prepared.producerId()), _ -> new LinkedHashSet<>())
                            .add(TrashNames.of(topicId, partition.partition()));
                }
            }
        }
        var parked = new LinkedHashMap<String, TransactionState>();
        partitions.forEach((id, hidden) -> parked.put(
                id,
                new TransactionState(
                        prepared.producerId(),
                        prepared.previousProducerId(),
                        prepared.nextProducerId(),
                        prepared.producerEpoch(),
                        prepared.timeoutMs(),
                        prepared.status(),
                        hidden,
                        prepared.startMs(),
                        prepared.updateMs(),
                        prepared.clientVersion())));
        return parked;
    }

    /// The topics that may have had this name during a transaction. The last ones that were in the trash while
    /// its markers were sent count whatever the clocks say; that costs one entry for each producer.
    private static List<Uuid> candidates(String name, long startMs, TrashImage whenSent, MetadataImage image) {
        var newestFirst = image.trash().formerNames().of(name).entrySet().stream()
                .sorted(Map.Entry.<Uuid, Long>comparingByValue().reversed())
                .toList();
        var found = new ArrayList<Uuid>();
        for (var deletion : newestFirst) {
            boolean missedMarkers = whenSent.contains(deletion.getKey())
                    || !deletion.getValue()
                            .equals(whenSent.formerNames().of(name).get(deletion.getKey()));
            if (deletion.getValue() >= startMs - CLOCK_SKEW_MS || (found.size() < MAX_UNDATED && missedMarkers)) {
                found.add(deletion.getKey());
            }
        }
        return found;
    }

    /// Whether one of the partitions still lacks a marker of this producer, which would end its next transaction too.
    static boolean blocks(long producerId, Set<TopicPartition> added, MetadataImage image, Predicate<String> exists) {
        if (image.trash().formerNames().isEmpty()) {
            return false;
        }
        for (TopicPartition partition : added) {
            TopicImage topic = image.topics().topic(partition.topic());
            if (topic != null
                    && image.trash().formerNames().byId().containsKey(topic.id())
                    && exists.test(id(topic.id(), producerId))) {
                return true;
            }
        }
        return false;
    }
}
