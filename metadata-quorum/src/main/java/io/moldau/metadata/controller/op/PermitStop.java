package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.PermitStopRequest;
import io.moldau.metadata.message.PermitStopResponse;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Grants a node permission to stop, as if all other holders had stopped. The permission is a metadata record, so
/// a new controller honours it. It ends when the node restarts, or after [#LEASE_MS].
///
/// A stop that can never be safe, as with a single replica, gets it too once waiting cannot make it safer. Otherwise
/// one such partition would let all nodes stop together.
public record PermitStop(ControllerSettings settings) {

    public static final NodeCall<PermitStopRequest, PermitStopResponse> CALL = OperatorCalls.call(
            "permitStop", 20_014, PermitStopRequest.getDefaultInstance(), PermitStopResponse.getDefaultInstance());

    /// It must outlast a slow shutdown. After that the node counts as stopped because it is.
    public static final long LEASE_MS = 300_000;

    public ControllerResult<PermitStopResponse> plan(
            MetadataImage image, PermitStopRequest request, StopSafety.Quorum quorum, long nowMs) {
        int id = request.getNodeId();
        Uuid process = process(image.cluster(), id);
        if (process == null) {
            throw new ApiException(Errors.BROKER_ID_NOT_REGISTERED, "Node " + id + " is not registered.");
        }
        var rules = new TopicRules(image, settings);
        ToIntFunction<String> minInsync = topic -> rules.of(topic).minInsyncReplicas();
        StopSafety.Verdict verdict = StopSafety.verdict(id, false, image, quorum, minInsync);
        var response = PermitStopResponse.newBuilder().addAllReasons(verdict.reasons());
        if (!verdict.safe() && StopSafety.waitingHelps(id, false, image, quorum, minInsync)) {
            return ControllerResult.answer(response.setBlockedPartitions(verdict.blockedPartitions())
                    .setQuorumBlocked(verdict.quorumBlocked())
                    .build());
        }
        BrokerMode permitted = image.cluster().mode(id).withMaintenance(nowMs + LEASE_MS, process);
        return ControllerResult.of(List.of(permitted.toRecord(id)), response.build());
    }

    /// The stop is also safe only if the response has no reasons.
    public static boolean isGranted(PermitStopResponse response) {
        return response.getBlockedPartitions() == 0 && !response.getQuorumBlocked();
    }

    /// The records that end the permissions which have expired or whose node has restarted.
    public static List<MetadataRecord> ended(MetadataImage image, long nowMs) {
        var records = new ArrayList<MetadataRecord>();
        image.cluster().modeMap().forEach((id, mode) -> {
            long leftMs = mode.maintenanceUntilMs() - nowMs;
            // Far more than a lease is left if a clock was set back.
            boolean expired = leftMs <= 0 || leftMs > 2 * LEASE_MS;
            if (mode.inMaintenance() && (expired || !mode.maintenanceProcess().equals(process(image.cluster(), id)))) {
                records.add(mode.withoutMaintenance().toRecord(id));
            }
        });
        return records;
    }

    private static @Nullable Uuid process(ClusterImage cluster, int id) {
        BrokerRegistration broker = cluster.broker(id);
        if (broker != null) {
            return broker.incarnationId();
        }
        ControllerRegistration controller = cluster.controller(id);
        return controller == null ? null : controller.incarnationId();
    }
}
