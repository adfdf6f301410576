package io.moldau.broker.backup;

import io.moldau.broker.metadata.TopicNames;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.record.Id;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The partitions of an incomplete cut that lack records which they had at its time.
///
/// @param overtaken those whose records were deleted before they were copied. Such a chain starts after the gap, so
///     every release can restore it, and has no `complete_ms`
/// @param stale those that could not be copied up to the cut
public record CutGaps(long timeMs, List<String> overtaken, List<Stale> stale) {
    private static final int MAX_NAMED = 3;
    private static final int MAX_DETAILED = 20;

    /// @param completeMs when the cut's records were last all that the partition had; 0 if never
    public record Stale(String topic, int index, long endOffset, long completeMs, String cause) {
        public String partition() {
            return topic + "-" + index;
        }

        private String describe() {
            return partition() + (endOffset == 0 ? " is missing" : " ends at offset " + endOffset)
                    + (completeMs == 0 ? "" : ", and was last complete at " + Instant.ofEpochMilli(completeMs)) + ". "
                    + cause;
        }
    }

    private record Key(Id topicId, int partition) {}

    public static CutGaps of(CutName name, SavedCut cut) {
        Map<Id, String> topics = new HashMap<>();
        cut.getTopicsList().forEach(topic -> topics.put(topic.getId(), topic.getName()));
        Map<Key, String> causes = new HashMap<>();
        cut.getStaleList().forEach(it -> causes.put(new Key(it.getTopicId(), it.getPartition()), it.getCause()));
        var overtaken = new ArrayList<String>();
        var stale = new ArrayList<Stale>();
        for (SavedChain chain : cut.getChainsList()) {
            String topic = String.valueOf(topics.get(chain.getTopicId()));
            String cause = causes.get(new Key(chain.getTopicId(), chain.getPartition()));
            if (cause != null) {
                stale.add(new Stale(topic, chain.getPartition(), chain.getEndOffset(), chain.getCompleteMs(), cause));
            } else if (name.isIncomplete() && chain.getCompleteMs() == 0) {
                overtaken.add(topic + "-" + chain.getPartition());
            }
        }
        overtaken.sort(Comparator.naturalOrder());
        stale.sort(Comparator.comparing(Stale::topic).thenComparingInt(Stale::index));
        return new CutGaps(name.timeMs(), overtaken, stale);
    }

    public boolean isEmpty() {
        return overtaken.isEmpty() && stale.isEmpty();
    }

    /// Of both kinds.
    public List<String> partitions() {
        return Stream.concat(overtaken.stream(), stale.stream().map(Stale::partition))
                .sorted()
                .toList();
    }

    /// Short enough for the controller's record of a problem.
    public String describe() {
        var kinds = new ArrayList<String>();
        if (!stale.isEmpty()) {
            kinds.add(some(stale.stream().map(Stale::partition).toList()) + " could not be copied up to it");
        }
        if (!overtaken.isEmpty()) {
            kinds.add("records of " + some(overtaken) + " were deleted before they were copied");
        }
        return "The cut of " + Instant.ofEpochMilli(timeMs) + " is incomplete: " + String.join("; ", kinds) + ".";
    }

    /// A line for each of the first stale partitions, with its cause.
    public List<String> details() {
        var lines = new ArrayList<>(
                stale.stream().limit(MAX_DETAILED).map(Stale::describe).toList());
        if (stale.size() > MAX_DETAILED) {
            lines.add("'moldau backup list --json' has all " + stale.size() + " stale partitions.");
        }
        return lines;
    }

    /// What a restore loses besides the records.
    public String consequences() {
        String text = "A committed transaction may lack its records in these partitions, and have all others.";
        if (stale.stream().anyMatch(it -> !TopicNames.isInternal(it.topic()))) {
            text += " Group offsets are lowered to their ends.";
        }
        if (isStale(TopicNames.CONSUMER_OFFSETS) || isStale(TopicNames.SHARE_GROUP_STATE)) {
            text +=
                    " Some groups get older offsets or none, and may process records again, or skip them if their reset policy is latest.";
        }
        if (isStale(TopicNames.TRANSACTION_STATE)) {
            text += " A transaction that was being committed at the cut may be aborted in any of its partitions.";
        }
        return text;
    }

    private boolean isStale(String topic) {
        return stale.stream().anyMatch(it -> it.topic().equals(topic));
    }

    /// A sentence on the topics that a cut leaves out on purpose, which are no gaps; empty if there are none.
    public static String exclusions(SavedCut cut) {
        return cut.getExcludedTopicsCount() == 0
                ? ""
                : "By moldau.backup.exclude, the cut of " + Instant.ofEpochMilli(cut.getTimeMs()) + " lacks "
                        + some(cut.getExcludedTopicsList()) + ".";
    }

    /// The first names, and the count of the others.
    private static String some(List<String> names) {
        int named = Math.min(names.size(), MAX_NAMED);
        return String.join(", ", names.subList(0, named))
                + (named < names.size() ? " and " + (names.size() - named) + " more" : "");
    }
}
