package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Endpoint;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.BrokerProcesses;
import io.moldau.metadata.controller.BrokerProcesses.Liveness;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.RunProgress;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RegisterBrokerResponse;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RegisterBrokerRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Registers a broker's process under its id, fenced at first.
public final class RegisterBroker {

    public static final NodeCall<RegisterBrokerRequest, RegisterBrokerResponse> CALL = new NodeCall<>(
            "registerBroker",
            20_000,
            NodeCall.Lane.HEARTBEATS,
            RegisterBrokerRequest.getDefaultInstance(),
            RegisterBrokerResponse.getDefaultInstance(),
            RegisterBrokerRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    private final ControllerSettings settings;
    private final BrokerProcesses processes;

    public RegisterBroker(ControllerSettings settings) {
        this(settings, new BrokerProcesses());
    }

    public RegisterBroker(ControllerSettings settings, BrokerProcesses processes) {
        this.settings = settings;
        this.processes = processes;
    }

    /// @param hasLiveSession whether the process that is registered now was heard of lately
    public ControllerResult<RegisterBrokerResponse> plan(
            MetadataImage image, RegisterBrokerRequest request, boolean hasLiveSession) {
        return plan(image, request, hasLiveSession, Set.of());
    }

    /// @param unheard the brokers that have not contacted this controller, see [AbsentPeers]
    public ControllerResult<RegisterBrokerResponse> plan(
            MetadataImage image, RegisterBrokerRequest request, boolean hasLiveSession, Set<Integer> unheard) {
        int brokerId = request.getBrokerId();
        check(image, request);
        Uuid incarnation = MetadataRecords.uuid(request.getIncarnationId());
        BrokerRegistration existing = image.cluster().broker(brokerId);
        boolean sameProcess = existing != null && existing.incarnationId().equals(incarnation);
        var records = new ArrayList<MetadataRecord>(
                ChangeBroker.admit(image, brokerId, MetadataRecords.uuids(request.getLogDirsList())));
        long epoch = sameProcess && existing != null
                ? existing.epoch()
                : image.cluster().lastBrokerEpoch() + 1;
        RunProgress progress = sameProcess && existing != null ? existing.progress() : RunProgress.startOf(epoch);
        if (!sameProcess) {
            PreviousRun previous = PreviousRun.of(
                    existing, request, existing == null ? 0 : processes.writeCount(brokerId, existing.epoch()));
            if (existing != null && hasLiveSession && !existing.inControlledShutdown()) {
                checkPredecessorIsGone(existing, request, previous);
            }
            AbsentPeers.check(image, brokerId, previous, unheard, settings);
            if (request.hasAbandonedLeaderEpoch()) {
                records.addAll(AbandonedHistory.skip(image, request, epoch));
            }
            // Also without a registration: a broker that was unregistered may still be an eligible leader somewhere.
            records.addAll(LeaderUpdates.brokerRestarted(image, brokerId, previous, settings));
            if (previous.ends() instanceof DirectoryEnds ends
                    && image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_7)) {
                progress = ends.required();
            }
        }
        var record = RegisterBrokerRecord.newBuilder()
                .setBrokerId(brokerId)
                .setIncarnationId(request.getIncarnationId())
                .setBrokerEpoch(epoch)
                .addAllEndpoints(request.getEndpointsList())
                .addAllFeatures(request.getFeaturesList())
                .setFenced(existing == null || !sameProcess || existing.fenced())
                .setInControlledShutdown(existing != null && sameProcess && existing.inControlledShutdown())
                .setPartitionMemoryBytes(request.getPartitionMemoryBytes())
                .addAllLogDirs(request.getLogDirsList())
                .addAllCordonedLogDirs(request.getCordonedLogDirsList());
        if (!progress.equals(RunProgress.startOf(epoch))) {
            record.setProgress(progress.toRecord());
        }
        if (request.hasRack()) {
            record.setRack(request.getRack());
        }
        records.add(MetadataRecords.of(record.build()));
        return ControllerResult.of(
                records,
                RegisterBrokerResponse.newBuilder().setBrokerEpoch(epoch).build());
    }

    /// A process locks its directories from before it registers until it ends. One that comes with the very files of
    /// the registered process therefore proves that this one is gone, and need not wait for the end of its session,
    /// which would be most of the time a node is away after a crash. Directories with the same ids that may be
    /// copies prove nothing: then the registered process is asked.
    private void checkPredecessorIsGone(
            BrokerRegistration existing, RegisterBrokerRequest request, PreviousRun previous) {
        if (previous.directories().stream()
                .noneMatch(dir -> !dir.equals(Uuid.ZERO) && existing.logDirs().contains(dir))) {
            throw new ApiException(
                    Errors.DUPLICATE_BROKER_REGISTRATION,
                    "Another broker is registered with id " + existing.id()
                            + " and its session has not ended: stop it, or give this node another node.id.");
        }
        // A broker of an older release has no such proof, and would be slow to come back after every crash.
        if (!request.hasPreviousRun()
                || previous.end() == PreviousRun.End.CLEAN
                || previous.end() == PreviousRun.End.KILLED) {
            return;
        }
        Liveness liveness =
                processes.contest(existing.id(), existing.epoch(), MetadataRecords.uuid(request.getIncarnationId()));
        String newAddress = address(MetadataRecords.endpoints(request.getEndpointsList()));
        if (liveness == Liveness.RUNNING) {
            String message =
                    "Two processes run as broker " + existing.id() + " with copies of one data directory. The one at "
                            + address(existing.listeners()) + " stays registered, the one at "
                            + newAddress
                            + " is refused. Do not start it again from the copy; to add a broker, give it another node.id"
                            + " and a new data directory.";
            processes.cloneRefused(existing.id(), message);
            throw new ApiException(Errors.INVALID_REGISTRATION, message);
        }
        // At the registered address it is usually the same machine after a power loss. That must not wait for a
        // session, after which a controller without heartbeats hands over and the wait begins again.
        boolean mayRunElsewhere = liveness == Liveness.EXPECTED
                || (liveness == Liveness.OVERDUE && !newAddress.equals(address(existing.listeners())));
        // A process that was replaced knows that its successor ran, so silence is not enough for it.
        if (liveness == Liveness.UNDECIDED || mayRunElsewhere || request.getWasRegistered()) {
            throw new ApiException(
                    Errors.DUPLICATE_BROKER_REGISTRATION,
                    "A process with the same log directory ids is registered as broker " + existing.id()
                            + " and may still run; waiting for its next heartbeat or the end of its session");
        }
    }

    private static String address(List<Endpoint> listeners) {
        return listeners.getFirst().host() + ":" + listeners.getFirst().port();
    }

    private static void check(MetadataImage image, RegisterBrokerRequest request) {
        Uuid cluster = MetadataRecords.uuid(request.getClusterId());
        if (!cluster.equals(image.cluster().clusterId())) {
            throw new ApiException(
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "Broker " + request.getBrokerId() + " belongs to cluster " + cluster + ", but this is cluster "
                            + image.cluster().clusterId() + ".");
        }
        if (request.getBrokerId() < 0) {
            throw new ApiException(
                    Errors.INVALID_REQUEST, "Broker id " + request.getBrokerId() + " is negative; ids start at 0.");
        }
        if (request.getEndpointsCount() == 0) {
            throw new ApiException(
                    Errors.INVALID_REGISTRATION,
                    "Broker " + request.getBrokerId() + " names no listener; set advertised.listeners.");
        }
        checkLogDirs(image, request);
        UpgradeReadiness.requireSupport(
                image,
                "Broker " + request.getBrokerId(),
                UpgradeReadiness.supported(BrokerRegistration.features(request.getFeaturesList())));
        for (Map.Entry<String, Short> feature :
                image.features().finalizedLevels().entrySet()) {
            checkFeature(request, feature.getKey(), feature.getValue());
        }
    }

    private static void checkLogDirs(MetadataImage image, RegisterBrokerRequest request) {
        List<Uuid> dirs = MetadataRecords.uuids(request.getLogDirsList());
        if (new HashSet<>(dirs).size() < dirs.size()) {
            throw new ApiException(
                    Errors.INVALID_REGISTRATION,
                    "Two log directories of broker " + request.getBrokerId()
                            + " have the same directory id: one is a copy of the other. Remove the copy.");
        }
        for (BrokerRegistration other : image.cluster().brokers()) {
            if (other.id() != request.getBrokerId()
                    && other.logDirs().stream().anyMatch(dir -> !dir.equals(Uuid.ZERO) && dirs.contains(dir))) {
                throw new ApiException(
                        Errors.INVALID_REGISTRATION,
                        "Broker " + request.getBrokerId() + " has a log directory that broker " + other.id()
                                + " registered: it is a copy. Remove it.");
            }
        }
    }

    private static void checkFeature(RegisterBrokerRequest request, String name, short level) {
        for (FeatureRange range : request.getFeaturesList()) {
            if (range.getName().equals(name)) {
                if (level < range.getMinLevel() || level > range.getMaxLevel()) {
                    throw new ApiException(
                            Errors.UNSUPPORTED_VERSION,
                            "Unable to register broker " + request.getBrokerId() + ": it supports " + name
                                    + " from level " + range.getMinLevel() + " to " + range.getMaxLevel()
                                    + ", but level " + level + " is finalized. Run a release that supports it.");
                }
                return;
            }
        }
        throw new ApiException(
                Errors.UNSUPPORTED_VERSION,
                "Unable to register broker " + request.getBrokerId() + ": it does not know feature " + name
                        + ", of which level " + level + " is finalized. Run a release that supports it.");
    }
}
