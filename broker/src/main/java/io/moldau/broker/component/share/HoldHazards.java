package io.moldau.broker.component.share;

import io.moldau.broker.component.share.ShareStarts.Verdict;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Describes a hazard for each group that retention or compaction waits for. Pure.
final class HoldHazards {
    private static final int MAX_NAMED = 5;

    /// No group has this id.
    private static final String COORDINATORS = "";

    record Hold(String topic, Verdict reason) {}

    private HoldHazards() {}

    /// By subject.
    static Map<String, String> texts(Collection<Hold> holds) {
        Map<String, SortedSet<String>> topics = new TreeMap<>();
        for (Hold hold : holds) {
            Set<String> subjects = hold.reason() instanceof Verdict.Known known ? known.groups() : Set.of(COORDINATORS);
            subjects.forEach(
                    it -> topics.computeIfAbsent(it, _ -> new TreeSet<>()).add(hold.topic()));
        }
        var texts = new TreeMap<String, String>();
        topics.forEach((subject, held) -> texts.put(subject, text(subject, held)));
        return texts;
    }

    private static String text(String subject, SortedSet<String> topics) {
        String cause = "Retention or compaction of "
                + String.join(", ", topics.stream().limit(MAX_NAMED).toList())
                + (topics.size() > MAX_NAMED ? " and other topics" : "") + " waits for ";
        return subject.equals(COORDINATORS)
                ? cause + "a share coordinator, which may know of a work queue's unfinished records. Disk use grows."
                        + " Bring all partitions of __share_group_state online, with leaders that this broker can reach."
                : cause + "the unfinished records of the work queue '" + subject + "'. Disk use grows, and producers"
                        + " are rejected while disk space is low. Check 'moldau queue status', and run the group's"
                        + " consumers or raise the retention (for compaction, min.compaction.lag.ms)."
                        + " If the group is no longer needed, delete it. If it no"
                        + " longer reads a topic, stop its consumers and run 'kafka-share-groups.sh --delete-offsets' for that topic.";
    }
}
