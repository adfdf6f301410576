package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.metadata.controller.op.QueueCalls;
import io.moldau.metadata.message.QueueStatusRequest.Target;
import io.moldau.metadata.message.QueueStatusResponse.Result;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.report.QueueReport;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `moldau queue status`
@Command(
        name = "status",
        description = {
            "Counts the records of a share group by state, and shows the age of the oldest unfinished one.",
            "",
            "BLOCKED records wait for an earlier one with their key. DEAD and EXPIRED count since the group began."
                    + " Exits with 1 if the figures of a partition are missing.",
            "",
            "It needs DESCRIBE on the group and on its topics. A topic without that permission is left out, or fails the command while members read it."
        },
        footer = {"", "Examples:", "  moldau queue status workers", "  moldau queue status workers --json"})
final class QueueStatusCommand extends ClusterCommand {
    private static final int INCOMPLETE = 1;

    @Parameters(paramLabel = "GROUP", description = "The share group.")
    private String id = "";

    QueueStatusCommand(ToolContext context) {
        super(context);
    }

    private GroupReport.Group describe(Cluster cluster) {
        try {
            return cluster.group(id);
        } catch (ToolException e) {
            throw switch (e.getCause()) {
                case GroupAuthorizationException _ ->
                    NeededAcl.onGroup(AclOperation.DESCRIBE, id).missing();
                // The cluster does not reveal which topic.
                case TopicAuthorizationException _ ->
                    new ToolException(
                            "Not authorized: this needs DESCRIBE on every topic that the members of group " + id
                                    + " read.",
                            e.remedy());
                case null, default -> e;
            };
        }
    }

    @Override
    int run(Cluster cluster) {
        GroupReport.Group group = describe(cluster);
        if (!group.type().equals("share")) {
            throw new ToolException(
                    "The group '" + id + "' is a " + group.type() + " group, not a share group.",
                    "'moldau groups describe' shows its lag.");
        }
        List<TopicPartition> partitions = QueueReport.partitionsOf(group);
        List<Target> targets =
                partitions.stream().map(it -> QueueCalls.target(id, it)).toList();
        List<Result> results = QueueCalls.requests(targets, false).stream()
                .flatMap(request -> cluster.operate(QueueCalls.STATUS, request).getResultsList().stream())
                .toList();
        var report = new QueueReport(id, partitions, results);
        print(report.json(), report.text());
        return report.hasErrors() ? INCOMPLETE : DONE;
    }
}
