package io.moldau.broker.api.data;

import io.moldau.broker.replica.Partition;
import io.moldau.log.AppendOutcome;
import io.moldau.metadata.image.MetadataImage;
import java.util.Map;

/// A client counts sequences by topic name, and the log by topic. After an undelete under another name, a producer
/// that kept running starts at 0 again, and its new batches look like retries of its first ones.
final class FalseDuplicates {
    static final String MESSAGE = "This producer has used these sequences before the topic was undeleted under another"
            + " name. It needs a new epoch; restart it if it does not get one by itself.";

    private FalseDuplicates() {}

    /// A retry has the timestamp of the stored batch. With LogAppendTime only the clocks can tell.
    static boolean isOfFormerName(AppendOutcome.Duplicate duplicate, Partition partition, MetadataImage image) {
        Map<String, Long> deletedMs = image.trash().formerNames().byId().get(partition.topicId());
        return deletedMs != null
                && deletedMs.entrySet().stream()
                        .filter(it ->
                                !it.getKey().equals(partition.topicPartition().topic()))
                        .anyMatch(it -> duplicate.logAppendTimeMs() < 0
                                ? duplicate.createTimeDiffers()
                                : duplicate.logAppendTimeMs() <= it.getValue());
    }
}
