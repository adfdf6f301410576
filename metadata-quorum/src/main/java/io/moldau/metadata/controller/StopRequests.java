package io.moldau.metadata.controller;

import io.moldau.metadata.controller.op.PermitStop;
import io.moldau.metadata.controller.op.StopSafety;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.PermitStopRequest;
import io.moldau.metadata.message.PermitStopResponse;
import io.moldau.metadata.quorum.QuorumDescription;

/// Gives [PermitStop] the time and the state of the voters.
record StopRequests(ControllerParts parts) implements ControllerOperation<PermitStopRequest, PermitStopResponse> {

    @Override
    public ControllerResult<PermitStopResponse> plan(
            MetadataImage image, ControllerContext context, PermitStopRequest request) {
        long nowMs = parts.time().milliseconds();
        QuorumDescription quorum = parts.quorum().describe();
        var voters = new StopSafety.Quorum(
                quorum.voterIds(), quorum.keepingUp(nowMs, parts.quorum().electionTimeoutMs()));
        return new PermitStop(parts.settings()).plan(image, request, voters, nowMs);
    }
}
