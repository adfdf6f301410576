package io.moldau.ops.cli;

import io.moldau.ops.report.QuorumReport;
import io.moldau.ops.report.QuorumReport.Quorum;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `moldau quorum status`: who leads, who votes, who follows, and how far each is.
@Command(
        name = "status",
        description = {
            "Shows the quorum's leader, voters and observers, and the lag of each.",
            "",
            "LAG counts the metadata log entries that the leader has and the member lacks."
        },
        footer = {
            "",
            "Examples:",
            "  moldau quorum status",
            "  moldau quorum status --bootstrap-controller controller1:9093 --json"
        })
final class QuorumStatusCommand implements Callable<Integer> {

    private final ToolContext context;

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    QuorumStatusCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        try (Cluster cluster = context.clusters().apply(options.properties())) {
            var report = report(cluster, context);
            context.print(options.json(), report.json(), report.text());
        }
        return 0;
    }

    static QuorumReport report(Cluster cluster, ToolContext context) {
        Quorum quorum = cluster.quorum();
        // All times are by the leader's clock, which it reports as its own last fetch.
        long nowMs = quorum.voters().stream()
                .filter(voter -> voter.id() == quorum.leaderId())
                .flatMapToLong(leader -> leader.lastFetchMs().stream())
                .findFirst()
                .orElseGet(context.time()::milliseconds);
        return QuorumReport.of(cluster.id(), quorum, cluster.controllers(), nowMs);
    }
}
