package io.moldau.broker.backup;

import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.record.Id;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The partitions of an incomplete cut that lack records which they had at its time.
///
/// The chain of such a partition starts after the gap, so every release can restore it, and has no `complete_ms`.
public record CutGaps(long timeMs, List<String> partitions) {
    private static final int MAX_NAMED = 3;

    public static CutGaps of(CutName name, SavedCut cut) {
        Map<Id, String> topics = new HashMap<>();
        cut.getTopicsList().forEach(topic -> topics.put(topic.getId(), topic.getName()));
        return new CutGaps(
                name.timeMs(),
                cut.getChainsList().stream()
                        .filter(chain -> name.isIncomplete() && chain.getCompleteMs() == 0)
                        .map(chain -> topics.get(chain.getTopicId()) + "-" + chain.getPartition())
                        .sorted()
                        .toList());
    }

    public boolean isEmpty() {
        return partitions.isEmpty();
    }

    /// Short enough for the controller's record of a problem.
    public String describe() {
        int named = Math.min(partitions.size(), MAX_NAMED);
        return "The cut of " + Instant.ofEpochMilli(timeMs) + " is incomplete: records of "
                + String.join(", ", partitions.subList(0, named))
                + (named < partitions.size() ? " and " + (partitions.size() - named) + " more" : "")
                + " were deleted before they were copied.";
    }
}
