package io.moldau.metadata.quorum.admission;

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
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides whether a recovered controller fences the voters of the quorum that it was recovered from.
///
/// After a disaster it must: two returning voters are a majority again. After a drill on copies it must not, since
/// they are production's. So a quorum that is [in service][QuorumService] is fenced only if it has lost a broker to
/// this one.
///
/// Sends nothing itself. Owned by the admission's thread.
final class FormerQuorum {
    private static final long UNFINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /// Later the addresses are likely to be somebody else's.
    private static final long NOTIFY_MS = TimeUnit.DAYS.toMillis(30);

    /// Long enough for surviving brokers to join, and for the former quorum to fence them with a session of a minute.
    private static final long CERTAIN_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final String SUBJECT = "former quorum";

    private final Hazards hazards;
    private long askedNanos;
    private boolean sparing;
    private long firstSparedNanos;
    private long lastSparedNanos;

    /// A log directory seemed to be in use in both. Its broker is a copy, or has moved and still has its session there.
    private boolean sawInBoth;

    /// Once set, not even a restart of the whole original makes it look like a lost quorum that returns.
    private boolean isCopy;

    FormerQuorum(Hazards hazards, long nowNanos) {
        this.hazards = hazards;
        this.askedNanos = nowNanos - FINISHED_INTERVAL_NANOS;
    }

    void poll(long nowNanos) {
        if (sparing && nowNanos - lastSparedNanos >= SILENCE_NANOS) {
            sparing = false;
            hazards.clear(Hazard.FOREIGN_CONTROLLER, SUBJECT);
        }
    }

    /// The former voters to ask for their status now. They may not know this controller's address.
    List<PeerAddress> due(
            MetadataRecovery recovery, MemberState state, @Nullable PeerAddress own, long nowNanos, long nowMs) {
        long interval = recovery.unfinished() ? UNFINISHED_INTERVAL_NANOS : FINISHED_INTERVAL_NANOS;
        if (!state.leading()
                || nowNanos - askedNanos < interval
                || (!recovery.unfinished() && nowMs - recovery.timestampMs() > NOTIFY_MS)) {
            return List.of();
        }
        askedNanos = nowNanos;
        return recovery.formerControllers().stream()
                .map(endpoint -> new PeerAddress(endpoint.getHost(), endpoint.getPort()))
                .filter(address -> !address.equals(own) && !state.others().contains(address))
                .toList();
    }

    /// The status to ask them with. Earlier releases would take its addresses for those of their own voters.
    static ControllerStatus probe(ControllerStatus own) {
        return own.toBuilder()
                .setController(own.getController().toBuilder().clearHost())
                .clearOthers()
                .clearVoters()
                .build();
    }

    static boolean isProbe(ControllerStatus theirs, ControllerStatus own) {
        return theirs.getController().getHost().isEmpty()
                && theirs.getCurrentTerm() > own.getCurrentTerm()
                && Peers.isOfCluster(theirs, own)
                && !AdmissionRules.mayShareHistory(theirs, MetadataRecords.uuid(own.getIncarnation()));
    }

    /// Whether to fence the former voters among these controllers; false if there are none.
    boolean mayFence(MetadataImage recovered, Collection<ControllerStatus> statuses, long nowNanos) {
        List<ControllerStatus> former = statuses.stream()
                .filter(it -> recovered.history().recovery().supersedes(MetadataRecords.uuid(it.getIncarnation())))
                .filter(it -> !it.getSupersededIncarnationsList().contains(it.getIncarnation()))
                .toList();
        if (former.isEmpty()) {
            return false;
        }
        ControllerStatus serving = former.stream()
                .filter(it -> it.getBrokersCount() > 0)
                .max(Comparator.comparingLong(ControllerStatus::getCommittedIndex))
                .orElse(null);
        List<RegisterBrokerRecord> shared = serving == null ? List.of() : inBoth(serving, recovered.cluster());
        long lost = shared.stream().filter(RegisterBrokerRecord::getFenced).count();
        boolean isReplaced = lost > 0 && (!sawInBoth || lost == shared.size());
        if (!isCopy && (serving == null ? !sparing : isReplaced)) {
            return true;
        }
        sawInBoth |= !shared.isEmpty();
        spare(serving == null ? former.getFirst() : serving, nowNanos);
        return false;
    }

    /// The former quorum's brokers whose log directory has joined this one: a recovery drops all registrations.
    private static List<RegisterBrokerRecord> inBoth(ControllerStatus former, ClusterImage here) {
        return former.getBrokersList().stream()
                .filter(there -> here.broker(there.getBrokerId()) instanceof BrokerRegistration joined
                        && MetadataRecords.uuids(there.getLogDirsList()).stream()
                                .anyMatch(joined.logDirs()::contains))
                .toList();
    }

    private void spare(ControllerStatus voter, long nowNanos) {
        if (!sparing) {
            sparing = true;
            firstSparedNanos = nowNanos;
        }
        lastSparedNanos = nowNanos;
        isCopy |= nowNanos - firstSparedNanos >= CERTAIN_NANOS;
        hazards.raise(
                Hazard.FOREIGN_CONTROLLER,
                SUBJECT,
                "The quorum that this one was recovered from is still in use (controller "
                        + voter.getController().getControllerId() + " at " + PeerAddress.of(voter.getController())
                        + "), so it is not fenced, and two clusters have the same id. If this is a drill, stop its"
                        + " nodes and repeat it with 'moldau quorum recover --rehearsal'. If this cluster is to"
                        + " continue, the other's later changes and records are lost. Then stop all its nodes, move"
                        + " their __cluster_metadata aside, name this controller in their"
                        + " controller.quorum.bootstrap.servers instead of controller.quorum.voters, and start them.");
    }
}
