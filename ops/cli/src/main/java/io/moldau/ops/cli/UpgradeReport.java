package io.moldau.ops.cli;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.op.UpgradeBlocker;
import io.moldau.metadata.image.VersionRange;
import io.moldau.ops.report.TextTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// How far an upgrade is: what each node supports, and which nodes block the next level.
///
/// @param targetLevel the highest level that this command or any node supports
/// @param refusal of the active controller; empty if it would finalize the target, or if that is finalized
record UpgradeReport(Versions.Survey survey, int targetLevel, Optional<String> refusal) {

    private static final String UPGRADE = "Restart it with the new release.";

    static UpgradeReport of(Versions versions) {
        Versions.Survey survey = versions.survey();
        int target = Math.max(MoldauVersion.LATEST.level(), survey.finalizedLevel());
        for (Versions.Node node : survey.nodes()) {
            target = node.supported() == null
                    ? target
                    : Math.max(target, node.supported().max());
        }
        return new UpgradeReport(
                survey, target, target > survey.finalizedLevel() ? versions.refusalOf(target) : Optional.empty());
    }

    boolean isFinalized() {
        return survey.finalizedLevel() == targetLevel;
    }

    boolean canFinalize() {
        return !isFinalized() && refusal.isEmpty() && blockers().isEmpty();
    }

    /// Those that the controller names, and those that have said themselves that they are too old. A controller
    /// of level 0 names only one, and goes by registrations, which may be stale.
    List<UpgradeBlocker> blockers() {
        var blockers = new ArrayList<UpgradeBlocker>();
        List<UpgradeBlocker> named = refusal.map(UpgradeBlocker::namedIn).orElse(List.of());
        for (Versions.Node node : survey.nodes()) {
            if (!isFinalized() && node.supported() != null && node.supported().max() < targetLevel) {
                blockers.add(new UpgradeBlocker(
                        !node.broker(),
                        node.id(),
                        "runs a release whose highest level is "
                                + node.supported().max(),
                        UPGRADE));
            }
        }
        Set<Integer> tooOld = blockers.stream().map(UpgradeBlocker::nodeId).collect(Collectors.toSet());
        named.stream()
                .filter(blocker -> !tooOld.contains(blocker.nodeId()))
                .map(UpgradeReport::withRemedy)
                .forEach(blockers::add);
        blockers.sort(Comparator.comparingInt(UpgradeBlocker::nodeId));
        return blockers;
    }

    /// A controller of level 0 gives none.
    private static UpgradeBlocker withRemedy(UpgradeBlocker blocker) {
        return blocker.remedy().isEmpty() && blocker.reason().startsWith("runs a release")
                ? new UpgradeBlocker(blocker.controller(), blocker.nodeId(), blocker.reason(), UPGRADE)
                : blocker;
    }

    private boolean controllerNamesAll() {
        return refusal.map(UpgradeBlocker::namesAll).orElse(true);
    }

    /// Also those that only the controller knows.
    private Collection<Versions.Node> nodes() {
        var nodes = new TreeMap<Integer, Versions.Node>();
        survey.nodes().forEach(node -> nodes.put(node.id(), node));
        for (UpgradeBlocker blocker : blockers()) {
            nodes.putIfAbsent(
                    blocker.nodeId(),
                    new Versions.Node(blocker.nodeId(), !blocker.controller(), blocker.controller(), null));
        }
        return nodes.values();
    }

    private String state(Versions.Node node) {
        if (blockers().stream().anyMatch(blocker -> blocker.nodeId() == node.id())) {
            return "blocks";
        }
        return node.supported() != null || (controllerNamesAll() && !isFinalized()) ? "ready" : "unknown";
    }

    private static List<String> roles(Versions.Node node) {
        return node.broker() && node.controller()
                ? List.of("broker", "controller")
                : List.of(node.broker() ? "broker" : "controller");
    }

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("finalizedLevel", survey.finalizedLevel());
        json.put("targetLevel", targetLevel);
        json.put("canFinalize", canFinalize());
        json.put("nodes", nodes().stream().map(this::json).toList());
        json.put("blockers", blockers().stream().map(UpgradeReport::json).toList());
        json.put("refusal", refusal.orElse(null));
        return json;
    }

    private Map<String, Object> json(Versions.Node node) {
        VersionRange supported = node.supported();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", node.id());
        json.put("roles", roles(node));
        json.put("minLevel", supported == null ? null : (int) supported.min());
        json.put("maxLevel", supported == null ? null : (int) supported.max());
        json.put("state", state(node));
        return json;
    }

    private static Map<String, Object> json(UpgradeBlocker blocker) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", blocker.nodeId());
        json.put("role", blocker.controller() ? "controller" : "broker");
        json.put("reason", blocker.reason());
        json.put("remedy", blocker.remedy());
        return json;
    }

    String text() {
        var table = new TextTable("NODE", "ROLES", "LEVELS", "STATE");
        for (Versions.Node node : nodes()) {
            VersionRange supported = node.supported();
            String levels = supported == null ? "-" : levels(supported);
            table.row(node.id(), String.join(", ", roles(node)), levels, state(node));
        }
        return "Finalized level of " + MoldauVersion.FEATURE + ": " + survey.finalizedLevel() + "\n\n"
                + table.toString().stripTrailing() + "\n\n" + verdict();
    }

    private static String levels(VersionRange range) {
        return range.min() == range.max() ? Short.toString(range.min()) : range.min() + " to " + range.max();
    }

    private String verdict() {
        if (isFinalized()) {
            return "There is nothing to finalize.";
        }
        if (canFinalize()) {
            return "All nodes support level " + targetLevel
                    + ". 'moldau upgrade finalize' raises the level; after that there is no rollback.";
        }
        if (blockers().isEmpty()) {
            return "No node is known to block level " + targetLevel + ". " + refusal.orElse("");
        }
        var lines = new ArrayList<>(List.of("Level " + targetLevel + " cannot be finalized yet."));
        blockers().forEach(blocker -> lines.add("  " + blocker));
        if (!controllerNamesAll()) {
            lines.add("Further nodes may block. "
                    + refusal.filter(text -> UpgradeBlocker.namedIn(text).isEmpty())
                            .orElse("The active controller has not named all of them."));
        }
        return String.join("\n", lines);
    }
}
