package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances [SeenMetadata] with each change of the metadata, and stores it in every data directory.
///
/// The files are written in the background, one write at a time, so that a slow disk does not delay a failover. A crash
/// can therefore lose the last position, and never stores one that the node had not seen.
public final class PositionWriter implements MetadataPublisher, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PositionWriter.class);

    private final SeenMetadata seen;
    private final LogStorage storage;
    private final List<Path> directories;
    private final Executor background;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private volatile List<Uuid> predecessors = List.of();

    // Guarded by this.
    private final Set<Path> failing = new HashSet<>();
    private MetadataPosition written;
    private boolean closed;

    public PositionWriter(SeenMetadata seen, LogStorage storage, Collection<Path> directories, Executor background) {
        this.seen = seen;
        this.storage = storage;
        this.directories = List.copyOf(directories);
        this.background = background;
        this.written = seen.position();
    }

    @Override
    public String name() {
        return "metadata position";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        // An idle quorum writes no-ops, which are not worth an fsync. A tier record can be there only to move the
        // position.
        boolean changed = manifest instanceof LoaderManifest.LogDelta
                && (delta.tiersChanged()
                        || !delta.topicsDelta().isEmpty()
                        || !delta.base().sameContents(newImage));
        if (changed && seen.advance(MetadataPosition.of(newImage))) {
            schedule();
        }
    }

    /// Binds the node to a recovered quorum at its first metadata, durably and before anything acts on it. The
    /// node then refuses the old voters, and any other recovery of them. Must be the first publisher.
    public MetadataPublisher recoveries() {
        return new MetadataPublisher() {
            @Override
            public String name() {
                return "metadata position after a recovery";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
                predecessors = newImage.history().recovery().predecessors();
                if (!predecessors.isEmpty()
                        && !seen.position()
                                .incarnation()
                                .equals(newImage.cluster().incarnation())
                        && seen.advance(MetadataPosition.ofRecovery(newImage))) {
                    write();
                }
            }
        };
    }

    private void schedule() {
        if (!scheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            background.execute(() -> {
                MetadataPosition stored = write();
                scheduled.set(false);
                if (!stored.equals(seen.position())) {
                    schedule();
                }
            });
        } catch (RejectedExecutionException e) {
            scheduled.set(false);
            LOG.debug("Writing the metadata position is deferred to the next metadata change or the" + " shutdown", e);
        }
    }

    private synchronized MetadataPosition write() {
        MetadataPosition position = seen.position();
        if (closed || position.equals(written)) {
            return position;
        }
        for (Path directory : directories) {
            try {
                PositionFile.write(storage, directory, position, predecessors);
                failing.remove(directory);
            } catch (IOException e) {
                // The logs decide whether the directory is full or has failed. The next change tries again.
                if (failing.add(directory)) {
                    LOG.warn("The metadata position cannot be stored directory={} cause={}", directory, e.toString());
                }
            }
        }
        written = position;
        return position;
    }

    /// Stores the last position; nothing is written afterwards.
    @Override
    public synchronized void close() {
        write();
        closed = true;
    }
}
