package io.moldau.metadata.quorum.admission;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import io.moldau.metadata.quorum.admission.Standing.Phase;
import io.moldau.metadata.record.MetadataRecords;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What a controller reports about itself to the others.
///
/// Used under the monitor of its [Admission]; [#witnessed] and [#clusterIdKnown] are for any thread.
final class OwnStatus {

    private final AdmissionSettings settings;
    private final Time time;
    private final long startedMs;
    private final long startedNanos;

    private volatile String evidence;
    private volatile @Nullable Uuid clusterId;
    private boolean hasLog;
    private boolean listens;
    private long listenUntilNanos;
    private boolean foundingOrdered;

    OwnStatus(AdmissionSettings settings, Time time, boolean hadLog) {
        this.settings = settings;
        this.time = time;
        this.startedMs = time.milliseconds();
        this.startedNanos = time.nanoseconds();
        this.evidence = settings.evidence();
        this.hasLog = hadLog;
    }

    void listening() {
        listens = true;
        listenUntilNanos = time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(settings.listenMs());
    }

    void clusterIdKnown(Uuid id) {
        clusterId = id;
    }

    /// Replaces any other evidence. Call before the first status is sent.
    void adopted(AdoptedCopy copy) {
        evidence = copy.describe();
    }

    /// Keeps the first evidence that a cluster has existed.
    void witnessed(String what) {
        if (evidence.isEmpty()) {
            evidence = what;
        }
    }

    void founded(boolean ordered) {
        foundingOrdered = ordered;
    }

    /// @param state null until the quorum has started
    ControllerStatus.Builder describe(Phase phase, @Nullable MemberState state) {
        var self = ControllerAddress.newBuilder().setControllerId(settings.nodeId());
        PeerAddress address = settings.address();
        if (address != null) {
            self.setHost(address.host()).setPort(address.port());
        }
        hasLog |= state != null && (state.hasMetadata() || !state.last().isEmpty());
        // A dynamic quorum has one founder, and its voters never become founders again.
        boolean ofDynamicQuorum = !settings.isFixed() && (phase == Phase.FOUNDER || phase == Phase.RECOVERING);
        var status = ControllerStatus.newBuilder()
                .setController(self)
                .addAllFixedVoters(settings.fixedIds())
                .setHasLog(hasLog || ofDynamicQuorum)
                .setEvidence(evidence)
                .setListening(settings.listenMs() > 0 && (!listens || time.nanoseconds() - listenUntilNanos < 0))
                .setMayFound(settings.mayFound())
                .setFoundingOrdered(foundingOrdered)
                .setHighestLevel(MoldauVersion.LATEST.level())
                .setStartedMs(startedMs)
                .setStartedNanos(startedNanos);
        Uuid cluster = clusterId;
        if (cluster != null) {
            status.setClusterId(MetadataRecords.id(cluster));
        }
        if (state != null) {
            status.setKey(state.key())
                    .setIncarnation(MetadataRecords.id(state.incarnation()))
                    .setCurrentTerm(state.currentTerm())
                    .setLastTerm(state.last().term())
                    .setLastIndex(state.last().index())
                    .setCommittedTerm(state.committed().term())
                    .setCommittedIndex(state.committed().index())
                    .addAllVoters(state.voterSet().keys())
                    .setVotersSettled(state.voterSet().settled());
        }
        return status;
    }
}
