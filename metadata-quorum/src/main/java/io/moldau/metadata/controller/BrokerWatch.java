package io.moldau.metadata.controller;

import io.moldau.common.Endpoint;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The connections that a controller makes to brokers, and the hazards it raises about brokers: carries out what
/// [ReachableListeners] decides. Owned by the controller's thread, whether the controller is active or not.
final class BrokerWatch {

    /// On a network that works a machine refuses in a fraction of this.
    private static final long PROBE_TIMEOUT_MS = 500;

    /// With the back-off between them, so many checks take longer than the session of a dead broker.
    private static final int FAILURES_UNTIL_HAZARD = 7;

    /// A clone that a supervisor restarts keeps the hazard raised.
    private static final long CLONE_HAZARD_NANOS = TimeUnit.MINUTES.toNanos(15);

    private final int nodeId;
    private final @Nullable String interBrokerListener;
    private final LivenessProbe probe;
    private final Executor loop;
    private final Time time;
    private final Hazards hazards;
    private final ReachableListeners listeners = new ReachableListeners();
    private final Map<Integer, Long> cloneHazardEndNanos = new HashMap<>();
    private Set<Integer> unreachable = Set.of();

    /// @param loop runs on the controller's thread
    BrokerWatch(
            int nodeId,
            @Nullable String interBrokerListener,
            LivenessProbe probe,
            Executor loop,
            Time time,
            Hazards hazards) {
        this.nodeId = nodeId;
        this.interBrokerListener = interBrokerListener;
        this.probe = probe;
        this.loop = loop;
        this.time = time;
        this.hazards = hazards;
    }

    /// Completes with true, on any thread, if an address that accepted connections before refuses them now.
    CompletableFuture<Boolean> isGone(BrokerRegistration broker) {
        Endpoint listener = listener(broker);
        return listeners.hasAccepted(broker.id(), listener)
                ? probe.isGone(listener, PROBE_TIMEOUT_MS)
                : CompletableFuture.completedFuture(false);
    }

    /// Connects to every active broker. Completes on any thread with whether each has accepted, and never fails.
    CompletableFuture<Map<Integer, Boolean>> connectToAll(ClusterImage cluster) {
        var attempts = new TreeMap<Integer, CompletableFuture<Boolean>>();
        for (BrokerRegistration broker : cluster.brokers()) {
            if (broker.isActive() && !broker.listeners().isEmpty()) {
                attempts.put(
                        broker.id(),
                        probe.accepts(listener(broker), PROBE_TIMEOUT_MS).exceptionally(_ -> false));
            }
        }
        return CompletableFuture.allOf(attempts.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var accepted = new TreeMap<Integer, Boolean>();
                    attempts.forEach((id, attempt) -> accepted.put(id, attempt.join()));
                    return accepted;
                });
    }

    /// Connects to the running brokers that have not accepted a connection yet, and updates the hazards.
    ///
    /// @return whether it has to be called again even if the cluster does not change
    boolean check(ClusterImage cluster) {
        var running = new HashMap<Integer, Endpoint>();
        for (BrokerRegistration broker : cluster.brokers()) {
            // The broker in this process cannot die without this controller.
            if (!broker.fenced() && broker.id() != nodeId && !broker.listeners().isEmpty()) {
                running.put(broker.id(), listener(broker));
            }
        }
        long now = time.nanoseconds();
        for (ReachableListeners.Target target : listeners.due(running, now)) {
            var _ = probe.accepts(target.listener(), PROBE_TIMEOUT_MS)
                    .whenComplete((accepted, failure) -> loop.execute(() -> listeners.checked(
                            target, failure == null && Boolean.TRUE.equals(accepted), time.nanoseconds())));
        }
        reportUnreachable(cluster);
        for (var clone : Map.copyOf(cloneHazardEndNanos).entrySet()) {
            if (now - clone.getValue() >= 0) {
                cloneHazardEndNanos.remove(clone.getKey());
                hazards.clear(Hazard.DUPLICATE_BROKER, subject(clone.getKey()));
            }
        }
        return !listeners.unreachable(0).isEmpty() || !cloneHazardEndNanos.isEmpty();
    }

    void cloneRefused(int brokerId, String message) {
        cloneHazardEndNanos.put(brokerId, time.nanoseconds() + CLONE_HAZARD_NANOS);
        hazards.raise(Hazard.DUPLICATE_BROKER, subject(brokerId), message);
    }

    private void reportUnreachable(ClusterImage cluster) {
        var now = new HashSet<Integer>();
        cluster.modeMap().forEach((id, mode) -> {
            if (mode.unreachable() && cluster.isActive(id)) {
                now.add(id);
                hazards.raise(
                        Hazard.BROKER_LISTENER_UNREACHABLE,
                        subject(id),
                        "Broker " + id + " sends heartbeats, but its inter-broker listener cannot be reached, or its"
                                + " link to another broker is broken. Until that ends, its leaderships move where"
                                + " that is safe. Check its firewall and advertised.listeners; the brokers' hazards"
                                + " name the links.");
            }
        });
        for (ReachableListeners.Target target : listeners.unreachable(FAILURES_UNTIL_HAZARD)) {
            if (!now.add(target.brokerId())) {
                continue;
            }
            Endpoint listener = target.listener();
            hazards.raise(
                    Hazard.BROKER_LISTENER_UNREACHABLE,
                    subject(target.brokerId()),
                    "Controller " + nodeId + " cannot connect to listener " + listener.listenerName() + " of broker "
                            + target.brokerId() + " at " + listener.host() + ":" + listener.port()
                            + ". The broker is not fenced for that, but if it crashes its leaders move only after"
                            + " broker.session.timeout.ms. Check advertised.listeners, and let controllers through the"
                            + " firewall to the inter-broker listener.");
        }
        for (int brokerId : unreachable) {
            if (!now.contains(brokerId)) {
                hazards.clear(Hazard.BROKER_LISTENER_UNREACHABLE, subject(brokerId));
            }
        }
        unreachable = now;
    }

    /// A node that is no broker has no inter-broker listener; brokers register theirs first.
    private Endpoint listener(BrokerRegistration broker) {
        Endpoint named = interBrokerListener == null ? null : broker.listener(interBrokerListener);
        return named == null ? broker.listeners().getFirst() : named;
    }

    private static String subject(int brokerId) {
        return "broker " + brokerId;
    }
}
