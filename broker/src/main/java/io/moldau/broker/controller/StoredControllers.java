package io.moldau.broker.controller;

import io.moldau.broker.config.NodeConfig;
import io.moldau.common.MoldauVersion;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the controllers' current addresses in every data directory, so that the node still starts when all that its
/// settings name are gone.
///
/// The addresses count only under the settings that they were stored with. A copy of a directory that is pointed at
/// other controllers must never fall back to the cluster that it was copied from.
///
/// Any thread reports; the files are written in the background, one write at a time.
public final class StoredControllers implements Consumer<List<ControllerAddress>>, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StoredControllers.class);

    /// More than any quorum has.
    private static final int MAX_ADDRESSES = 64;

    private final int nodeId;
    private final List<ControllerAddress> configured;
    private final LogStorage storage;
    private final List<Path> directories;
    private final Function<Path, MoldauVersion> stamps;
    private final Executor background;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile Report lastReport = new Report(List.of(), List.of());
    private volatile List<ControllerAddress> reported = List.of();

    /// What every directory has.
    private volatile List<ControllerAddress> settled = List.of();

    // Guarded by this.
    private final Map<Path, List<ControllerAddress>> written = new HashMap<>();
    private final Set<Path> failing = new HashSet<>();
    private boolean closed;

    /// Every response to a metadata fetch repeats it.
    private record Report(List<ControllerAddress> named, List<ControllerAddress> others) {}

    /// @param stamps the level whose formats a directory may hold
    public StoredControllers(
            NodeConfig config,
            LogStorage storage,
            Collection<Path> directories,
            Function<Path, MoldauVersion> stamps,
            Executor background) {
        this.nodeId = config.nodeId();
        this.configured = configured(config);
        this.storage = storage;
        this.directories = List.copyOf(directories);
        this.stamps = stamps;
        this.background = background;
    }

    /// The stored addresses that the settings do not name. A file that cannot be read is skipped.
    public static List<ControllerAddress> read(LogStorage storage, NodeConfig config) {
        List<ControllerAddress> configured = configured(config);
        return normalized(config.dataDirs().stream()
                .flatMap(directory -> read(storage, directory.resolve(ControllersFile.NAME)))
                .filter(file -> file.configured().equals(configured))
                .flatMap(file -> file.current().stream())
                .filter(address -> !configured.contains(address)));
    }

    private static Stream<ControllersFile> read(LogStorage storage, Path file) {
        try {
            return storage.exists(file) ? Stream.of(ControllersFile.decode(storage.readAll(file))) : Stream.empty();
        } catch (IOException e) {
            LOG.warn("The stored addresses of the controllers are ignored file={} cause=\"{}\"", file, e.getMessage());
            return Stream.empty();
        }
    }

    private static List<ControllerAddress> configured(NodeConfig config) {
        return normalized(Stream.concat(
                config.voters().stream().map(voter -> new ControllerAddress(voter.id(), voter.host(), voter.port())),
                config.bootstrapServers().stream()
                        .map(server ->
                                new ControllerAddress(ControllerAddress.UNKNOWN, server.host(), server.port()))));
    }

    private static List<ControllerAddress> normalized(Stream<ControllerAddress> addresses) {
        return addresses
                .map(address -> new ControllerAddress(ControllerAddress.UNKNOWN, address.host(), address.port()))
                .distinct()
                .sorted(Comparator.comparing(ControllerAddress::host).thenComparingInt(ControllerAddress::port))
                .limit(MAX_ADDRESSES)
                .toList();
    }

    /// A controller that knows a leader has named these. A write that is due or has failed is tried with each report.
    @Override
    public void accept(List<ControllerAddress> controllers) {
        Report last = lastReport;
        if (!last.named().equals(controllers)) {
            last = new Report(
                    List.copyOf(controllers),
                    normalized(controllers.stream().filter(address -> address.id() != nodeId)));
            lastReport = last;
        }
        List<ControllerAddress> others = last.others();
        reported = others;
        if (others.equals(settled) || !scheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            background.execute(() -> {
                scheduled.set(false);
                write();
            });
        } catch (RejectedExecutionException e) {
            scheduled.set(false);
            LOG.debug("Storing the controllers' addresses is deferred to the next report or the shutdown", e);
        }
    }

    private synchronized void write() {
        List<ControllerAddress> current = reported;
        if (closed || current.equals(settled)) {
            return;
        }
        for (Path directory : directories) {
            MoldauVersion stamp = stamps.apply(directory);
            if (stamp.isAtLeast(MoldauVersion.LEVEL_2) && !current.equals(written.get(directory))) {
                write(directory, stamp, current);
            }
        }
        if (directories.stream().allMatch(directory -> current.equals(written.get(directory)))) {
            settled = current;
        }
    }

    private void write(Path directory, MoldauVersion stamp, List<ControllerAddress> current) {
        Path file = directory.resolve(ControllersFile.NAME);
        try {
            if (!configured.containsAll(current) || storage.exists(file)) {
                storage.replace(file, new ControllersFile(configured, current).encode(stamp), true);
            }
            written.put(directory, current);
            failing.remove(directory);
        } catch (IOException e) {
            // The logs decide whether the directory is full or has failed.
            if (failing.add(directory)) {
                LOG.warn("The controllers' addresses cannot be stored directory={} cause={}", directory, e.toString());
            }
        }
    }

    /// Stores the last report; nothing is written afterwards.
    @Override
    public synchronized void close() {
        if (!reported.isEmpty()) {
            write();
        }
        closed = true;
    }
}
