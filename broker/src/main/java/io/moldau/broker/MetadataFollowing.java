package io.moldau.broker;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.controller.Controllers;
import io.moldau.broker.lifecycle.DataDirectories;
import io.moldau.broker.lifecycle.DirectoryStamps;
import io.moldau.broker.lifecycle.PositionWriter;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.common.Uuid;
import io.moldau.metadata.channel.MetadataFetcher;
import io.moldau.metadata.event.ThreadEventLoop;
import io.moldau.metadata.image.loader.MetadataLoader;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Has a node follow the metadata, and tells its parts of every change. Any thread may ask how far it is.
final class MetadataFollowing {

    private final NodeConfig config;
    private final NodeServices services;
    private final AccessControl access;
    private final Controllers controllers;
    private final SeenMetadata seen;
    private final Executor background;
    private final Closings closings;
    private volatile @Nullable MetadataFetcher fetcher;

    MetadataFollowing(
            NodeConfig config,
            NodeServices services,
            AccessControl access,
            Controllers controllers,
            SeenMetadata seen,
            Executor background,
            Closings closings) {
        this.background = background;
        this.seen = seen;
        this.config = config;
        this.services = services;
        this.access = access;
        this.controllers = controllers;
        this.closings = closings;
    }

    /// The thread on which the parts are told.
    ThreadEventLoop loop() {
        return closings.opened(
                "metadata loader", new ThreadEventLoop("metadata-loader", services.time(), services.faults()));
    }

    SeenMetadata seen() {
        return seen;
    }

    /// The publisher that stores in the directories how far the node has seen the metadata.
    PositionWriter positionWriter(DataDirectories directories, Executor background) {
        return closings.opened(
                "metadata position",
                new PositionWriter(
                        seen, services.storage(), directories.directoryIds().keySet(), background));
    }

    /// Begins to follow.
    ///
    /// @param publishers of this node's parts, told in this order; those who only watch come behind them
    void start(DataDirectories directories, ThreadEventLoop loop, List<MetadataPublisher> publishers) {
        List<MetadataPublisher> all = new ArrayList<>(access.publishers());
        all.add(closings.opened(
                "directory stamps",
                new DirectoryStamps(
                        services.storage(), directories.directoryIds().keySet(), background)));
        all.add(new UnreadableSettings(services.hazards()));
        all.addAll(publishers);
        all.addAll(services.observers());
        MetadataLoader loader = new MetadataLoader(loop, services.time(), services.faults(), all);
        MetadataFetcher begun = closings.opened(
                "metadata fetcher",
                new MetadataFetcher(
                        config.nodeId(),
                        Uuid.fromString(directories.clusterId()),
                        Objects.requireNonNullElse(
                                directories
                                        .directoryIds()
                                        .get(config.metadataLogDir()
                                                .toAbsolutePath()
                                                .normalize()),
                                Uuid.ZERO),
                        controllers.metadata(),
                        loader,
                        directories.directoryIds().keySet().iterator().next().resolve("metadata-snapshot.tmp"),
                        loop,
                        services.time(),
                        seen::position,
                        services.hazards()));
        fetcher = begun;
        begun.start();
    }

    MetadataFetcher.Progress progress() {
        MetadataFetcher begun = fetcher;
        return begun == null ? new MetadataFetcher.Progress(0, 0) : begun.progress();
    }
}
