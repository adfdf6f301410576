package io.moldau.ops.cli;

import io.moldau.ops.report.QuorumReport;
import io.moldau.ops.report.QuorumReport.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau quorum replace`: carries out a [Replacement].
@Command(
        name = "replace",
        description = {
            "Replaces a voter by the same controller on a new disk, or by another controller.",
            "",
            "Waits until the new one runs and has the metadata log, and changes nothing before. Refuses a step that"
                    + " would cost the quorum its majority. If it is interrupted, run it again."
        },
        footer = {"", "Examples:", "  moldau quorum replace 3", "  moldau quorum replace 3 --with 4"})
final class QuorumReplaceCommand extends ClusterCommand {

    private static final Duration STEP = Duration.ofSeconds(1);

    /// A voter that ended just before this command looks alive for a moment.
    private static final int CONFIRMATION_SECONDS = 4;

    @Parameters(paramLabel = "ID", description = "The voter's node.id.")
    private int id;

    @Option(names = "--with", paramLabel = "ID", description = "The node.id of its successor, if that is another.")
    private @Nullable Integer successor;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for the new controller (default: 600).")
    private int waitSeconds = 600;

    QuorumReplaceCommand(ToolContext context) {
        super(context);
    }

    @Override
    int run(Cluster cluster) {
        var replacement = new Replacement(id, successor == null ? id : successor);
        QuorumReport first = QuorumStatusCommand.report(cluster, context());
        requireKnown(first);
        String reported = "";
        int waited = 0;
        for (QuorumReport quorum = first; ; quorum = QuorumStatusCommand.report(cluster, context())) {
            switch (replacement.next(quorum)) {
                case Replacement.Done() -> {
                    boolean unchanged = directories(quorum).equals(directories(first));
                    if (!unchanged || waited >= CONFIRMATION_SECONDS || replacement.successorId() != id) {
                        return done(quorum, replacement, unchanged);
                    }
                    context().machine().pause(STEP);
                    waited++;
                }
                case Replacement.Wait(String reason) -> {
                    if (waited >= waitSeconds) {
                        throw new ToolException(
                                "Voter " + id + " is not replaced after " + waitSeconds + " s: " + reason + ".",
                                "Run this command again to continue. 'moldau quorum status' shows who follows.");
                    }
                    if (!reason.equals(reported)) {
                        context().note("waiting: " + reason);
                        reported = reason;
                    }
                    context().machine().pause(STEP);
                    waited++;
                }
                case Replacement.Remove(Member voter) -> {
                    context().note("removing voter " + describe(voter));
                    change(cluster, quorum, () -> cluster.removeVoter(voter.id(), voter.directoryId()));
                    if (replacement.successorId() != id && !Replacement.runs(voter)) {
                        cluster.unregisterController(id);
                    }
                }
                case Replacement.Add(Member observer) -> {
                    context().note("adding voter " + describe(observer));
                    change(
                            cluster,
                            quorum,
                            () -> cluster.addVoter(observer.id(), observer.directoryId(), observer.addresses()));
                }
            }
        }
    }

    /// A mistyped id would otherwise add the successor and remove nobody.
    private void requireKnown(QuorumReport quorum) {
        boolean replaced = successor != null && quorum.voters().stream().anyMatch(voter -> voter.id() == successor);
        if (!replaced && quorum.members().stream().noneMatch(member -> member.id() == id)) {
            throw new ToolException(
                    "No voter has id " + id + "; the voters are " + VoterCommand.ids(quorum.voters()) + ".",
                    "To add a controller, run 'moldau quorum add'.");
        }
    }

    /// A controller that joins by itself makes the same changes at the same time. A step that has lost this race is no
    /// failure.
    private void change(Cluster cluster, QuorumReport before, Runnable step) {
        try {
            step.run();
        } catch (ToolException e) {
            for (int second = 0; second < CONFIRMATION_SECONDS; second++) {
                if (!directories(QuorumStatusCommand.report(cluster, context())).equals(directories(before))) {
                    return;
                }
                context().machine().pause(STEP);
            }
            throw e;
        }
    }

    private static List<String> directories(QuorumReport quorum) {
        return quorum.voters().stream()
                .map(QuorumReplaceCommand::describe)
                .sorted()
                .toList();
    }

    private static String describe(Member member) {
        return member.id() + " with directory " + member.directoryId();
    }

    private int done(QuorumReport quorum, Replacement replacement, boolean unchanged) {
        List<Integer> voters = quorum.voters().stream().map(Member::id).sorted().toList();
        String outcome = unchanged
                ? "Nothing to replace: node " + replacement.successorId() + " is a voter and responds"
                : "Voter " + id + " is replaced";
        print(
                Map.of("voters", voters),
                outcome + "; the voters are "
                        + voters.stream().map(String::valueOf).collect(Collectors.joining(", ")) + ".");
        return DONE;
    }
}
