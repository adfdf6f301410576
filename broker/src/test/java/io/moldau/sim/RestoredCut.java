package io.moldau.sim;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedStalePartition;
import io.moldau.metadata.message.SavedTopic;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/// A cut that a seed restores after its run.
///
/// @param original the cluster that has stored it, whose checkers know what the clients saw
/// @param objects the store at some time when it had the cut
/// @param starts the log start of each partition
/// @param ends up to where it is restored
/// @param stale the partitions that end before the cut
record RestoredCut(
        SimulatedCluster original,
        SimulatedStore objects,
        CutName name,
        Map<TopicIdPartition, Long> starts,
        Map<TopicIdPartition, Integer> ends,
        Set<TopicPartition> stale) {

    static RestoredCut of(SimulatedCluster original, SimulatedStore objects, CutName name) throws StoreException {
        SavedCut cut = new BackupStore(objects).read(name);
        Map<TopicIdPartition, Integer> ends = new LinkedHashMap<>();
        Map<TopicIdPartition, Long> starts = new LinkedHashMap<>();
        Set<TopicPartition> stale = new HashSet<>();
        cut.getStaleList()
                .forEach(it ->
                        stale.add(idOf(cut, it.getTopicId(), it.getPartition()).topicPartition()));
        for (SavedChain chain : cut.getChainsList()) {
            TopicIdPartition id = idOf(cut, chain.getTopicId(), chain.getPartition());
            boolean isDropped = id.topic().equals(TransactionsTopic.NAME) && stale.contains(id.topicPartition());
            starts.put(id, chain.getStartOffset());
            ends.put(id, isDropped ? 0 : Math.toIntExact(chain.getEndOffset()));
        }
        return new RestoredCut(original, objects, name, starts, ends, stale);
    }

    private static TopicIdPartition idOf(SavedCut cut, Id topicId, int partition) {
        SavedTopic topic = cut.getTopicsList().stream()
                .filter(it -> it.getId().equals(topicId))
                .findFirst()
                .orElseThrow();
        return new TopicIdPartition(MetadataRecords.uuid(topicId), new TopicPartition(topic.getName(), partition));
    }

    /// As if some partitions had not been copied since an earlier cut, or never. Outages that long are rare in a run.
    RestoredCut withStalePartitions(SplittableRandom random) throws StoreException {
        SimulatedStore changed = objects.snapshot();
        var store = new BackupStore(changed);
        List<CutName> earlier = store.cuts().stream()
                .filter(it -> it.source().equals(name.source()) && it.timeMs() < name.timeMs())
                .toList();
        SavedCut before = earlier.isEmpty() || random.nextInt(4) == 0
                ? SavedCut.getDefaultInstance()
                : store.read(random.nextBoolean() ? earlier.getLast() : earlier.get(random.nextInt(earlier.size())));
        SavedCut whole = store.read(name);
        SavedCut.Builder cut = whole.toBuilder();
        for (int i = 0; i < whole.getChainsCount(); i++) {
            Id topicId = whole.getChains(i).getTopicId();
            int partition = whole.getChains(i).getPartition();
            TopicIdPartition id = idOf(whole, topicId, partition);
            if (random.nextInt(3) > 0 || stale.contains(id.topicPartition())) {
                continue;
            }
            cut.setChains(
                    i,
                    before.getChainsList().stream()
                            .filter(it -> it.getTopicId().equals(topicId) && it.getPartition() == partition)
                            .findFirst()
                            .orElse(SavedChain.newBuilder()
                                    .setTopicId(topicId)
                                    .setPartition(partition)
                                    .setLastEpoch(-1)
                                    .build()));
            cut.addStale(SavedStalePartition.newBuilder()
                    .setTopicId(topicId)
                    .setPartition(partition)
                    .setCause("It had no leader."));
        }
        if (cut.getStaleCount() == stale.size()) {
            return this;
        }
        store.delete(BackupStore.CUTS, name);
        store.write(BackupStore.CUTS, name.asIncomplete(), cut.build());
        return of(original, changed, name.asIncomplete());
    }

    /// 0 if the cut lacks the partition.
    int end(TopicPartition partition) {
        return ends.entrySet().stream()
                .filter(it -> it.getKey().topicPartition().equals(partition))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /// What the restore makes of a group's offset in that partition.
    long lowered(TopicPartition partition, long offset) {
        return stale.contains(partition) ? Math.min(offset, end(partition)) : offset;
    }

    boolean isStale(String topic) {
        return stale.stream().anyMatch(it -> it.topic().equals(topic));
    }
}
