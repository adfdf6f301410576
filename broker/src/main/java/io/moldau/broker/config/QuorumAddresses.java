package io.moldau.broker.config;

import io.moldau.broker.config.NodeConfig.HostPort;
import io.moldau.broker.config.NodeConfig.Voter;
import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigValues;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Reads the voters and bootstrap servers of the metadata quorum, and checks them against the node's role.
final class QuorumAddresses {

    private QuorumAddresses() {}

    static List<Voter> checkedVoters(ConfigValues values, int nodeId, boolean controller) {
        List<Voter> parsed = new ArrayList<>();
        List<String> texts = values.get(ClusterKeys.CONTROLLER_QUORUM_VOTERS);
        for (String text : texts) {
            parsed.add(Listeners.voter(text));
        }
        Set<Integer> ids = new HashSet<>();
        for (Voter voter : parsed) {
            if (!ids.add(voter.id())) {
                throw new ConfigException("controller.quorum.voters names voter " + voter.id() + " twice.");
            }
        }
        if (!parsed.isEmpty() && controller && !ids.contains(nodeId)) {
            throw new ConfigException(
                    "process.roles has controller, but controller.quorum.voters="
                            + String.join(",", texts) + " does not name node.id=" + nodeId + ". In a new cluster, add "
                            + nodeId
                            + "@host:port to it on all nodes. The voters of an existing cluster cannot change by this setting: give this node"
                            + " process.roles=broker, or restart all controllers with controller.quorum.bootstrap.servers in its place.");
        }
        if (!parsed.isEmpty() && !controller && ids.contains(nodeId)) {
            throw new ConfigException("controller.quorum.voters=" + String.join(",", texts) + " names node.id=" + nodeId
                    + ", but process.roles has no controller. Give this node another node.id, or the role.");
        }
        return List.copyOf(parsed);
    }

    static List<HostPort> checkedBootstrapServers(ConfigValues values, List<Voter> voters, boolean controller) {
        List<HostPort> servers = new ArrayList<>();
        for (String text : values.get(ClusterKeys.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS)) {
            servers.add(Listeners.hostPort("controller.quorum.bootstrap.servers", text));
        }
        if (voters.isEmpty() && servers.isEmpty() && !controller) {
            throw new ConfigException(
                    "process.roles has no controller, so this node needs the controllers' addresses. Set"
                            + " controller.quorum.bootstrap.servers to host:port of some of them, or"
                            + " controller.quorum.voters to id@host:port of all.");
        }
        if (values.get(MoldauKeys.JOIN_ONLY) && (servers.isEmpty() || (controller && !voters.isEmpty()))) {
            throw new ConfigException("moldau.join.only (--join) needs controller.quorum.bootstrap.servers, and on a"
                    + " controller excludes controller.quorum.voters.");
        }
        if (controller
                && values.get(MoldauKeys.QUORUM_MIN_VOTERS) > 0
                && !values.get(ClusterKeys.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE)) {
            throw new ConfigException("moldau.quorum.min.voters lets voters leave when they stop, and this one would"
                    + " not return. Set controller.quorum.auto.join.enable=true.");
        }
        return List.copyOf(servers);
    }
}
