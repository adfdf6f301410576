package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.AlterRecoveryRequest;
import io.moldau.metadata.message.AlterRecoveryResponse;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.LongSupplier;

/// An operator lets a recovery of the quorum go on without brokers, or finishes it. The elections that this
/// allows follow with the next heartbeats.
public final class AlterRecovery {

    public static final NodeCall<AlterRecoveryRequest, AlterRecoveryResponse> CALL = OperatorCalls.call(
            "alterRecovery",
            20_030,
            AlterRecoveryRequest.getDefaultInstance(),
            AlterRecoveryResponse.getDefaultInstance());

    private final LongSupplier wallClockMs;

    public AlterRecovery(LongSupplier wallClockMs) {
        this.wallClockMs = wallClockMs;
    }

    public ControllerResult<AlterRecoveryResponse> plan(MetadataImage image, AlterRecoveryRequest request) {
        MetadataRecovery before = image.history().recovery();
        if (!before.unfinished()) {
            return ControllerResult.of(List.of(), AlterRecoveryResponse.getDefaultInstance());
        }
        checkBrokers(image, before, request.getWithoutBrokersList());
        MetadataRecovery after = before.without(request.getWithoutBrokersList());
        var delta = new MetadataDelta(image);
        delta.replay(after.toRecord());
        RecoveryProgress progress = RecoveryProgress.of(delta.current());
        var records = new ArrayList<MetadataRecord>();
        if (request.getFinish() && progress.waitingPartitions() == 0) {
            after = after.finished();
            // The lost quorum may have undeleted any of these topics, so none must be purged for its age now.
            records.addAll(TrashPolicy.restartTimes(image, wallClockMs.getAsLong()));
        }
        if (!after.equals(before)) {
            records.add(after.toRecord());
        }
        return ControllerResult.of(
                records,
                AlterRecoveryResponse.newBuilder()
                        .setUnfinished(after.unfinished())
                        .setWaitingPartitions(progress.waitingPartitions())
                        .addAllAbsentBrokers(progress.absentBrokers())
                        .build());
    }

    private static void checkBrokers(MetadataImage image, MetadataRecovery recovery, List<Integer> brokers) {
        if (brokers.isEmpty()) {
            return;
        }
        var withReplicas = new HashSet<Integer>();
        image.topics()
                .topics()
                .forEach(topic -> topic.partitions().values().forEach(it -> withReplicas.addAll(it.replicas())));
        for (int id : brokers) {
            if (recovery.skips(id)) {
                continue;
            }
            if (!withReplicas.contains(id)) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "Broker " + id + " has no replica, so nothing waits for it.");
            }
            if (image.cluster().isUnfenced(id)) {
                throw new ApiException(
                        Errors.INVALID_REQUEST,
                        "Broker " + id + " is running. To go on without its replicas, stop it first.");
            }
        }
    }
}
