package io.moldau.sim;

import io.moldau.broker.backup.CutName;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.log.store.SimulatedStore;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedTopic;
import io.moldau.metadata.record.MetadataRecords;
import java.util.LinkedHashMap;
import java.util.Map;

/// A cut that a seed restores after its run.
///
/// @param original the cluster that has stored it, whose checkers know what the clients saw
/// @param objects the store at some time when it had the cut
/// @param ends where each partition ends in the cut
record RestoredCut(
        SimulatedCluster original, SimulatedStore objects, CutName name, Map<TopicIdPartition, Integer> ends) {

    static RestoredCut of(SimulatedCluster original, SimulatedStore objects, CutName name, SavedCut cut) {
        Map<TopicIdPartition, Integer> ends = new LinkedHashMap<>();
        for (SavedTopic topic : cut.getTopicsList()) {
            for (SavedChain chain : cut.getChainsList()) {
                if (chain.getTopicId().equals(topic.getId())) {
                    var partition = new TopicPartition(topic.getName(), chain.getPartition());
                    ends.put(
                            new TopicIdPartition(MetadataRecords.uuid(topic.getId()), partition),
                            Math.toIntExact(chain.getEndOffset()));
                }
            }
        }
        return new RestoredCut(original, objects, name, ends);
    }

    /// 0 if the cut lacks the partition.
    int end(TopicPartition partition) {
        return ends.entrySet().stream()
                .filter(it -> it.getKey().topicPartition().equals(partition))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }
}
