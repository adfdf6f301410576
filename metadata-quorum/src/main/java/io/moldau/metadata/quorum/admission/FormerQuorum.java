package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RegisterBrokerRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Decides whether a recovered controller fences the voters of the quorum that it was recovered from.
///
/// After a disaster it must: two returning voters are a majority again. After a drill on copies it must not, since
/// they are production's. So a quorum that is [in service][QuorumService] is fenced only if it has lost a broker to
/// this one.
///
/// Sends nothing itself. Owned by the admission's thread.
final class FormerQuorum {
    /// Less than a controller with an empty disk listens before it founds a cluster.
    private static final long RECENT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long LATER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RECENT_MS = TimeUnit.DAYS.toMillis(7);
    /// Later the addresses are likely to be somebody else's.
    private static final long NOTIFY_MS = TimeUnit.DAYS.toMillis(30);

    /// Long enough for surviving brokers to join, and for the former quorum to fence them with a session of a minute.
    private static final long CERTAIN_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// What is known of one former quorum that was not fenced.
    private static final class Spared {
        private final long firstNanos;
        private long lastNanos;

        /// A log directory seemed to be in use in both. Its broker is a copy, or has moved and still has its session.
        private boolean sawInBoth;

        Spared(long nowNanos) {
            firstNanos = nowNanos;
            lastNanos = nowNanos;
        }

        /// From then on, not even a restart of the whole original makes it look like a lost quorum that returns.
        boolean isOriginal() {
            return lastNanos - firstNanos >= CERTAIN_NANOS;
        }
    }

    private final Hazards hazards;

    /// By incarnation: after repeated recoveries there are several, and no more than a recovery lists.
    private final Map<Uuid, Spared> spared = new HashMap<>();

    private long askedNanos;

    FormerQuorum(Hazards hazards, long nowNanos) {
        this.hazards = hazards;
        this.askedNanos = nowNanos - LATER_INTERVAL_NANOS;
    }

    void poll(long nowNanos) {
        spared.entrySet().removeIf(it -> {
            boolean silent = nowNanos - it.getValue().lastNanos >= SILENCE_NANOS;
            if (silent) {
                hazards.clear(Hazard.FOREIGN_CONTROLLER, subject(it.getKey()));
            }
            return silent && !it.getValue().isOriginal();
        });
    }

    /// Whether former controllers are likely to return yet.
    static boolean isRecent(MetadataRecovery recovery, long nowMs) {
        return recovery.unfinished()
                || (!recovery.formerControllers().isEmpty() && nowMs - recovery.timestampMs() < RECENT_MS);
    }

    /// Where to ask for former voters now: at their old addresses, and at those in the settings.
    List<PeerAddress> due(
            MetadataRecovery recovery, MemberState state, AdmissionSettings settings, long nowNanos, long nowMs) {
        long interval = isRecent(recovery, nowMs) ? RECENT_INTERVAL_NANOS : LATER_INTERVAL_NANOS;
        if (!state.leading()
                || recovery.formerControllers().isEmpty()
                || nowNanos - askedNanos < interval
                || (!recovery.unfinished() && nowMs - recovery.timestampMs() > NOTIFY_MS)) {
            return List.of();
        }
        askedNanos = nowNanos;
        return Stream.concat(
                        recovery.formerControllers().stream().map(it -> new PeerAddress(it.getHost(), it.getPort())),
                        settings.listed().stream())
                .filter(address ->
                        !address.equals(settings.address()) && !state.others().contains(address))
                .distinct()
                .toList();
    }

    /// The status to ask them with. Earlier releases would take its addresses for those of their own voters.
    static ControllerStatus probe(ControllerStatus own) {
        return own.toBuilder()
                .setController(own.getController().toBuilder().clearHost())
                .clearOthers()
                .clearVoters()
                .clearVotersSettled()
                .build();
    }

    /// It must not replace its sender's last status. Any other status of an open log lists the voters.
    static boolean isProbe(ControllerStatus theirs) {
        return theirs.getController().getHost().isEmpty()
                && theirs.getCurrentTerm() > 0
                && theirs.getVotersCount() == 0;
    }

    static boolean isProbeOfSuccessor(ControllerStatus theirs, ControllerStatus own) {
        return isProbe(theirs)
                && theirs.getCurrentTerm() > own.getCurrentTerm()
                && Peers.isOfCluster(theirs, own)
                && !AdmissionRules.mayShareHistory(theirs, MetadataRecords.uuid(own.getIncarnation()));
    }

    /// The incarnations to fence among those of these controllers.
    List<Uuid> replaced(MetadataImage recovered, Collection<ControllerStatus> statuses, long nowNanos) {
        List<Uuid> replaced = new ArrayList<>();
        for (Uuid incarnation : recovered.history().recovery().predecessors()) {
            List<ControllerStatus> voters = statuses.stream()
                    .filter(it -> MetadataRecords.uuid(it.getIncarnation()).equals(incarnation))
                    .filter(it -> !Succession.isFenced(it))
                    .toList();
            if (!voters.isEmpty() && mayFence(incarnation, voters, recovered.cluster(), nowNanos)) {
                replaced.add(incarnation);
            }
        }
        return replaced;
    }

    /// Who gets the whole status after a probe. A former controller that returns with an empty disk needs it too, or
    /// it would found another cluster.
    List<PeerAddress> recipients(Survey probed, List<Uuid> replaced) {
        return probed.statuses().entrySet().stream()
                .filter(it -> !replaced.isEmpty()
                        || (spared.isEmpty() && !it.getValue().getHasLog()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean mayFence(Uuid incarnation, List<ControllerStatus> voters, ClusterImage here, long nowNanos) {
        ControllerStatus serving = voters.stream()
                .filter(it -> it.getBrokersCount() > 0)
                .max(Comparator.comparingLong(ControllerStatus::getCommittedIndex))
                .orElse(null);
        List<RegisterBrokerRecord> shared = serving == null ? List.of() : inBoth(serving, here);
        long lost = shared.stream().filter(RegisterBrokerRecord::getFenced).count();
        Spared known = spared.get(incarnation);
        boolean fence = known == null
                ? serving == null || lost > 0
                : !known.isOriginal() && lost > 0 && (!known.sawInBoth || lost == shared.size());
        if (!fence) {
            Spared now = spared.computeIfAbsent(incarnation, _ -> new Spared(nowNanos));
            now.lastNanos = nowNanos;
            now.sawInBoth |= !shared.isEmpty();
            raise(incarnation, serving == null ? voters.getFirst() : serving);
        }
        return fence;
    }

    /// The former quorum's brokers whose log directory has joined this one: a recovery drops all registrations.
    private static List<RegisterBrokerRecord> inBoth(ControllerStatus former, ClusterImage here) {
        return former.getBrokersList().stream()
                .filter(there -> here.broker(there.getBrokerId()) instanceof BrokerRegistration joined
                        && MetadataRecords.uuids(there.getLogDirsList()).stream()
                                .anyMatch(joined.logDirs()::contains))
                .toList();
    }

    private static String subject(Uuid incarnation) {
        return "former quorum " + incarnation;
    }

    private void raise(Uuid incarnation, ControllerStatus voter) {
        hazards.raise(
                Hazard.FOREIGN_CONTROLLER,
                subject(incarnation),
                "The quorum that this one was recovered from is still in use (controller "
                        + voter.getController().getControllerId() + " at " + PeerAddress.of(voter.getController())
                        + "), so it is not fenced, and two clusters have the same id. If this is a drill, stop its"
                        + " nodes and repeat it with 'moldau quorum recover --rehearsal'. If this cluster is to"
                        + " continue, the other's later changes and records are lost. Then stop all its nodes, move"
                        + " their __cluster_metadata aside, name this controller in their"
                        + " controller.quorum.bootstrap.servers instead of controller.quorum.voters, and start them.");
    }
}
