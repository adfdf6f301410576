package io.moldau.metadata.quorum.admission;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.Voter;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Reads from the status of other controllers which levels of `moldau.version` they support. Pure.
final class PeerLevels {

    private PeerLevels() {}

    /// The highest level that this release and all others that have responded support. A fixed voter that has
    /// not responded may run any release, and makes it 0.
    static int founding(int nodeId, List<Integer> fixedVoters, Collection<ControllerStatus> others) {
        var silent = new HashSet<>(fixedVoters);
        silent.remove(nodeId);
        int level = MoldauVersion.LATEST.level();
        for (ControllerStatus other : others) {
            silent.remove(other.getController().getControllerId());
            level = Math.clamp(other.getHighestLevel(), 0, level);
        }
        return silent.isEmpty() ? level : 0;
    }

    static Set<PeerAddress> addresses(List<Voter> controllers) {
        return controllers.stream().map(PeerLevels::address).collect(Collectors.toSet());
    }

    /// By node id. A response counts only if it comes from the controller that was meant.
    static Map<Integer, Integer> highest(List<Voter> controllers, Survey survey, ControllerStatus own) {
        var levels = new HashMap<Integer, Integer>();
        for (Voter controller : controllers) {
            ControllerStatus status = survey.statuses().get(address(controller));
            if (survey.older().contains(address(controller))) {
                levels.put(controller.nodeId(), 0);
            } else if (status != null
                    && status.getController().getControllerId() == controller.nodeId()
                    && Peers.isOfCluster(status, own)) {
                levels.merge(controller.nodeId(), status.getHighestLevel(), Math::min);
            }
        }
        return levels;
    }

    private static PeerAddress address(Voter controller) {
        return new PeerAddress(controller.host(), controller.port());
    }
}
