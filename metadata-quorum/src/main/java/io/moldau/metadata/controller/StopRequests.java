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

    private static final long MAX_VOTER_LAG_MS = 3_000;

    @Override
    public ControllerResult<PermitStopResponse> plan(
            MetadataImage image, ControllerContext context, PermitStopRequest request) {
        long nowMs = parts.time().milliseconds();
        return new PermitStop(parts.settings())
                .plan(image, request, voters(parts.quorum().describe(), nowMs), nowMs);
    }

    /// A voter that responds but lacks entries cannot help to commit, so it counts as stopped.
    static StopSafety.Quorum voters(QuorumDescription quorum, long nowMs) {
        Set<Integer> voters = new HashSet<>();
        Set<Integer> alive = new HashSet<>();
        for (QuorumDescription.Replica voter : quorum.voters()) {
            voters.add(voter.nodeId());
            if (voter.nodeId() == quorum.leaderId()
                    || (voter.lastCaughtUpMs() >= 0 && nowMs - voter.lastCaughtUpMs() <= MAX_VOTER_LAG_MS)) {
                alive.add(voter.nodeId());
            }
        }
        return new StopSafety.Quorum(voters, alive);
    }
}
