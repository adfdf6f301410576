package io.moldau.broker.api.data;

import io.moldau.broker.replica.Partition;
import io.moldau.log.AppendOutcome;
import io.moldau.metadata.image.MetadataImage;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A client counts sequences by topic name, and the log by topic. After an undelete under another name, a producer
/// that kept running starts at 0 again, and its new batches look like retries of its first ones.
///
/// This is an estimate for undeletes below level 14. From that level on, the log knows where the name changed.
final class FalseDuplicates {
    static final String MESSAGE = "This producer has used these sequences before the topic was undeleted under another"
            + " name. It needs a new epoch; restart it if it does not get one by itself.";

    private FalseDuplicates() {}

    /// Whether the stored batch is from before the deletion. Its timestamp alone may be an old event's, and a
    /// different one alone proves nothing either, since some clients give each retry the current time.
    static boolean isOfFormerName(
            AppendOutcome.Duplicate duplicate, String topic, @Nullable Map<String, Long> deletedMs) {
        return deletedMs != null
                && duplicate.otherTimestamp() >= 0
                && deletedMs.entrySet().stream()
                        .anyMatch(it -> !it.getKey().equals(topic) && duplicate.otherTimestamp() <= it.getValue());
    }

    static boolean isOfFormerName(AppendOutcome.Duplicate duplicate, Partition partition, MetadataImage image) {
        return isOfFormerName(
                        duplicate,
                        partition.topicPartition().topic(),
                        image.trash().formerNames().byId().get(partition.topicId()))
                && image.topics().history(partition.topicPartition()).renamedEpoch() == 0;
    }
}
