package io.moldau.ops.cli;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.message.ChangeBrokerRequest.Action;
import io.moldau.metadata.message.DrainStatusResponse;
import io.moldau.ops.report.QuorumReport;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau brokers drain`, `undrain` and `remove`.
abstract class BrokerChangeCommand extends ClusterCommand {

    private static final int BLOCKED = 1;

    @Parameters(paramLabel = "ID", description = "The broker's node.id.")
    private int id;

    BrokerChangeCommand(ToolContext context) {
        super(context);
    }

    @Override
    final int run(Cluster cluster) {
        return run(new Drain(cluster, context(), id));
    }

    abstract int run(Drain drain);

    int preview(Drain drain, DrainStatusResponse status, String more) {
        print(drain.json(status), drain.preview(status) + more);
        return Drain.needsOperator(status) ? BLOCKED : DONE;
    }

    @Command(
            name = "drain",
            description = {
                "Moves all replicas away from a broker, and waits until it is empty.",
                "",
                "It first checks replication factors, racks and disk space, and changes nothing if the drain could not end."
                        + " The controller does the work: Ctrl-C ends only the waiting."
            },
            footer = {"", "Examples:", "  moldau brokers drain 4 --dry-run", "  moldau brokers drain 4"})
    static final class Start extends BrokerChangeCommand {

        @Option(
                names = "--dry-run",
                description =
                        "Only show what would move and what would block; exits with 1 if the drain could not end.")
        private boolean dryRun;

        @Option(names = "--partial", description = "Start even if some replicas cannot move yet.")
        private boolean partial;

        @Option(names = "--no-wait", description = "Return as soon as the drain has started.")
        private boolean noWait;

        Start(ToolContext context) {
            super(context);
        }

        @Override
        int run(Drain drain) {
            DrainStatusResponse before = drain.status();
            if (dryRun) {
                return preview(drain, before, "");
            }
            if (!partial) {
                drain.requirePossible(before, "Correct that, or move the other replicas with --partial.");
            }
            context().note(drain.preview(before));
            drain.change(Action.DRAIN);
            if (!noWait) {
                drain.await();
            }
            int id = drain.broker();
            print(
                    drain.json(drain.status()),
                    noWait
                            ? "Broker " + id + " is draining. 'moldau balance status' shows the progress."
                            : "Broker " + id + " is empty and gets no replicas. Next: 'moldau brokers remove " + id
                                    + "' or 'moldau brokers undrain " + id + "'.");
            return DONE;
        }
    }

    @Command(
            name = "undrain",
            description = {
                "Lets a draining or removed broker take replicas again, and waits until none is moving away from it.",
                "",
                "Replicas that have moved stay where they are, unless the balancer moves some back.",
                "The command also ends the modes lost_directory and unreachable."
            },
            footer = {"", "Examples:", "  moldau brokers undrain 4"})
    static final class Undo extends BrokerChangeCommand {

        Undo(ToolContext context) {
            super(context);
        }

        @Override
        int run(Drain drain) {
            int id = drain.broker();
            boolean isRegistered = drain.cluster().brokers().stream().anyMatch(broker -> broker.id() == id);
            boolean changed = drain.change(Action.UNDRAIN);
            if (isRegistered) {
                drain.awaitRest();
            }
            print(
                    Map.of("broker", id, "changed", changed),
                    "Broker " + id + (changed ? " may take replicas again." : " was not draining."));
            return DONE;
        }
    }

    @Command(
            name = "remove",
            description = {
                "Drains a broker, running or gone, and removes it from the cluster.",
                "",
                "A running node that is also a voter leaves the quorum first. Its process then exits, and is refused if it starts"
                        + " again with the same directories."
            },
            footer = {"", "Examples:", "  moldau brokers remove 4 --dry-run", "  moldau brokers remove 4"})
    static final class Remove extends BrokerChangeCommand {

        private static final int EXIT_SECONDS = 30;

        /// A voter that has just been removed looks silent until its first fetch as an observer.
        private static final int FIRST_FETCH_SECONDS = 4;

        @Option(
                names = "--dry-run",
                description =
                        "Only show what would move and what would block; exits with 1 if the drain could not end.")
        private boolean dryRun;

        Remove(ToolContext context) {
            super(context);
        }

        @Override
        int run(Drain drain) {
            int id = drain.broker();
            Cluster cluster = drain.cluster();
            if (cluster.modes().getOrDefault(id, BrokerMode.DEFAULT).state() == BrokerMode.State.REMOVED) {
                unregisterController(cluster, id, 0);
                print(Map.of("broker", id, "removed", true), "Broker " + id + " is removed already.");
                return DONE;
            }
            DrainStatusResponse before = drain.status();
            String aboutVote =
                    !losesVote(cluster, id) ? "" : "\nIt is also a voter, and leaves the quorum when it is empty.";
            if (dryRun) {
                drain.warnOfKeptFiles(() -> isRunning(cluster, id));
                return preview(drain, before, aboutVote);
            }
            // Before any change, since it fails with --bootstrap-controller.
            var _ = cluster.brokers();
            drain.requirePossible(before, "Correct that, and run the command again.");
            context().note(drain.preview(before) + aboutVote);
            drain.change(Action.DRAIN);
            drain.await();
            boolean runs = isRunning(cluster, id);
            if (runs) {
                drain.awaitTieredLogs();
            }
            drain.warnOfKeptFiles(() -> runs);
            if (losesVote(cluster, id)) {
                context()
                        .note(new QuorumRemoveCommand(context())
                                .change(cluster, QuorumStatusCommand.report(cluster, context()), id, null));
            }
            boolean exits = isRunning(cluster, id);
            drain.change(Action.REMOVE);
            unregisterController(cluster, id, exits ? EXIT_SECONDS : 0);
            boolean votes = cluster.quorum().voters().stream().anyMatch(voter -> voter.id() == id);
            print(
                    Map.of("broker", id, "removed", true),
                    "Broker " + id + " is removed."
                            + (votes
                                    ? " Node " + id + " is still a voter; if it is gone, run 'moldau quorum remove "
                                            + id + "'."
                                    : ""));
            return DONE;
        }

        private static boolean isRunning(Cluster cluster, int id) {
            return cluster.brokers().stream().anyMatch(broker -> broker.id() == id && !broker.fenced());
        }

        /// The registration of a controller that is gone would block the next upgrade. One that still runs would
        /// register again, so this waits for its exit.
        private void unregisterController(Cluster cluster, int id, int seconds) {
            for (int second = 0; cluster.quorum().addresses().containsKey(id); second++) {
                QuorumReport quorum = QuorumStatusCommand.report(cluster, context());
                if (quorum.voters().stream().anyMatch(voter -> voter.id() == id)) {
                    return;
                }
                if (second >= Math.min(seconds, FIRST_FETCH_SECONDS)
                        && quorum.members().stream()
                                .noneMatch(member -> member.id() == id && Replacement.runs(member))) {
                    cluster.unregisterController(id);
                    return;
                }
                if (second >= seconds) {
                    context()
                            .note("Node " + id
                                    + " still runs as a controller. If it stops for good, run 'moldau quorum remove "
                                    + id + "'.");
                    return;
                }
                context().machine().pause(Duration.ofSeconds(1));
            }
        }

        /// A fenced broker's node may run on as a controller alone, so it keeps its vote.
        ///
        /// @throws ToolException if it cannot leave the quorum
        private boolean losesVote(Cluster cluster, int id) {
            QuorumReport quorum = QuorumStatusCommand.report(cluster, context());
            if (quorum.voters().stream().noneMatch(voter -> voter.id() == id) || !isRunning(cluster, id)) {
                return false;
            }
            if (QuorumRemoveCommand.find(quorum, id, null).directoryId().equals(Uuid.ZERO)) {
                throw new ToolException(
                        "Node " + id
                                + " is also a fixed voter of controller.quorum.voters, so its process must keep running.",
                        "Make the quorum dynamic first (ops/docs/quorum.md), or drain the broker and restart the node with process.roles=controller.");
            }
            return true;
        }
    }
}
