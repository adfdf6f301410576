package io.moldau.metadata.controller;

import io.moldau.metadata.controller.op.PermitStop;
import io.moldau.metadata.controller.op.StopSafety;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.PermitStopRequest;
import io.moldau.metadata.message.PermitStopResponse;
import io.moldau.metadata.quorum.QuorumDescription;
import java.util.HashSet;
import java.util.Set;

/// Gives [PermitStop] the time and the state of the voters.
record StopRequests(ControllerParts parts) implements ControllerOperation<PermitStopRequest, PermitStopResponse> {

    private static final long SILENT_VOTER_MS = 3_000;

    @Override
    public ControllerResult<PermitStopResponse> plan(
            MetadataImage image, ControllerContext context, PermitStopRequest request) {
        QuorumDescription quorum = parts.quorum().describe();
        long nowMs = parts.time().milliseconds();
        Set<Integer> voters = new HashSet<>();
        Set<Integer> alive = new HashSet<>();
        for (QuorumDescription.Replica voter : quorum.voters()) {
            voters.add(voter.nodeId());
            if (voter.nodeId() == quorum.leaderId()
                    || (voter.lastFetchMs() >= 0 && nowMs - voter.lastFetchMs() <= SILENT_VOTER_MS)) {
                alive.add(voter.nodeId());
            }
        }
        return new PermitStop(parts.settings()).plan(image, request, new StopSafety.Quorum(voters, alive), nowMs);
    }
}
