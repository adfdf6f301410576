package io.moldau.broker.lifecycle;

import io.moldau.common.MoldauVersion;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises the stamp of each log directory to the cluster's finalized `moldau.version`, which keeps older
/// releases out. A stamp never goes down.
///
/// Stamps are written in the background, so that a slow disk does not delay metadata. A directory that cannot
/// be written stays at its level, with that level's formats, and is tried again with the next metadata.
/// Thread-safe.
public final class DirectoryStamps implements MetadataPublisher, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryStamps.class);

    private final LogStorage storage;
    private final Executor background;
    private final Map<Path, MoldauVersion> stamps = new ConcurrentHashMap<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile MoldauVersion finalized = MoldauVersion.OLDEST;

    // Guarded by this.
    private final Set<Path> failing = new HashSet<>();
    private boolean closed;

    public DirectoryStamps(LogStorage storage, Collection<Path> directories, Executor background) {
        this.storage = storage;
        this.background = background;
        directories.forEach(directory -> stamps.put(directory, MoldauVersion.OLDEST));
    }

    /// The level whose formats may be written in the directory: its stamp is known to be durable and at least
    /// that.
    public MoldauVersion of(Path directory) {
        return stamps.getOrDefault(directory, MoldauVersion.OLDEST);
    }

    /// As [#of], after writing the stamps that are due. May wait for the disk.
    public MoldauVersion await(Path directory) {
        if (!of(directory).isAtLeast(finalized)) {
            write();
        }
        return of(directory);
    }

    @Override
    public String name() {
        return "directory stamps";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        raiseTo(newImage.features().moldauVersion());
    }

    void raiseTo(MoldauVersion level) {
        finalized = level;
        if (stamps.values().stream().allMatch(stamp -> stamp.isAtLeast(level))
                || !scheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            background.execute(() -> {
                write();
                scheduled.set(false);
            });
        } catch (RejectedExecutionException e) {
            scheduled.set(false);
            LOG.debug("Writing the format version is deferred to the next metadata change or the shutdown", e);
        }
    }

    private synchronized void write() {
        MoldauVersion level = finalized;
        for (Path directory : List.copyOf(stamps.keySet())) {
            if (closed || of(directory).isAtLeast(level)) {
                continue;
            }
            try {
                stamps.put(directory, MetaProperties.raiseStamp(storage, directory, level));
                failing.remove(directory);
            } catch (IOException e) {
                // The logs decide whether the directory is full or has failed.
                if (failing.add(directory)) {
                    LOG.warn(
                            "A log directory keeps its older formats until it can be written; check its disk"
                                    + " directory={} moldau.version={} cause={}",
                            directory,
                            level.level(),
                            e.toString());
                }
            }
        }
    }

    /// Writes the stamps that are due; nothing is written afterwards.
    @Override
    public synchronized void close() {
        write();
        closed = true;
    }
}
