package io.moldau.ops.cli;

import io.moldau.metadata.controller.op.BalanceCalls;
import io.moldau.metadata.message.BalanceStatusRequest;
import io.moldau.metadata.message.BalanceStatusResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau balance`: what the balancer does and would do.
@Command(
        name = "balance",
        description = {
            "Shows how even the brokers are, and what the balancer is moving.",
            "",
            "The setting moldau.balance.mode decides what it may do: off, advise, leaders or on."
        },
        footer = {
            "",
            "Examples:",
            "  moldau balance status",
            "  moldau balance plan",
            "  moldau configs set broker default moldau.balance.mode=on"
        })
final class BalanceCommand {

    private static final String LIMIT = "The most moves to list, up to 5000. Default: ${DEFAULT-VALUE}.";

    private static BalanceStatusResponse ask(Cluster cluster, boolean freshPlan, int limit) {
        return cluster.operate(
                BalanceCalls.STATUS,
                BalanceStatusRequest.newBuilder()
                        .setFreshPlan(freshPlan)
                        .setMaxMoves(Math.max(1, limit))
                        .build());
    }

    @Command(
            name = "status",
            description = {
                "Shows the balancer's mode, each broker's load, and the running and planned moves with their reasons.",
                "",
                "WRITES/S is what all replicas of a broker receive; LEADING/S is the part that it leads. Needs DESCRIBE"
                        + " on the cluster."
            },
            footer = {
                "",
                "Examples:",
                "  moldau balance status",
                "  moldau balance status --wait",
                "  moldau balance status --bootstrap-server broker1:9092 --json"
            })
    static final class Status extends ClusterCommand {

        private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

        @Option(
                names = "--wait",
                description = "Show the progress until the balancer has nothing left that its mode allows.")
        private boolean waits;

        @Option(
                names = "--max-wait",
                paramLabel = "SECONDS",
                description = "With --wait: give up after this time, with exit status 1. Default: no limit.")
        private int maxWaitSeconds;

        @Option(names = "--limit", paramLabel = "N", defaultValue = "20", description = LIMIT)
        private int limit;

        Status(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            long startNanos = context().time().nanoseconds();
            var report = new BalanceReport(ask(cluster, false, limit));
            String shown = "";
            while (waits && !report.isAtRest()) {
                if (!report.progress().equals(shown)) {
                    shown = report.progress();
                    context().note(shown);
                }
                if (maxWaitSeconds > 0
                        && context().time().nanoseconds() - startNanos >= TimeUnit.SECONDS.toNanos(maxWaitSeconds)) {
                    throw new ToolException(
                            "The balancer has not finished after " + maxWaitSeconds + " s. " + shown,
                            "It goes on by itself; 'moldau balance status' shows what is left.");
                }
                LockSupport.parkNanos(POLL_NANOS);
                report = new BalanceReport(ask(cluster, false, limit));
            }
            print(report.json(), report.statusText());
            return DONE;
        }
    }

    @Command(
            name = "plan",
            description = {
                "Shows the moves that the mode 'on' would make now, with their reasons. Changes nothing.",
                "",
                "The first replica is the preferred leader. Running moves count as done. Needs DESCRIBE on the"
                        + " cluster."
            },
            footer = {"", "Examples:", "  moldau balance plan", "  moldau balance plan --limit 1000 --json"})
    static final class Plan extends ClusterCommand {

        @Option(names = "--limit", paramLabel = "N", defaultValue = "100", description = LIMIT)
        private int limit;

        Plan(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            var report = new BalanceReport(ask(cluster, true, limit));
            print(report.json(), report.planText());
            return DONE;
        }
    }
}
