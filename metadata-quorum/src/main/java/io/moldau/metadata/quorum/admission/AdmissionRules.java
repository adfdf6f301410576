package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a controller without a trustworthy log may do. Pure.
final class AdmissionRules {

    sealed interface Verdict {}

    /// There is no cluster, or an operator wants a new one.
    ///
    /// @param clusterId the one that a founder already has
    record Found(Optional<Uuid> clusterId) implements Verdict {}

    /// Found an adopted cluster together with a controller that has newer metadata: vote, but do not stand.
    record Second(Uuid clusterId) implements Verdict {}

    /// Vote for the best log that is left.
    record Resume() implements Verdict {}

    /// @param text cause and remedy
    record Wait(Hazard hazard, String text) implements Verdict {}

    /// Nothing is wrong, and the decision follows by itself.
    record Undecided() implements Verdict {}

    private AdmissionRules() {}

    /// @param sawAllEmpty see [FoundingWitness]
    static Verdict decide(
            AdmissionSettings settings,
            ControllerStatus own,
            Survey survey,
            @Nullable OperatorOrder order,
            boolean sawAllEmpty) {
        List<ControllerStatus> others = List.copyOf(survey.statuses().values());
        Optional<String> mismatch = mismatch(settings, own, survey);
        if (mismatch.isPresent()) {
            return new Wait(Hazard.VOTERS_MISMATCH, mismatch.get());
        }
        List<ControllerStatus> all =
                Stream.concat(Stream.of(own), others.stream()).toList();
        var found = new Found(all.stream()
                .filter(ControllerStatus::hasClusterId)
                .map(status -> MetadataRecords.uuid(status.getClusterId()))
                .findFirst());
        if (own.getHasLog() || !survey.older().isEmpty() || others.stream().anyMatch(ControllerStatus::getHasLog)) {
            if (sawAllEmpty && survey.older().isEmpty()) {
                return found;
            }
            return order == OperatorOrder.RESUME && settings.isFixed()
                    ? new Resume()
                    : new Wait(Hazard.VOTER_RECOVERING, recovering(settings, survey));
        }
        boolean ordered = order == OperatorOrder.FOUND
                || (settings.isFixed() && others.stream().anyMatch(ControllerStatus::getFoundingOrdered));
        if (!AdoptionRules.copies(all).isEmpty()) {
            return AdoptionRules.decide(
                    settings, all, sorted(survey.absent()), ordered, command(OperatorOrder.FOUND, settings));
        }
        if (ordered) {
            return found;
        }
        Optional<ControllerStatus> witness =
                all.stream().filter(status -> !status.getEvidence().isEmpty()).findFirst();
        if (witness.isPresent()) {
            String silent = survey.absent().isEmpty()
                    ? ""
                    : "Start the controllers at " + sorted(survey.absent()) + " first: they may have the log. ";
            return new Wait(Hazard.QUORUM_NOT_FOUNDED, silent + existedBefore(settings, witness.get()));
        }
        if (!survey.absent().isEmpty()) {
            return new Wait(Hazard.QUORUM_NOT_FOUNDED, absent(settings, survey));
        }
        boolean anotherFounds = !settings.isFixed()
                && others.stream().anyMatch(other -> other.getMayFound() && id(other) < settings.nodeId());
        return anotherFounds || all.stream().anyMatch(ControllerStatus::getListening) ? new Undecided() : found;
    }

    /// Whether a log that ends there can lead without losing what others have reported.
    ///
    /// @param incarnation of this voter's log; zero if it has none
    static boolean holdsAllCommitted(LogPosition candidate, Uuid incarnation, Collection<ControllerStatus> others) {
        return others.stream()
                .filter(other -> mayShareHistory(other, incarnation))
                .allMatch(other ->
                        candidate.reaches(new LogPosition(other.getCommittedTerm(), other.getCommittedIndex())));
    }

    /// Whether nobody has a better log than one that ends there.
    static boolean isBest(LogPosition candidate, Collection<ControllerStatus> others) {
        return !candidate.isEmpty()
                && others.stream()
                        .allMatch(
                                other -> candidate.reaches(new LogPosition(other.getLastTerm(), other.getLastIndex())));
    }

    /// Whether a voter that lost its log has heard from a member of every majority that it may have been part of. Only
    /// then does it know a term as high as any that it has voted in.
    static boolean hasHeardEnough(int voters, int heard) {
        int majority = voters / 2 + 1;
        return heard >= Math.min(voters - 1, voters - majority + 1);
    }

    /// Whether no voter knows of a later term than this leader's.
    ///
    /// @param incarnation of the leader's log; zero if it does not say
    static boolean isCurrent(long leaderTerm, Uuid incarnation, Collection<ControllerStatus> others) {
        return others.stream()
                .filter(other -> mayShareHistory(other, incarnation))
                .allMatch(other -> other.getCurrentTerm() <= leaderTerm);
    }

    static boolean mayShareHistory(ControllerStatus other, Uuid incarnation) {
        Uuid theirs = MetadataRecords.uuid(other.getIncarnation());
        return incarnation.equals(Uuid.ZERO) || theirs.equals(Uuid.ZERO) || theirs.equals(incarnation);
    }

    private static Optional<String> mismatch(AdmissionSettings settings, ControllerStatus own, Survey survey) {
        for (PeerAddress address : settings.listed()) {
            ControllerStatus other = survey.statuses().get(address);
            if (other == null) {
                continue;
            }
            String who = "Controller " + id(other) + " at " + address;
            if (!other.getFixedVotersList().equals(own.getFixedVotersList())
                    && !MembershipRules.isConversion(own, other)) {
                return Optional.of(
                        who + " runs with " + voters(other) + ", this one with " + voters(own)
                                + ". Give all controllers the voters that the cluster was founded with; the ids in"
                                + " controller.quorum.voters cannot change. If the quorum has become dynamic, remove that setting.");
            }
            boolean expected = !settings.isFixed()
                    || settings.fixedVoters().stream()
                            .anyMatch(voter -> voter.nodeId() == id(other)
                                    && address.equals(new PeerAddress(voter.host(), voter.port())));
            if (!expected) {
                return Optional.of(who + " is not the voter that controller.quorum.voters names at that address."
                        + " Correct the setting.");
            }
            if (own.hasClusterId()
                    && other.hasClusterId()
                    && !own.getClusterId().equals(other.getClusterId())) {
                return Optional.of(who + " belongs to cluster " + MetadataRecords.uuid(other.getClusterId())
                        + ", this one to " + MetadataRecords.uuid(own.getClusterId())
                        + ". Name the controllers of one cluster only, and check moldau.cluster.id.");
            }
        }
        return Optional.empty();
    }

    private static String voters(ControllerStatus status) {
        return status.getFixedVotersCount() == 0
                ? "no controller.quorum.voters"
                : "the voters " + status.getFixedVotersList();
    }

    private static String recovering(AdmissionSettings settings, Survey survey) {
        List<String> withLog = new ArrayList<>();
        survey.statuses().forEach((address, status) -> {
            if (status.getHasLog()) {
                withLog.add(id(status) + "@" + address);
            }
        });
        survey.older().forEach(address -> withLog.add(address.toString()));
        String text = "This controller has no complete metadata log, so it does not vote until a leader has brought it"
                + " up to date. Controllers with a log: " + sorted(withLog) + "; not responding: "
                + sorted(survey.absent()) + ". Start the other controllers with their disks.";
        return settings.isFixed()
                ? text + " If a majority of the voters has lost its logs for good, "
                        + command(OperatorOrder.RESUME, settings)
                        + " lets the best remaining log lead; changes that only the lost logs held are gone then."
                        + " From moldau.version 2 on, 'moldau quorum recover' is safer: it also reads the brokers'"
                        + " copies."
                : text + " If a majority of the voters has lost its logs for good, see 'moldau quorum recover --help'.";
    }

    private static String existedBefore(AdmissionSettings settings, ControllerStatus witness) {
        String others = settings.listed().isEmpty()
                ? " If other controllers have the log, name them in controller.quorum.bootstrap.servers and restart."
                : "";
        return "No metadata log was found, but a cluster has existed: controller " + id(witness) + " reports that "
                + witness.getEvidence() + ". Mount or restore the controllers' disks." + others
                + " If the quorum has been recovered already, start this controller with --join of the recovered one,"
                + " and without controller.quorum.voters."
                + " If they are lost, 'moldau quorum recover' makes a quorum from the brokers' copies of the metadata."
                + " Only if the metadata is lost for good, " + command(OperatorOrder.FOUND, settings)
                + " founds an empty cluster, which brokers with the old data do not join.";
    }

    private static String absent(AdmissionSettings settings, Survey survey) {
        return "This controller has no metadata log, and cannot tell whether the controllers at "
                + sorted(survey.absent()) + " have one: they do not respond. Start them. If the cluster is new and is"
                + " to start without them, run " + command(OperatorOrder.FOUND, settings) + ".";
    }

    private static String command(OperatorOrder order, AdmissionSettings settings) {
        Path directory = settings.directory().toAbsolutePath().normalize();
        return "'moldau quorum " + order.command() + " --data "
                + Objects.requireNonNullElse(directory.getParent(), directory) + "'";
    }

    private static List<String> sorted(Collection<?> items) {
        return items.stream().map(Object::toString).sorted().toList();
    }

    private static int id(ControllerStatus status) {
        return status.getController().getControllerId();
    }
}
