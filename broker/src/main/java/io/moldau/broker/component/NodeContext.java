package io.moldau.broker.component;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.events.EventLog;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.broker.task.BackgroundTasks;
import io.moldau.broker.task.Closings;
import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.image.MetadataImage;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// What every component is given. Thread-safe.
///
/// @param resolver resolves the settings that can change while the node runs
/// @param closings takes what a component opens; what was opened last is closed first
public record NodeContext(
        NodeConfig config,
        BrokerSettings settings,
        ConfigResolver resolver,
        Platform platform,
        MetadataCache cache,
        Closings closings) {
    public int nodeId() {
        return config.nodeId();
    }

    /// What the node knows of the cluster now.
    public MetadataImage image() {
        return cache.image();
    }

    /// Empty if there is none.
    public String interBrokerListener() {
        return Objects.requireNonNullElse(config.interBrokerListener(), "");
    }

    /// A client of partitions with connections of its own, which end with the node.
    ///
    /// @param purpose part of the client id that brokers see
    /// @param timeoutMs how long a broker may take
    public PartitionClient partitionClient(String purpose, int timeoutMs) {
        String listener = interBrokerListener();
        var links = new BrokerLinks(broker -> broker.listener(listener), purpose, platform.brokers(), this::image);
        return new PartitionClient(closings.opened("connections for " + purpose, links), this::image, timeoutMs);
    }

    /// A rate-limited log at INFO, which reports what it has suppressed when the node stops.
    public EventLog eventLog(Class<?> logger) {
        return eventLog(logger, LoggerFactory.getLogger(logger)::info);
    }

    /// The same at WARN.
    public EventLog warningLog(Class<?> logger) {
        return eventLog(logger, LoggerFactory.getLogger(logger)::warn);
    }

    private EventLog eventLog(Class<?> logger, Consumer<String> out) {
        return closings.opened(logger.getSimpleName(), new EventLog(time(), timer(), out));
    }

    public Time time() {
        return platform.time();
    }

    public Timer timer() {
        return platform.timer();
    }

    public BackgroundTasks tasks() {
        return platform.tasks();
    }

    public FaultHandler faults() {
        return platform.faults();
    }

    public Hazards hazards() {
        return platform.hazards();
    }

    /// The shared threads that may wait for the disk.
    public Executor background() {
        return platform.tasks().background();
    }
}
