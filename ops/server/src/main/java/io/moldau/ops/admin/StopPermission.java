package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.common.ApiException;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.op.PermitStop;
import io.moldau.metadata.message.PermitStopRequest;
import io.moldau.metadata.message.PermitStopResponse;
import java.nio.file.Path;
import java.util.List;

/// Requests the controller's permission to stop on behalf of `moldau stop --when-safe` or the `probe` script.
///
/// `/safe-to-stop` needs no credentials, so a request alone must change nothing. The command proves that it may
/// stop the node by touching a file in the node's data directory.
record StopPermission(NodeView node) {

    private static final String FILE = "stop.order";

    /// The file of a command that was killed must not count for long.
    private static final long FRESH_MS = 10_000;

    /// Adds the controller's decision to the node's own, if a command has requested it.
    Answers.Safe decide(Answers.Safe own) {
        if (!node.image().get().features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2)) {
            return own;
        }
        Path file = node.config().metadataLogDir().toAbsolutePath().resolve(FILE);
        long ageMs = node.time().milliseconds() - file.toFile().lastModified();
        if (own.waitingHelps() || Math.abs(ageMs) > FRESH_MS) {
            return new Answers.Safe(
                    own.safeToStop(),
                    own.reasons(),
                    own.blockedPartitions(),
                    own.quorumBlocked(),
                    file.toString(),
                    false,
                    own.waitingHelps());
        }
        try {
            return combine(own, request(), file);
        } catch (ApiException e) {
            List<String> reasons = List.of("the active controller has not decided: " + e.getMessage());
            return new Answers.Safe(false, reasons, 0, false, file.toString(), false, mayWait(own));
        }
    }

    private Answers.Safe combine(Answers.Safe own, PermitStopResponse response, Path file) {
        boolean granted = PermitStop.isGranted(response);
        boolean safe = response.getReasonsCount() == 0;
        return new Answers.Safe(
                safe,
                List.copyOf(response.getReasonsList()),
                granted && !safe ? own.blockedPartitions() : response.getBlockedPartitions(),
                granted && !safe ? own.quorumBlocked() : response.getQuorumBlocked(),
                file.toString(),
                granted,
                !granted && (mayWait(own) || hasMoreObstacles(response, own)));
    }

    /// The controller can know more than the node, such as that a voter responds but lags.
    static boolean hasMoreObstacles(PermitStopResponse response, Answers.Safe own) {
        return (response.getQuorumBlocked() && !own.quorumBlocked())
                || response.getBlockedPartitions() > own.blockedPartitions();
    }

    /// A controller of an earlier release never permits a stop that is not safe. Nothing depends on a fenced broker,
    /// and it may never reach a controller with these settings.
    private boolean mayWait(Answers.Safe own) {
        return own.safeToStop()
                && (node.config().isController() || node.serving().getAsBoolean());
    }

    private PermitStopResponse request() {
        return new OwnOperations(node)
                .call(
                        PermitStop.CALL,
                        PermitStopRequest.newBuilder()
                                .setNodeId(node.config().nodeId())
                                .build());
    }
}
