package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import java.util.Collection;

/// How far a controller has come towards voting, and what that allows it. Pure.
///
/// Changed under the monitor of its [Admission], except by [#heardFromLeader]. The questions take no lock.
final class Standing {

    enum Phase {
        /// Without a log, and without a decision.
        EMPTY,
        /// Its log is open and is filled by a leader.
        RECOVERING,
        /// Votes although its log may be empty.
        FOUNDER,
        /// Its log speaks for itself; or it has none, and joins a dynamic quorum as a new voter.
        ADMITTED
    }

    private final CatchUp catchUp = new CatchUp();
    private volatile Phase phase;
    private volatile Uuid incarnation = Uuid.ZERO;
    private volatile Survey survey = Survey.NOBODY;
    private volatile boolean heardEnough;
    private volatile boolean resumed;

    Standing(Phase phase) {
        this.phase = phase;
    }

    Phase phase() {
        return phase;
    }

    boolean isWaiting() {
        Phase now = phase;
        return now == Phase.EMPTY || now == Phase.RECOVERING;
    }

    Survey survey() {
        return survey;
    }

    void enter(Phase next) {
        phase = next;
        if (!isWaiting()) {
            resumed = false;
        }
    }

    /// An operator lets it vote without a complete log.
    void resume() {
        resumed = true;
    }

    void ownLogIsOf(Uuid logIncarnation) {
        incarnation = logIncarnation;
    }

    /// Any thread.
    Uuid incarnation() {
        return incarnation;
    }

    void surveyed(Survey latest) {
        survey = latest;
    }

    /// @param responses of one round, without remembered ones
    void count(Survey responses, int voters) {
        long heard = responses.statuses().values().stream()
                        .map(status -> status.getController().getControllerId())
                        .distinct()
                        .count()
                + responses.older().size();
        heardEnough |= AdmissionRules.hasHeardEnough(
                MembershipRules.largestQuorum(voters, responses.statuses().values()), (int) heard);
    }

    void heardFromLeader(long term, long committedIndex) {
        if (phase == Phase.RECOVERING) {
            catchUp.heardFromLeader(term, committedIndex);
        }
    }

    boolean isCaughtUp(MemberState state) {
        return catchUp.isReached(state.applied(), state.leading(), state.currentTerm(), /* votersCommitted= */ true);
    }

    /// @param others the last status of each other controller
    boolean mayVoteFor(LogPosition candidate, Collection<ControllerStatus> others) {
        boolean entitled = !isWaiting()
                || (resumed
                        && AdmissionRules.isBest(candidate, survey.statuses().values()));
        return entitled && AdmissionRules.holdsAllCommitted(candidate, incarnation, others);
    }

    /// @param leaderIncarnation zero if the leader does not say
    boolean mayFollow(long leaderTerm, Uuid leaderIncarnation) {
        return !isWaiting()
                || ((heardEnough || resumed)
                        && AdmissionRules.isCurrent(
                                leaderTerm, leaderIncarnation, survey.statuses().values()));
    }
}
