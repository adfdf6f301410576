package io.moldau.ops.bench.node;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// One node that is to run, whatever broker it is.
///
/// @param folder for everything it writes
/// @param id from 1
/// @param ports of the cluster's nodes, by id
/// @param tlsPort of a listener that speaks TLS; 0 for none
/// @param settings further broker properties, by Kafka's names
public record NodePlan(Path folder, int id, List<Ports> ports, int tlsPort, Map<String, String> settings) {

    /// After which the files of a deleted topic are removed: room is needed soon, and no cell is to be disturbed by
    /// it.
    static final Duration DELETE_DELAY = Duration.ofSeconds(1);

    private static final String HOST = "127.0.0.1";

    /// @param client for clients and other brokers
    public record Ports(int client, int controller) {}

    public NodePlan {
        ports = List.copyOf(ports);
        settings = Map.copyOf(settings);
    }

    public static NodePlan single(Path folder, Ports ports) {
        return new NodePlan(folder, 1, List.of(ports), 0, Map.of());
    }

    /// One of several nodes that are a cluster together, each a controller too.
    public static NodePlan member(Path folder, int id, List<Ports> ports) {
        return new NodePlan(folder, id, ports, 0, Map.of());
    }

    NodePlan withTls(int port, Map<String, String> certificate) {
        return new NodePlan(folder, id, ports, port, certificate);
    }

    public Ports own() {
        return ports.get(id - 1);
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(HOST, own().client());
    }

    public InetSocketAddress tlsAddress() {
        return new InetSocketAddress(HOST, tlsPort);
    }

    String voters() {
        return IntStream.rangeClosed(1, ports.size())
                .mapToObj(it -> it + "@" + HOST + ":" + ports.get(it - 1).controller())
                .collect(Collectors.joining(","));
    }

    String listeners(boolean withController) {
        return "PLAINTEXT://" + HOST + ":" + own().client()
                + (withController ? ",CONTROLLER://" + HOST + ":" + own().controller() : "")
                + (tlsPort == 0 ? "" : ",SSL://" + HOST + ":" + tlsPort);
    }

    /// What both brokers are told: what internal topics need on so few nodes, groups that wait for nobody, and
    /// deletions that are over soon.
    Map<String, String> common() {
        String replicas = Integer.toString(Math.min(3, ports.size()));
        String inSync = ports.size() < 3 ? "1" : "2";
        Map<String, String> common = new LinkedHashMap<>();
        common.put("offsets.topic.replication.factor", replicas);
        common.put("transaction.state.log.replication.factor", replicas);
        common.put("transaction.state.log.min.isr", inSync);
        common.put("share.coordinator.state.topic.replication.factor", replicas);
        common.put("share.coordinator.state.topic.min.isr", inSync);
        common.put("min.insync.replicas", inSync);
        common.put("group.initial.rebalance.delay.ms", "0");
        common.put("log.segment.delete.delay.ms", Long.toString(DELETE_DELAY.toMillis()));
        if (tlsPort > 0) {
            // Kafka's default names no controllers as soon as another protocol is in use.
            common.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL");
        }
        common.putAll(settings);
        return common;
    }
}
