package io.moldau.ops.cli;

import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;

/// Refuses a recovery while the quorum may work. A controller that accepts a connection counts as running,
/// since wrong credentials would make a healthy quorum look lost.
///
/// @param client the settings for TLS and SASL, and how long to wait
record LostQuorumCheck(ToolContext context, Properties client) {
    private static final String REHEARSAL = " To practise on copies, use --rehearsal.";

    private record Address(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /// @param nodeId of the controller that is to be recovered
    void run(MetadataImage image, int nodeId) {
        Set<Address> registered = new LinkedHashSet<>();
        List<Address> running = new ArrayList<>();
        for (ControllerRegistration controller : image.cluster().controllers()) {
            controller.listeners().stream().findFirst().ifPresent(listener -> {
                var address = new Address(listener.host(), listener.port());
                if (registered.add(address) && accepts(address)) {
                    if (controller.id() == nodeId) {
                        throw new ToolException(
                                "Controller " + nodeId + " is running at " + address + ".",
                                "Check it with 'moldau quorum status'. If the quorum is lost, stop that node first."
                                        + REHEARSAL);
                    }
                    running.add(address);
                }
            });
        }
        if (running.size() > registered.size() / 2) {
            throw new ToolException(
                    "A majority of the controllers responds: " + running + " of " + registered + ".",
                    "Check them with 'moldau quorum status'. If they have lost their logs, stop them first."
                            + REHEARSAL);
        }
        // An earlier recovery may run at the address of any former voter.
        image.history().recovery().formerControllers().stream()
                .map(endpoint -> new Address(endpoint.getHost(), endpoint.getPort()))
                .filter(address -> !registered.contains(address) && accepts(address))
                .forEach(running::add);
        running.forEach(this::refuseLeader);
    }

    private boolean accepts(Address address) {
        return context.machine().dial(address.host(), address.port()).isEmpty();
    }

    private void refuseLeader(Address address) {
        var properties = new Properties();
        properties.putAll(client);
        properties.remove(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        properties.put(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG, address.toString());
        int leader;
        try (Cluster cluster = context.clusters().apply(properties)) {
            leader = cluster.quorum().leaderId();
        } catch (ToolException e) {
            context.note("The controller at " + address + " is running and names no leader. If it has a metadata log,"
                    + " stop it and name a copy of its directory with --from. (" + e.getMessage() + ")");
            return;
        }
        if (leader >= 0) {
            throw new ToolException(
                    "The controller at " + address + " belongs to a working quorum, led by node " + leader + ".",
                    "If that is a recovered quorum, add this node to it: see 'moldau quorum add --help'.");
        }
    }
}
