package io.moldau.ops.cli;

import io.moldau.ops.report.QuorumReport;
import io.moldau.ops.report.QuorumReport.Member;
import io.moldau.ops.report.QuorumReport.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The next step in replacing a voter. Pure; it depends on the quorum's state alone, so an interrupted replacement
/// continues where it was, and one that a controller performs by itself is recognised.
///
/// @param id of the voter that goes
/// @param successorId of the controller that takes its place; the same for a new disk
record Replacement(int id, int successorId) {

    /// Several times the interval at which a running controller is heard.
    private static final long SILENT_MS = 3000;

    sealed interface Step {}

    /// @param reason what has to happen first
    record Wait(String reason) implements Step {}

    record Add(Member observer) implements Step {}

    record Remove(Member voter) implements Step {}

    record Done() implements Step {}

    /// Whether the leader has heard from it lately.
    static boolean runs(Member member) {
        return member.role() == Role.LEADER || member.sinceFetchMs().orElse(Long.MAX_VALUE) <= SILENT_MS;
    }

    /// @throws ToolException if the next step would cost the quorum its majority
    Step next(QuorumReport quorum) {
        Optional<Member> old = voter(quorum, id);
        if (voter(quorum, successorId).filter(Replacement::runs).isPresent()) {
            if (id != successorId) {
                return old.isEmpty() ? new Done() : remove(quorum, old.get());
            }
            // A voter that has just ended still looks alive; its successor's directory shows that it is not.
            return successor(quorum).isEmpty() ? new Done() : new Wait("the old controller " + id + " still responds");
        }
        if (id != successorId && voter(quorum, successorId).isPresent()) {
            return new Wait("voter " + successorId + " does not respond");
        }
        Member successor = successor(quorum).orElse(null);
        if (successor == null) {
            return new Wait("no new controller " + successorId + " follows the metadata log; start it"
                    + (id == successorId ? " with its empty disk" : ""));
        }
        if (successor.sinceCaughtUpMs().orElse(Long.MAX_VALUE) > SILENT_MS) {
            return new Wait("controller " + successorId + " is catching up, " + successor.lag() + " entries behind");
        }
        if (successor.addresses().isEmpty()) {
            return new Wait("node " + successorId + " has not registered as a controller; check its process.roles");
        }
        // A dead voter goes first: with it, the majority would grow before the new voter has proven itself.
        return old.filter(voter -> !runs(voter))
                .map(voter -> remove(quorum, voter))
                .orElse(new Add(successor));
    }

    private static Optional<Member> voter(QuorumReport quorum, int id) {
        return quorum.voters().stream().filter(voter -> voter.id() == id).findFirst();
    }

    /// The leader lists a directory for five minutes after its last fetch, so the dead one may be there too.
    private Optional<Member> successor(QuorumReport quorum) {
        return quorum.observers().stream()
                .filter(observer -> observer.id() == successorId && runs(observer))
                .min(Comparator.comparingLong(
                        observer -> observer.sinceFetchMs().orElse(Long.MAX_VALUE)));
    }

    private static Step remove(QuorumReport quorum, Member leaving) {
        List<Member> remaining =
                quorum.voters().stream().filter(voter -> !voter.equals(leaving)).toList();
        List<Member> silent = remaining.stream().filter(voter -> !runs(voter)).toList();
        if (remaining.size() - silent.size() <= remaining.size() / 2) {
            throw new ToolException(
                    "Without voter " + leaving.id() + " the quorum would lose its majority: no response from voter "
                            + VoterCommand.ids(silent) + ".",
                    "Start or replace that one first, then run this command again.");
        }
        return new Remove(leaving);
    }
}
