package io.moldau.ops.cli;

import io.moldau.common.Uuid;
import io.moldau.ops.report.QuorumReport;
import io.moldau.ops.report.QuorumReport.Address;
import io.moldau.ops.report.QuorumReport.Member;
import io.moldau.ops.report.QuorumReport.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau quorum add`: makes a controller that follows the log a voter.
@Command(
        name = "add",
        description = {
            "Adds a running controller to the voters once it has caught up with the metadata log.",
            "",
            "Its directory and its address are taken from the cluster; --directory-id and --endpoint name them where the"
                    + " cluster does not know."
        },
        footer = {
            "",
            "Examples:",
            "  moldau quorum add 4",
            "  moldau quorum add 4 --endpoint CONTROLLER://controller4:9093 --bootstrap-controller controller1:9093"
        })
final class QuorumAddCommand extends VoterCommand {

    @Option(
            names = "--endpoint",
            paramLabel = "LISTENER://HOST:PORT",
            description = "Where other controllers reach it.")
    private @Nullable Address endpoint;

    QuorumAddCommand(ToolContext context) {
        super(context);
    }

    @Override
    String change(Cluster cluster, QuorumReport before, int voter, @Nullable Uuid directory) {
        Address given = endpoint;
        Member observer = find(before, voter, directory, given);
        cluster.addVoter(voter, observer.directoryId(), given == null ? observer.addresses() : List.of(given));
        return "Node " + voter + " is a voter now";
    }

    /// Who is meant, with directory and address.
    static Member find(QuorumReport quorum, int id, @Nullable Uuid directoryId, @Nullable Address endpoint) {
        // A controller whose disk was replaced is listed with its old directory too, for a while.
        Optional<Member> heardLast = quorum.observers().stream()
                .filter(member ->
                        member.id() == id && (directoryId == null || directoryId.equals(member.directoryId())))
                .min(Comparator.comparingLong(QuorumAddCommand::silenceMs));
        for (Member voter : quorum.voters()) {
            if (voter.id() == id) {
                refuseVoter(voter, heardLast);
            }
        }
        Member observer = heardLast.orElseThrow(() -> new ToolException(
                "No controller " + id + (directoryId == null ? "" : " with directory " + directoryId)
                        + " follows the metadata log; those that follow are "
                        + ids(quorum.observers()) + ".",
                "Start it with process.roles=controller and controller.quorum.bootstrap.servers, and wait until"
                        + " 'moldau quorum status' shows it."));
        if (observer.directoryId().equals(Uuid.ZERO)) {
            throw new ToolException(
                    "Node " + id
                            + " follows the metadata log without a directory of its own: it is no controller, or a paused one.",
                    "Give its process.roles the role controller, or check 'moldau doctor' for a full metadata disk.");
        }
        if (endpoint == null && observer.addresses().isEmpty()) {
            throw new ToolException(
                    "The cluster does not say where controller " + id + " listens.",
                    "Add --endpoint LISTENER://HOST:PORT, or ask the controllers with --bootstrap-controller.");
        }
        return observer;
    }

    private static void refuseVoter(Member voter, Optional<Member> observer) {
        int id = voter.id();
        Member successor = observer.filter(member -> voter.role() != Role.LEADER
                        && !member.directoryId().equals(voter.directoryId())
                        && silenceMs(member) < silenceMs(voter))
                .orElseThrow(() -> new ToolException("Node " + id + " is a voter already.", "There is nothing to do."));
        throw new ToolException(
                "Node " + id + " is a voter with directory " + voter.directoryId() + ", but runs with directory "
                        + successor.directoryId() + ": its disk was replaced.",
                "Run 'moldau quorum replace " + id + "'.");
    }

    private static long silenceMs(Member member) {
        return member.sinceFetchMs().orElse(Long.MAX_VALUE);
    }
}
