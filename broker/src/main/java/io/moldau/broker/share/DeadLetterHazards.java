package io.moldau.broker.share;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// Keeps one hazard raised for each group while the dead letters of any of its partitions are blocked. Thread-safe.
public final class DeadLetterHazards {

    private static final int MAX_CHARS = 1_000;

    private final Hazards hazards;
    private final Map<String, LinkedHashMap<DeadLetterBacklog, String>> reasonsByGroup = new HashMap<>();

    public DeadLetterHazards(Hazards hazards) {
        this.hazards = hazards;
    }

    synchronized void raise(String groupId, DeadLetterBacklog backlog, String reason) {
        var reasons = reasonsByGroup.computeIfAbsent(groupId, _ -> new LinkedHashMap<>());
        reasons.put(backlog, reason);
        report(groupId, reasons.firstEntry().getValue());
    }

    synchronized void clear(String groupId, DeadLetterBacklog backlog) {
        var reasons = reasonsByGroup.get(groupId);
        if (reasons == null || reasons.remove(backlog) == null) {
            return;
        }
        if (reasons.isEmpty()) {
            reasonsByGroup.remove(groupId);
            hazards.clear(Hazard.DEAD_LETTERS_BLOCKED, groupId);
        } else {
            report(groupId, reasons.firstEntry().getValue());
        }
    }

    private void report(String groupId, String reason) {
        String text = "Records of share group '" + printable(groupId)
                + "' stay unfinished because their dead letters cannot be written: " + printable(reason)
                + ". Removing the group's errors.deadletterqueue.topic.name discards these records instead.";
        hazards.raise(Hazard.DEAD_LETTERS_BLOCKED, groupId, text);
    }

    /// Clients choose the names of the group and the topic.
    private static String printable(String text) {
        String shown = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
        return shown.replaceAll("\\p{Cc}", "?");
    }
}
