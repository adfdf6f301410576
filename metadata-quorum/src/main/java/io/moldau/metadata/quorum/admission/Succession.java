package io.moldau.metadata.quorum.admission;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.message.RecoveryClaim;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fences the voters of a quorum that `moldau quorum recover` has replaced: two of them are still a majority.
///
/// Controllers name the replaced incarnations in their status, and brokers in their fetches. From level 13 on that is a
/// claim, which [RecoveryClaims] judges after each survey of the other voters. A fenced controller stores that, and
/// neither votes, follows nor serves unless the recovery turns out to be a rehearsal. The leader of the recovered
/// quorum also sends its status to the former voters' addresses, since they may not know its own.
///
/// Changed under the monitor of its [Admission]; [#isSuperseded] and [#requested] are for any thread.
final class Succession {
    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    private static final long UNFINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /// Later the addresses are likely to be somebody else's.
    private static final long NOTIFY_MS = TimeUnit.DAYS.toMillis(30);

    private static final String SUBJECT = "controller";
    private static final String RIVAL_SUBJECT = "recovered quorum";

    private final AdmissionFiles files;
    private final Hazards hazards;
    private final Path directory;
    private final RecoveryClaims claims = new RecoveryClaims();
    private final Supplier<MetadataImage> image;
    private volatile Uuid incarnation = Uuid.ZERO;
    private volatile boolean superseded;
    private long notifiedNanos;
    private long rivalHeardNanos;

    Succession(Path directory, AdmissionFiles files, Supplier<MetadataImage> image, Hazards hazards, long nowNanos)
            throws IOException {
        this.image = image;
        this.directory = directory;
        this.files = files;
        this.hazards = hazards;
        this.notifiedNanos = nowNanos - FINISHED_INTERVAL_NANOS;
        this.rivalHeardNanos = nowNanos;
        if (files.isSuperseded()) {
            fence();
        }
    }

    boolean isSuperseded() {
        return superseded;
    }

    /// Whether the other voters' evidence is needed. A fenced voter without a leader asks them anyway.
    boolean needsSurvey(MemberState state) {
        return superseded ? state.hasLeader() && judgesClaims() : claims.hasOpenClaim();
    }

    /// Adds what this controller knows of recoveries to its status.
    ControllerStatus.Builder describe(ControllerStatus.Builder status, @Nullable MemberState state, long nowNanos) {
        MetadataImage applied = image.get();
        MetadataRecovery last = applied.history().recovery();
        status.addAllSupersededIncarnations(MetadataRecords.ids(last.predecessors()));
        if (superseded && state != null && !state.incarnation().equals(Uuid.ZERO)) {
            status.addSupersededIncarnations(MetadataRecords.id(state.incarnation()));
        }
        if (!last.isNone() && judgesClaims()) {
            // A broker that is only registered may still fetch the predecessor's metadata.
            RecoveryClaim.Builder claim = status.addClaimsBuilder()
                    .setIncarnation(MetadataRecords.id(applied.cluster().incarnation()));
            applied.cluster().brokers().stream()
                    .filter(broker -> !broker.fenced())
                    .forEach(broker ->
                            claim.addBrokers(broker.id()).addAllDirectories(MetadataRecords.ids(broker.logDirs())));
        }
        return status.addAllClaims(claims.describe(nowNanos));
    }

    /// Records a broker's request, and returns whether it claims that this quorum was replaced.
    boolean requested(int brokerId, Uuid theirs, List<Uuid> replaced, long nowNanos) {
        Uuid own = incarnation;
        if (own.equals(theirs) && isBroker(brokerId)) {
            claims.requested(brokerId, nowNanos);
        }
        return !own.equals(theirs) && replaced.contains(own);
    }

    void learnFromBroker(int brokerId, Uuid recovered, long nowNanos) throws IOException {
        rivalHeard("Node " + brokerId + " follows", nowNanos);
        claimed(byId(recovered, List.of(brokerId)), nowNanos);
    }

    /// @return whether the sender belongs to a successor. It may have the key of a voter, and its log is far ahead, so
    ///     nothing else in its status applies to this quorum
    boolean learn(ControllerStatus theirs, @Nullable MemberState state, long nowNanos) throws IOException {
        if (state == null || state.incarnation().equals(Uuid.ZERO)) {
            return false;
        }
        Id own = MetadataRecords.id(state.incarnation());
        boolean replaced = theirs.getSupersededIncarnationsList().contains(own);
        boolean rival = replaced && !theirs.getIncarnation().equals(own);
        if (rival) {
            ControllerAddress sender = theirs.getController();
            rivalHeard(
                    "Controller " + sender.getControllerId() + " at " + PeerAddress.of(sender) + " belongs to",
                    nowNanos);
        }
        if (replaced || theirs.getIncarnation().equals(own)) {
            List<RecoveryClaim> reported = theirs.getClaimsList().stream()
                    .filter(claim -> !claim.getIncarnation().equals(own))
                    .toList();
            for (RecoveryClaim claim : reported) {
                if (!rival) {
                    claimed(claim, nowNanos);
                } else if (claim.getIncarnation().equals(theirs.getIncarnation())) {
                    // A successor's other claims concern its own incarnation.
                    claimed(identify(claim), nowNanos);
                }
            }
            if (replaced && reported.isEmpty()) {
                claimed(byId(RecoveryClaims.UNNAMED, brokers()), nowNanos);
            }
        }
        return rival;
    }

    private static RecoveryClaim byId(Uuid recovered, List<Integer> brokers) {
        return RecoveryClaim.newBuilder()
                .setIncarnation(MetadataRecords.id(recovered))
                .addAllBrokers(brokers)
                .build();
    }

    /// Leaves out a successor's brokers that only have the id of one of this cluster's: the old process would prove
    /// that they are copies.
    private RecoveryClaim identify(RecoveryClaim theirs) {
        MetadataImage applied = image.get();
        RecoveryClaim.Builder claim = theirs.toBuilder().clearDirectories();
        if (applied.isEmpty()) {
            return claim.build();
        }
        Set<Uuid> directories = Set.copyOf(MetadataRecords.uuids(theirs.getDirectoriesList()));
        List<Integer> same = theirs.getBrokersList().stream()
                .filter(id -> applied.cluster().broker(id) instanceof BrokerRegistration own
                        && own.logDirs().stream().anyMatch(directories::contains))
                .toList();
        return claim.clearBrokers().addAllBrokers(same).setIdentified(true).build();
    }

    /// A controller without a log needs no fence: it fetches the recovered metadata like a broker.
    private void claimed(RecoveryClaim claim, long nowNanos) throws IOException {
        if (!files.hasLog()) {
            return;
        }
        Uuid recovered = MetadataRecords.uuid(claim.getIncarnation());
        List<Integer> brokers =
                claim.getBrokersList().stream().filter(this::isBroker).toList();
        if (!judgesClaims()) {
            supersede();
        } else if (claim.getIdentified()) {
            claims.addIdentified(recovered, brokers, claim.getDisproved(), nowNanos);
        } else {
            claims.add(recovered, brokers, claim.getDisproved(), nowNanos);
        }
    }

    /// Sets or lifts the fence.
    ///
    /// @param sent the request of a survey
    /// @param voters its responses
    void judge(ControllerStatus sent, Collection<ControllerStatus> voters, long nowNanos) throws IOException {
        List<Uuid> doubted = voters.stream()
                .flatMap(status -> status.getClaimsList().stream())
                .filter(RecoveryClaim::getDoubted)
                .map(claim -> MetadataRecords.uuid(claim.getIncarnation()))
                .toList();
        RecoveryClaims.Verdict verdict = claims.judge(doubted, nowNanos);
        // The others could not doubt what they were not asked about. The next survey follows at once.
        boolean complete = voters.isEmpty() || claims.areAllIn(sent.getClaimsList());
        if (verdict == RecoveryClaims.Verdict.REPLACED && complete) {
            supersede();
        } else if (verdict == RecoveryClaims.Verdict.CONTINUES && superseded && claims.knowsRehearsal()) {
            files.clearSuperseded();
            superseded = false;
            hazards.clear(Hazard.CONTROLLER_SUPERSEDED, SUBJECT);
            LOG.warn("this controller votes again: the recovered quorum that fenced it has copies of the brokers");
        }
    }

    void poll(MemberState state, long nowNanos) {
        incarnation = state.incarnation();
        if (nowNanos - rivalHeardNanos > 3 * FINISHED_INTERVAL_NANOS) {
            hazards.clear(Hazard.FOREIGN_CONTROLLER, RIVAL_SUBJECT);
        }
    }

    /// A voter that has just started may not have applied its log yet, and must not be fenced for good by that.
    private boolean judgesClaims() {
        MetadataImage applied = image.get();
        return applied.isEmpty() || applied.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_13);
    }

    private boolean isBroker(int id) {
        MetadataImage applied = image.get();
        return applied.isEmpty() || applied.cluster().broker(id) != null;
    }

    private List<Integer> brokers() {
        return image.get().cluster().brokers().stream()
                .map(BrokerRegistration::id)
                .toList();
    }

    private void rivalHeard(String who, long nowNanos) {
        rivalHeardNanos = nowNanos;
        if (!superseded
                && judgesClaims()
                && hazards.all().stream().noneMatch(it -> it.subject().equals(RIVAL_SUBJECT))) {
            hazards.raise(
                    Hazard.FOREIGN_CONTROLLER,
                    RIVAL_SUBJECT,
                    who + " a quorum that 'moldau quorum recover' has made from this cluster's metadata. This"
                            + " controller continues until one of its brokers moves there. If that is a rehearsal, stop"
                            + " it or keep it away from this network. If it is to replace this quorum, stop this"
                            + " quorum's controllers.");
        }
    }

    private void supersede() throws IOException {
        if (!superseded) {
            fence();
            files.markSuperseded();
        }
    }

    private void fence() {
        superseded = true;
        hazards.clear(Hazard.FOREIGN_CONTROLLER, RIVAL_SUBJECT);
        hazards.raise(
                Hazard.CONTROLLER_SUPERSEDED,
                SUBJECT,
                "This controller belongs to a quorum that 'moldau quorum recover' has replaced, so it no longer votes"
                        + " or serves metadata. To join the recovered quorum: stop this node, move " + directory
                        + " aside, name the recovered controller in controller.quorum.bootstrap.servers instead of"
                        + " controller.quorum.voters, start the node, and run 'moldau quorum add ID'. If that"
                        + " recovery was only a rehearsal, start this cluster's brokers. If the fence stays, stop the"
                        + " rehearsal and all fenced controllers, delete superseded.mark in that directory on each,"
                        + " and start them.");
    }

    /// The former voters to send a status to now.
    List<PeerAddress> due(MemberState state, @Nullable PeerAddress own, long nowNanos, long nowMs) {
        MetadataRecovery last = image.get().history().recovery();
        long interval = last.unfinished() ? UNFINISHED_INTERVAL_NANOS : FINISHED_INTERVAL_NANOS;
        if (!state.leading()
                || nowNanos - notifiedNanos < interval
                || (!last.unfinished() && nowMs - last.timestampMs() > NOTIFY_MS)) {
            return List.of();
        }
        notifiedNanos = nowNanos;
        return last.formerControllers().stream()
                .map(endpoint -> new PeerAddress(endpoint.getHost(), endpoint.getPort()))
                .filter(address -> !address.equals(own) && !state.others().contains(address))
                .toList();
    }

    boolean isRecoveryUnfinished() {
        return image.get().isRecoveryUnfinished();
    }
}
