package io.moldau.broker.component.storage;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.space.SpaceWatch;
import io.moldau.log.PartitionLog;
import io.moldau.log.space.DirectorySpace;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Watches how much room there is in the directories that a node writes to. Any thread may ask which they are.
public final class SpaceWatches {
    private static final long RESERVE_TIMEOUT_SECONDS = 5;

    private final NodeContext node;
    private final List<SpaceWatch> watches = new CopyOnWriteArrayList<>();
    private final List<DirectorySpace> spaces = new CopyOnWriteArrayList<>();
    private BooleanSupplier mayReserve = () -> true;
    private volatile boolean metadataLoaded;

    public SpaceWatches(NodeContext node) {
        this.node = node;
    }

    /// The node has caught up with the metadata, so its limits are the cluster's.
    public void onMetadataLoaded() {
        metadataLoaded = true;
    }

    /// See [DirectorySpace#reserveOnlyIf]. Precedes [#watch], on the same thread.
    public void reserveOnlyIf(BooleanSupplier controllerHasStarted) {
        mayReserve = controllerHasStarted;
    }

    /// @param logs that live in these directories
    /// @param full told which of them are full whenever that changes
    public void watch(List<DirectorySpace> watched, Supplier<Collection<PartitionLog>> logs, Consumer<Set<Path>> full) {
        watched.forEach(space -> space.reserveOnlyIf(mayReserve));
        spaces.addAll(watched);
        watched.forEach(space -> space.countTemporaryBytesOf(spaces));
        SpaceWatch watch = node.closings()
                .opened(
                        "disk space monitor",
                        new SpaceWatch(
                                watched,
                                logs,
                                () -> node.settings()
                                        .spaceMarks(
                                                node.resolver(), node.image().configs()),
                                () -> metadataLoaded,
                                full,
                                node.time(),
                                node.tasks().scheduler("space"),
                                node.faults()));
        watches.add(watch);
        watch.start();
    }

    /// Ends the condition of [#reserveOnlyIf] and writes the reserves. Clients must wait for that: under a quota that
    /// the free space does not show, they would use up the space that the start has released.
    ///
    /// @return done when each directory has its reserve or rejects produce requests, or when a disk is too slow
    public CompletableFuture<Void> reserveNow() {
        spaces.forEach(space -> space.reserveOnlyIf(() -> true));
        return CompletableFuture.allOf(
                        watches.stream().map(SpaceWatch::checkNow).toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, RESERVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenRun(() -> spaces.forEach(DirectorySpace::stopWaitingForReserve));
    }

    public List<DirectorySpace> all() {
        return List.copyOf(spaces);
    }
}
