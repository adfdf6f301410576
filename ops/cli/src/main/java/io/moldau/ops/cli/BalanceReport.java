package io.moldau.ops.cli;

import com.google.protobuf.Message;
import io.moldau.metadata.message.BalanceStatusResponse;
import io.moldau.metadata.message.BrokerLoad;
import io.moldau.metadata.message.DrainBlocker;
import io.moldau.metadata.message.MoveStatus;
import io.moldau.ops.report.TextTable;
import io.moldau.ops.report.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The balancer's status as text and as JSON.
record BalanceReport(BalanceStatusResponse status) {

    /// Whether nothing more will move unless the cluster or the mode changes.
    boolean isAtRest() {
        return Set.of("off", "advising", "balanced").contains(status.getState());
    }

    /// One line.
    String progress() {
        return switch (status.getState()) {
            case "moving" ->
                "Moving: " + status.getRunningCount() + " running, " + status.getPlannedCount() + " planned, "
                        + status.getCompletedCount() + " done; "
                        + Words.bytes(status.getRunningBytesLeft() + status.getPlannedBytes())
                        + " left to copy, at up to " + rate(status.getThrottleBytesPerSecond()) + " for each broker."
                        + (status.getPausedReason().isEmpty()
                                ? ""
                                : " Moves for balance wait: " + status.getPausedReason() + ".");
            case "paused" -> "Paused: " + status.getPausedReason() + ".";
            case "planning" -> "Waiting for the next plan.";
            case "advising" ->
                "Advises " + Words.count(status.getPlannedCount(), "move")
                        + ". To have them made: moldau configs set broker default moldau.balance.mode=on";
            case "balanced" -> "No move is needed, or allowed in this mode.";
            case "off" -> "Only drains move replicas.";
            default -> status.getState();
        };
    }

    String statusText() {
        var parts = new ArrayList<String>();
        parts.add("Mode " + status.getMode() + ". " + progress());
        parts.add(brokers());
        if (status.getRunningCount() > 0) {
            parts.add("Running:\n" + moves(status.getRunningMovesList(), status.getRunningCount(), true));
        }
        if (status.getPlannedCount() > 0) {
            parts.add("Planned:\n" + moves(status.getPlannedMovesList(), status.getPlannedCount(), false));
        }
        return withNotes(parts);
    }

    String planText() {
        var parts = new ArrayList<String>();
        if (status.getPlannedCount() == 0) {
            parts.add("No move is needed.");
        } else {
            parts.add(moves(status.getPlannedMovesList(), status.getPlannedCount(), false));
            parts.add(Words.count(status.getPlannedCount(), "move") + ", " + Words.bytes(status.getPlannedBytes())
                    + " to copy. The mode is " + status.getMode() + ".");
        }
        if (!status.getPausedReason().isEmpty()) {
            parts.add("The balancer is paused, and may plan differently afterwards: " + status.getPausedReason() + ".");
        }
        return withNotes(parts);
    }

    private String withNotes(List<String> parts) {
        for (DrainBlocker blocker : status.getBlockersList()) {
            parts.add(Words.count(blocker.getReplicas(), "replica") + " cannot leave broker " + blocker.getBrokerId()
                    + " (" + String.join(", ", blocker.getPartitionsList())
                    + (blocker.getReplicas() > blocker.getPartitionsCount() ? ", ..." : "") + "). "
                    + blocker.getReason());
        }
        if (status.getHeldPartitions() > 0) {
            parts.add("Assigned manually, and left alone for moldau.balance.manual.hold.ms: "
                    + Words.count(status.getHeldPartitions(), "partition") + ".");
        }
        return String.join("\n\n", parts);
    }

    private String brokers() {
        var table = new TextTable(
                "BROKER",
                "STATE",
                "RACK",
                "LEADERS",
                "REPLICAS",
                "SIZE",
                "WRITES/S",
                "LEADING/S",
                "DISK USED",
                "FSYNC");
        for (BrokerLoad broker : status.getBrokersList()) {
            long disk = broker.getDiskTotalBytes();
            // The only broker sends no reports.
            boolean known = status.getBrokersList().stream().anyMatch(BrokerLoad::getReporting);
            table.row(
                    broker.getBrokerId(),
                    broker.getState() + (broker.getSlow() ? ", slow" : ""),
                    broker.getRack().isEmpty() ? "-" : broker.getRack(),
                    broker.getLeaders(),
                    broker.getReplicas(),
                    known ? Words.bytes(broker.getBytes()) : "-",
                    known ? Words.bytes(broker.getWriteBytesPerSecond()) : "-",
                    known ? Words.bytes(broker.getLeaderBytesPerSecond()) : "-",
                    disk == 0 ? "-" : percent(disk - broker.getDiskFreeBytes(), disk),
                    broker.getDiskLatencyMicros() == 0
                            ? "-"
                            : String.format(Locale.ROOT, "%.1f ms", broker.getDiskLatencyMicros() / 1000.0));
        }
        return table.toString();
    }

    private static String moves(List<MoveStatus> moves, int count, boolean running) {
        var table = running
                ? new TextTable("PARTITION", "FROM", "TO", "BYTES", "COPIED", "REASON")
                : new TextTable("PARTITION", "FROM", "TO", "BYTES", "GOAL", "REASON");
        for (MoveStatus move : moves) {
            table.row(
                    move.getTopic() + "-" + move.getPartition(),
                    ids(move.getFromList()),
                    ids(move.getToList()),
                    Words.bytes(move.getBytes()),
                    running ? percent(move.getCopiedBytes(), move.getBytes()) : move.getGoal(),
                    move.getReason());
        }
        return table
                + (count > moves.size() ? "\n... and " + (count - moves.size()) + " more; --limit shows them." : "");
    }

    private static String ids(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static String percent(long part, long whole) {
        return whole == 0 ? "-" : Math.round(100.0 * part / whole) + " %";
    }

    private static String rate(long bytesPerSecond) {
        return Words.bytes(bytesPerSecond) + "/s";
    }

    /// Every field of the response, also those at their default, under its name in camel case.
    Map<String, Object> json() {
        return json(status);
    }

    private static Map<String, Object> json(Message message) {
        Map<String, Object> json = new LinkedHashMap<>();
        message.getDescriptorForType()
                .getFields()
                .forEach(field -> json.put(field.getJsonName(), value(message.getField(field))));
        return json;
    }

    private static Object value(Object value) {
        return switch (value) {
            case Message message -> json(message);
            case List<?> list -> list.stream().map(BalanceReport::value).toList();
            default -> value;
        };
    }
}
