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
        if (!own.safeToStop() || Math.abs(ageMs) > FRESH_MS) {
            return new Answers.Safe(
                    own.safeToStop(),
                    own.reasons(),
                    own.blockedPartitions(),
                    own.quorumBlocked(),
                    file.toString(),
                    false,
                    own.waitingHelps(),
                    own.turn());
        }
        PermitStopResponse response = request();
        boolean granted = response.getReasonsCount() == 0;
        return new Answers.Safe(
                granted,
                List.copyOf(response.getReasonsList()),
                response.getBlockedPartitions(),
                response.getQuorumBlocked(),
                file.toString(),
                granted,
                // Nothing depends on a fenced broker, and it may never reach a controller with these settings.
                !granted && (node.config().isController() || node.serving().getAsBoolean()),
                0);
    }

    private PermitStopResponse request() {
        try {
            return new OwnOperations(node)
                    .call(
                            PermitStop.CALL,
                            PermitStopRequest.newBuilder()
                                    .setNodeId(node.config().nodeId())
                                    .build());
        } catch (ApiException e) {
            return PermitStopResponse.newBuilder()
                    .addReasons("the active controller has not decided: " + e.getMessage())
                    .build();
        }
    }
}
