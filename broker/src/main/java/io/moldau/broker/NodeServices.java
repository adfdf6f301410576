package io.moldau.broker;

import io.moldau.broker.config.LogLevels;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.coordinator.group.GroupEvents;
import io.moldau.broker.coordinator.runtime.CoordinatorMetrics;
import io.moldau.broker.coordinator.transaction.TransactionMetrics;
import io.moldau.broker.net.EventLoops;
import io.moldau.broker.replica.ReplicaMetrics;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.sasl.LoginMetrics;
import io.moldau.broker.telemetry.ClientMetricsReceiver;
import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.common.time.SystemTime;
import io.moldau.common.time.Time;
import io.moldau.log.LogMetrics;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.quorum.QuorumMetrics;
import java.security.SecureRandom;
import java.util.List;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a node gets from outside: clock, randomness, disk, those who count, and what happens after a fault of its own.
///
/// @param random must bear being used by several threads
/// @param observers told of new metadata after everybody else
/// @param hazards where the node's parts report what an operator must know; one for each node
/// @param memory the shares of what clients can grow; one for each node
public record NodeServices(
        Time time,
        RandomGenerator random,
        LogStorage storage,
        Meters meters,
        List<MetadataPublisher> observers,
        LogLevels logLevels,
        FaultHandler faults,
        Hazards hazards,
        MemoryBudget memory) {

    /// Those who count, each in its part of the node.
    ///
    /// @param clients gets what clients count
    public record Meters(
            RequestMetrics requests,
            LogMetrics logs,
            QuorumMetrics quorum,
            ControllerMetrics controller,
            CoordinatorMetrics coordinators,
            GroupEvents groups,
            TransactionMetrics transactions,
            ReplicaMetrics replicas,
            LoginMetrics logins,
            ClientMetricsReceiver clients) {

        /// Nothing is counted.
        public static final Meters NONE = new Meters(
                RequestMetrics.NONE,
                LogMetrics.NONE,
                QuorumMetrics.NONE,
                ControllerMetrics.NONE,
                CoordinatorMetrics.NONE,
                GroupEvents.NONE,
                TransactionMetrics.NONE,
                ReplicaMetrics.NONE,
                LoginMetrics.NONE,
                ClientMetricsReceiver.NONE);
    }

    private static final Logger LOG = LoggerFactory.getLogger(NodeServices.class);

    public NodeServices {
        observers = List.copyOf(observers);
    }

    /// With the memory that this process may use.
    public NodeServices(
            Time time,
            RandomGenerator random,
            LogStorage storage,
            Meters meters,
            List<MetadataPublisher> observers,
            LogLevels logLevels,
            FaultHandler faults,
            Hazards hazards) {
        this(
                time,
                random,
                storage,
                meters,
                observers,
                logLevels,
                faults,
                hazards,
                new MemoryBudget(Runtime.getRuntime().maxMemory(), EventLoops.maxDirectMemory()));
    }

    /// With hazards of its own, which are written to the log.
    public NodeServices(
            Time time,
            RandomGenerator random,
            LogStorage storage,
            Meters meters,
            List<MetadataPublisher> observers,
            LogLevels logLevels,
            FaultHandler faults) {
        this(time, random, storage, meters, observers, logLevels, faults, new Hazards(NodeServices::log));
    }

    /// Those of a real process. Nothing is counted, and a fault ends the process.
    public static NodeServices real() {
        return new NodeServices(
                new SystemTime(),
                new SecureRandom(),
                new NioLogStorage(),
                Meters.NONE,
                List.of(),
                LogLevels.FIXED,
                NodeServices::halt);
    }

    /// With others who count and look.
    public NodeServices withMeters(Meters others, List<MetadataPublisher> metadataObservers) {
        return new NodeServices(time, random, storage, others, metadataObservers, logLevels, faults, hazards, memory);
    }

    /// With levels that can be changed while the node runs.
    public NodeServices withLogLevels(LogLevels levels) {
        return new NodeServices(time, random, storage, meters, observers, levels, faults, hazards, memory);
    }

    /// With another clock.
    public NodeServices withTime(Time other) {
        return new NodeServices(other, random, storage, meters, observers, logLevels, faults, hazards, memory);
    }

    public NodeServices withStorage(LogStorage other) {
        return new NodeServices(time, random, other, meters, observers, logLevels, faults, hazards, memory);
    }

    public NodeServices withFaults(FaultHandler handler) {
        return new NodeServices(time, random, storage, meters, observers, logLevels, handler, hazards, memory);
    }

    public NodeServices withMemory(MemoryBudget other) {
        return new NodeServices(time, random, storage, meters, observers, logLevels, faults, hazards, other);
    }

    /// With the budget that the node's settings ask for; these services themselves if they have it.
    public NodeServices sizedBy(NodeConfig config) {
        long queuedBytes = config.get(NetworkKeys.QUEUED_MAX_REQUEST_BYTES);
        MemoryBudget sized = memory.withRequestBytes(queuedBytes);
        return sized.share(MemoryUse.REQUESTS).limit()
                        == memory.share(MemoryUse.REQUESTS).limit()
                ? this
                : withMemory(sized);
    }

    private static void log(Hazards.Raised hazard, boolean active) {
        if (active) {
            LOG.warn("hazard kind={} subject=\"{}\" {}", hazard.kind().label(), hazard.subject(), hazard.text());
        } else {
            LOG.info("hazard cleared kind={} subject=\"{}\"", hazard.kind().label(), hazard.subject());
        }
    }

    /// A node that has found itself wrong must not go on: what it would write next could be wrong too.
    private static void halt(String where, Throwable fault) {
        LOG.error("Fatal fault, exiting where=\"{}\"", where, fault);
        Runtime.getRuntime().halt(1);
    }
}
