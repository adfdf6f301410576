package io.moldau.broker;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.space.SpaceWatch;
import io.moldau.log.PartitionLog;
import io.moldau.log.space.DirectorySpace;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Watches how much room there is in the directories that a node writes to. Any thread may ask which they are.
final class SpaceWatches {

    private final BrokerSettings settings;
    private final NodeServices services;
    private final ConfigResolver resolver;
    private final MetadataCache cache;
    private final Closings closings;
    private final List<DirectorySpace> spaces = new CopyOnWriteArrayList<>();

    SpaceWatches(
            BrokerSettings settings,
            NodeServices services,
            ConfigResolver resolver,
            MetadataCache cache,
            Closings closings) {
        this.settings = settings;
        this.services = services;
        this.resolver = resolver;
        this.cache = cache;
        this.closings = closings;
    }

    /// @param logs that live in these directories
    /// @param full told which of them are full whenever that changes
    void watch(List<DirectorySpace> watched, Supplier<Collection<PartitionLog>> logs, Consumer<Set<Path>> full) {
        spaces.addAll(watched);
        closings.opened(
                        "watch over free space",
                        new SpaceWatch(
                                watched,
                                logs,
                                () -> settings.spaceMarks(
                                        resolver, cache.image().configs()),
                                full,
                                services.time(),
                                services.faults()))
                .start();
    }

    List<DirectorySpace> all() {
        return List.copyOf(spaces);
    }
}
