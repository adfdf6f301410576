package io.moldau.broker;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Platform;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.component.Publishers.Phase;
import io.moldau.broker.component.admin.AdminApis;
import io.moldau.broker.component.maintenance.MemoryUpkeep;
import io.moldau.broker.component.storage.SpaceWatches;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.LogLevels;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.events.MetadataChangeLog;
import io.moldau.broker.lifecycle.AdoptionCheck;
import io.moldau.broker.lifecycle.DirectoryStamps;
import io.moldau.broker.lifecycle.KafkaTakeover;
import io.moldau.broker.lifecycle.NodeDirectories;
import io.moldau.broker.lifecycle.PositionWriter;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.broker.settings.OverriddenMinIsr;
import io.moldau.broker.settings.UnreadableSettings;
import io.moldau.broker.task.Closings;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.channel.MetadataFetcher;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.image.loader.MetadataLoader;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// What every node has, whatever its roles and its platform: the metadata and how it is followed, the APIs that both
/// roles serve, and the watches over disk space and memory. A broker's components come from [BrokerAssembly].
///
/// Public for the simulator; no API. Built by the thread that starts the node; any thread may ask for its progress.
public final class NodeAssembly {
    private final NodeContext node;
    private final SeenMetadata seen;
    private final AdminApis admin;
    private final SpaceWatches spaces;
    private volatile @Nullable MetadataFetcher fetcher;
    private volatile @Nullable DirectoryStamps stamps;

    /// @param seen the metadata position that the data directories have stored
    /// @param closings takes everything that is opened
    public NodeAssembly(
            NodeConfig config,
            BrokerSettings settings,
            ConfigResolver resolver,
            Platform platform,
            SeenMetadata seen,
            LogLevels levels,
            Closings closings) {
        this.node =
                new NodeContext(config, settings, resolver, platform, new MetadataCache(platform.timer()), closings);
        this.seen = seen;
        this.admin = new AdminApis(node, levels);
        this.spaces = new SpaceWatches(node);
        closings.opened(
                        "upkeep of the memory budget",
                        new MemoryUpkeep(
                                node.nodeId(),
                                platform.memory(),
                                node::image,
                                node.time(),
                                node.timer(),
                                node.background()))
                .schedule();
    }

    public NodeContext context() {
        return node;
    }

    SeenMetadata seen() {
        return seen;
    }

    AdminApis admin() {
        return admin;
    }

    SpaceWatches spaces() {
        return spaces;
    }

    /// What a role puts between the phases VISIBLE and SETTINGS.
    interface RolePublishers {
        /// @param loop the thread on which publishers are called
        /// @param position stores how far the node has seen the metadata; must be among the result
        List<MetadataPublisher> on(EventLoop loop, MetadataPublisher position);
    }

    /// Begins to follow the metadata.
    void follow(NodeDirectories directories, Publishers publishers, RolePublishers role) {
        follow(directories, openStamps(directories), publishers, role);
    }

    DirectoryStamps openStamps(NodeDirectories directories) {
        var raising =
                new DirectoryStamps(node.platform().storage(), directories.ids().keySet(), node.background());
        stamps = raising;
        return node.closings().opened("directory stamps", raising);
    }

    /// For a role that writes files which the stamps must allow.
    void follow(NodeDirectories directories, DirectoryStamps raising, Publishers publishers, RolePublishers role) {
        // Opened before the loader, so that it is closed after it.
        PositionWriter position = node.closings()
                .opened(
                        "metadata position",
                        new PositionWriter(
                                seen,
                                node.platform().storage(),
                                directories.ids().keySet(),
                                node.background()));
        EventLoop loop = node.tasks().eventLoop("metadata-loader");

        List<MetadataPublisher> all = new ArrayList<>();
        all.add(position.recoveries());
        all.add(new AdoptionCheck(node.platform().storage(), KafkaTakeover.directories(node.config())));
        all.addAll(publishers.of(Phase.ACCESS));
        all.add(raising);
        all.add(new UnreadableSettings(node.hazards()));
        all.add(new OverriddenMinIsr(node.config(), node.resolver(), node.hazards()));
        all.add(node.cache());
        all.addAll(publishers.of(Phase.VISIBLE));
        all.addAll(role.on(loop, position));
        all.addAll(publishers.of(Phase.SETTINGS));
        all.add(node.cache().notifier());
        all.add(new MetadataChangeLog(node.eventLog(MetadataChangeLog.class), node.time()));
        all.addAll(publishers.of(Phase.OBSERVERS));

        Path metadataDirectory = node.config().metadataLogDir().toAbsolutePath().normalize();
        MetadataFetcher begun = node.closings()
                .opened(
                        "metadata fetcher",
                        new MetadataFetcher(
                                node.nodeId(),
                                directories.clusterId(),
                                directories.ids().getOrDefault(metadataDirectory, Uuid.ZERO),
                                node.platform().metadataSources(),
                                new MetadataLoader(loop, node.time(), node.faults(), all),
                                directories.snapshotFile(),
                                loop,
                                node.time(),
                                seen::position,
                                node.hazards()));
        fetcher = begun;
        var _ = begun.whenCaughtUp().thenRun(spaces::onMetadataLoaded);
        begun.start();
    }

    /// The level whose formats may be written in a data directory.
    MoldauVersion stampOf(Path directory) {
        DirectoryStamps known = stamps;
        return known == null ? MoldauVersion.OLDEST : known.of(directory);
    }

    /// As [MetadataFetcher#supersededNanos].
    OptionalLong supersededNanos() {
        MetadataFetcher begun = fetcher;
        return begun == null ? OptionalLong.empty() : begun.supersededNanos();
    }

    MetadataFetcher.Progress progress() {
        MetadataFetcher begun = fetcher;
        return begun == null ? new MetadataFetcher.Progress(0, 0) : begun.progress();
    }
}
