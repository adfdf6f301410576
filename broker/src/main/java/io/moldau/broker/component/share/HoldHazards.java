package io.moldau.broker.component.share;

import io.moldau.broker.component.share.ShareStarts.Verdict;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Keeps a hazard raised for each group that retention or compaction waits for. Owned by the maintenance thread.
final class HoldHazards {
    private static final int MAX_NAMED = 5;

    /// No group has this id.
    private static final String COORDINATORS = "";

    record Hold(String topic, Verdict reason) {}

    private final Hazards hazards;
    private Set<String> raised = Set.of();

    HoldHazards(Hazards hazards) {
        this.hazards = hazards;
    }

    void update(Collection<Hold> holds) {
        Map<String, SortedSet<String>> topics = new TreeMap<>();
        for (Hold hold : holds) {
            Set<String> subjects = hold.reason() instanceof Verdict.Known known ? known.groups() : Set.of(COORDINATORS);
            subjects.forEach(
                    it -> topics.computeIfAbsent(it, _ -> new TreeSet<>()).add(hold.topic()));
        }
        raised.stream().filter(it -> !topics.containsKey(it)).forEach(it -> hazards.clear(Hazard.RETENTION_HELD, it));
        topics.forEach((subject, held) -> hazards.raise(Hazard.RETENTION_HELD, subject, text(subject, held)));
        raised = topics.keySet();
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
                        + " consumers or raise the retention. If the group is no longer needed, delete it. If it no"
                        + " longer reads a topic, stop its consumers and run 'kafka-share-groups.sh --delete-offsets' for that topic.";
    }
}
