package io.moldau.ops.recovery;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.recovery.RecoverySource;
import io.moldau.metadata.recovery.RecoverySources;
import io.moldau.metadata.recovery.Rehearsal;
import io.moldau.ops.report.TextTable;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What `moldau quorum recover` prints, as text and as JSON. Pure.
///
/// @param missingCopies brokers that are waited for, but whose copy was not read
/// @param recovered null in a dry run
/// @param kept where the previous metadata log is now; null if there was none
public record RecoveryPrintout(
        int nodeId,
        RecoverySources sources,
        RecoveryRisks risks,
        SortedSet<Integer> missingCopies,
        SortedSet<Integer> withoutBrokers,
        @Nullable MetadataImage recovered,
        @Nullable Path kept) {

    private static final int MOST_NAMED = 20;

    public Map<String, Object> json() {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("recovered", recovered != null);
        value.put("clusterId", sources.newest().image().cluster().clusterId().toString());
        value.put("nodeId", nodeId);
        value.put("sources", sources.all().stream().map(this::json).toList());
        value.put("missingCopies", List.copyOf(missingCopies));
        value.put("withoutBrokers", List.copyOf(withoutBrokers));
        value.put("unknownTopics", risks.unknownTopics());
        value.put("reassignments", risks.reassignments());
        value.put("partitionsOfSkippedBrokers", risks.abandoned());
        value.put("acls", risks.acls());
        value.put("users", risks.users());
        value.put("delegationTokens", risks.delegationTokens());
        value.put("warnings", risks.warnings());
        if (recovered != null) {
            value.put("incarnation", recovered.cluster().incarnation().toString());
        }
        if (kept != null) {
            value.put("keptDirectory", kept.toString());
        }
        return value;
    }

    private Map<String, Object> json(RecoverySource source) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("path", source.name());
        row.put("kind", kind(source));
        row.put("nodeId", source.nodeId());
        row.put("term", source.term());
        row.put("offset", source.image().offset());
        row.put("timestampMs", source.image().provenance().timestampMs());
        row.put("used", isUsed(source));
        return row;
    }

    @SuppressWarnings("ReferenceEquality") // Comparing images is slow, and a file may be named twice.
    private boolean isUsed(RecoverySource source) {
        return source == sources.newest();
    }

    public String text() {
        var table = new TextTable("SOURCE", "OF", "TERM", "OFFSET", "LAST ENTRY", "USED");
        for (RecoverySource source : sources.all()) {
            table.row(
                    source.name(),
                    kind(source) + (source.nodeId() < 0 ? "" : " " + source.nodeId()),
                    source.term(),
                    source.image().offset(),
                    lastEntry(source),
                    isUsed(source) ? "yes" : "no");
        }
        var text = new StringBuilder(table.toString().stripTrailing()).append("\n\n");
        risks.warnings()
                .forEach(warning -> text.append("Warning: ").append(warning).append(".\n"));
        text.append(risks.warnings().isEmpty() ? "" : "\n").append(losses()).append('\n');
        return text.append(recovered == null ? dryRun() : nextSteps()).toString();
    }

    private String losses() {
        var text = new StringBuilder(
                "Changes after offset " + sources.newest().image().offset() + " (" + lastEntry(sources.newest())
                        + ") are lost, if there were any:\n");
        text.append(
                        "  Topics: new ones are missing and their logs are set aside; deleted ones return; settings revert.")
                .append(" Known to be missing: ")
                .append(some(risks.unknownTopics()))
                .append(".\n  Moves: replicas return to their earlier brokers, and the moved logs are set aside.")
                .append(" Under way: ")
                .append(some(risks.reassignments()))
                .append(".\n  Access: revoked ACLs, passwords and tokens are valid again. ACLs: ")
                .append(risks.acls())
                .append("; delegation tokens: ")
                .append(risks.delegationTokens())
                .append("; users: ")
                .append(some(risks.users()))
                .append(".\n");
        if (!missingCopies.isEmpty()) {
            text.append("The brokers ")
                    .append(missingCopies)
                    .append(" may have seen such changes, and their copies were not read.\n");
        }
        if (!withoutBrokers.isEmpty()) {
            text.append("Records that only the brokers ")
                    .append(withoutBrokers)
                    .append(" have are lost. They have replicas of: ")
                    .append(some(risks.abandoned()))
                    .append(".\n");
        }
        return text.toString();
    }

    private String dryRun() {
        return "Nothing was changed. With --confirm, node " + nodeId + " becomes the only voter of the quorum."
                + rehearsalNote();
    }

    private String rehearsalNote() {
        Uuid clusterId = sources.newest().image().cluster().clusterId();
        return Rehearsal.isRehearsal(clusterId)
                ? "\nThis is a rehearsal: the node belongs to cluster " + clusterId + " and fences no voter of the"
                        + " original. Use copies only. Convert the brokers' copies with --rehearsal --log-dirs."
                : "";
    }

    private String nextSteps() {
        return "Node " + nodeId + " is the only voter of the recovered quorum."
                + (kept == null ? "" : " Its previous metadata log is kept in " + kept + ".") + "\n"
                + "  1. Start it, with controller.quorum.bootstrap.servers instead of controller.quorum.voters.\n"
                + "  2. Running brokers join by themselves if their settings name its address. Restart the others"
                + " with that address.\n"
                + "  3. Check topics, their settings, ACLs and users. Then run 'moldau quorum recover --finish'.\n"
                + "  4. Start controllers with empty directories and --join, naming this one. Without --join, a former"
                + " first node founds another cluster." + rehearsalNote();
    }

    private static String kind(RecoverySource source) {
        return source.kind().name().toLowerCase(Locale.ROOT);
    }

    private static String lastEntry(RecoverySource source) {
        long timestampMs = source.image().provenance().timestampMs();
        return timestampMs < 0
                ? "time unknown"
                : Instant.ofEpochSecond(timestampMs / 1000).toString();
    }

    private static String some(Collection<String> names) {
        if (names.isEmpty()) {
            return "none";
        }
        return names.stream().limit(MOST_NAMED).collect(Collectors.joining(", "))
                + (names.size() > MOST_NAMED ? " and " + (names.size() - MOST_NAMED) + " more" : "");
    }
}
