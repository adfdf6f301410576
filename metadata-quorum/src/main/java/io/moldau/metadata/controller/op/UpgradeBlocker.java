package io.moldau.metadata.controller.op;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A node that keeps `moldau.version` from rising.
///
/// UpdateFeatures has only a message for a refusal, so blockers travel as its lines, one each, and `moldau
/// upgrade` reads them back. Releases of level 0 name their first blocker in the same words, on the first line.
///
/// @param reason completes a sentence whose subject is the node; without a full stop
/// @param remedy whole sentences; empty from a release of level 0
public record UpgradeBlocker(boolean controller, int nodeId, String reason, String remedy) {

    /// Keeps the message well below the 32,767 bytes of a string in the protocol.
    private static final int MAX_LINES = 80;

    private static final String MORE = "More nodes block.";
    private static final Pattern LINE = Pattern.compile("(Controller|Broker) (\\d{1,10}) ([^.\\n]+)\\. ?(.*)");

    /// The end of a refusal's message.
    static String lines(List<UpgradeBlocker> blockers) {
        return blockers.stream().limit(MAX_LINES).map(blocker -> "\n" + blocker).collect(Collectors.joining())
                + (blockers.size() > MAX_LINES ? "\n" + MORE : "");
    }

    /// Those that a refusal's message names.
    public static List<UpgradeBlocker> namedIn(String refusal) {
        return LINE.matcher(refusal)
                .results()
                .map(line -> new UpgradeBlocker(
                        line.group(1).equals("Controller"),
                        Integer.parseInt(line.group(2)),
                        line.group(3),
                        line.group(4)))
                .toList();
    }

    /// Whether no other node blocks than those that the message names.
    public static boolean namesAll(String refusal) {
        return refusal.contains("\n") && !refusal.endsWith(MORE);
    }

    @Override
    public String toString() {
        return ((controller ? "Controller " : "Broker ") + nodeId + " " + reason + ". " + remedy).strip();
    }
}
