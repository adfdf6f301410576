package io.moldau.ops.cli;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.op.UpgradeBlocker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/// `moldau upgrade`: the cluster's level of `moldau.version`.
@Command(
        name = "upgrade",
        description = "Shows the progress of an upgrade, and finalizes it.",
        footer = {"", "Examples:", "  moldau upgrade status", "  moldau upgrade finalize"})
final class UpgradeCommand {

    @Command(
            name = "status",
            description = {
                "Shows the cluster's level of moldau.version, what each node supports, and which nodes block the next level.",
                "",
                "A node that is down blocks, since it may come back with an older release. LEVELS is what"
                        + " the node has just reported; a dedicated controller reports it only with"
                        + " --bootstrap-controller."
            },
            footer = {
                "",
                "Examples:",
                "  moldau upgrade status",
                "  moldau upgrade status --bootstrap-server broker1:9092 --json"
            })
    static final class Status extends ClusterCommand {

        Status(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            UpgradeReport report = UpgradeReport.of(cluster.versions());
            print(report.json(), report.text());
            return DONE;
        }
    }

    @Command(
            name = "finalize",
            description = {
                "Raises moldau.version to the level of the new release, once every node runs it.",
                "",
                "Nodes then write formats that the previous release cannot read. The level never goes"
                        + " down, so there is no rollback afterwards. Needs ALTER on the cluster."
            },
            footer = {
                "",
                "Examples:",
                "  moldau upgrade finalize",
                "  moldau upgrade finalize --bootstrap-server broker1:9092"
            })
    static final class Finalize extends ClusterCommand {

        Finalize(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            Versions versions = cluster.versions();
            UpgradeReport report = UpgradeReport.of(versions);
            int level = report.targetLevel();
            if (!report.isFinalized()) {
                refuseIfBlocked(report);
                // Also after a refusal that names no node: the controller decides, and audits a denied request.
                versions.finalizeLevel(level);
            }
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("previousLevel", report.survey().finalizedLevel());
            json.put("finalizedLevel", level);
            print(
                    json,
                    "Level " + level + " of " + MoldauVersion.FEATURE
                            + (report.isFinalized() ? " was finalized already." : " is finalized."));
            return DONE;
        }

        private static void refuseIfBlocked(UpgradeReport report) {
            List<UpgradeBlocker> blockers = report.blockers();
            if (!blockers.isEmpty()) {
                throw new ToolException(
                        "Level " + report.targetLevel() + " cannot be finalized; these nodes block it: "
                                + blockers.stream()
                                        .map(blocker -> Integer.toString(blocker.nodeId()))
                                        .distinct()
                                        .collect(Collectors.joining(", "))
                                + ".",
                        blockers.getFirst() + " 'moldau upgrade status' has the remedy for each node.");
            }
        }
    }
}
