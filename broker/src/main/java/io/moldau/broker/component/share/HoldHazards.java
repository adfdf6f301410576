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
        SortedSet<String> unknownGroups = new TreeSet<>();
        for (Hold hold : holds) {
            Set<String> subjects = hold.reason() instanceof Verdict.Known known ? known.groups() : Set.of(COORDINATORS);
            subjects.forEach(
                    it -> topics.computeIfAbsent(it, _ -> new TreeSet<>()).add(hold.topic()));
            if (hold.reason() instanceof Verdict.Unknown unknown) {
                unknownGroups.addAll(unknown.groups());
            }
        }
        var texts = new TreeMap<String, String>();
        topics.forEach((subject, held) -> texts.put(
                subject,
                "Retention or compaction of " + names(held) + " waits for "
                        + (subject.equals(COORDINATORS) ? coordinator(unknownGroups) : queue(subject))));
        return texts;
    }

    private static String names(SortedSet<String> all) {
        return String.join(", ", all.stream().limit(MAX_NAMED).toList())
                + (all.size() > MAX_NAMED ? " and others" : "");
    }

    private static String coordinator(SortedSet<String> groups) {
        return "a share coordinator, which may know of a work queue's unfinished records. Disk use grows."
                + " Bring all partitions of __share_group_state online, with leaders that this broker can reach."
                + " Until then kafka-delete-records.sh frees space, and gives up the unfinished records that it deletes."
                + " It does not work for a compacted topic, which needs more disk space instead."
                + (groups.isEmpty()
                        ? ""
                        : " Topics that never had moldau.queue.headers wait only for groups with queue settings that"
                                + " read them, or that this broker cannot describe. To give up"
                                + " their records, remove the moldau.share.* settings from the groups " + names(groups)
                                + ", and restart this broker if the hazard stays for over two minutes.");
    }

    private static String queue(String group) {
        return "the unfinished records of the work queue '" + group + "'. Disk use grows, and producers"
                + " are rejected while disk space is low. Check 'moldau queue status', and run the group's"
                + " consumers or raise the retention (for compaction, min.compaction.lag.ms)."
                + " If the group is no longer needed, delete it. If it no longer reads a topic, stop its consumers"
                + " and run 'kafka-share-groups.sh --delete-offsets' for that topic.";
    }
}
