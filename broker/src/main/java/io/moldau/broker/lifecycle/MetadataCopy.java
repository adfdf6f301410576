package io.moldau.broker.lifecycle;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.message.MetadataEntry;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of the metadata on a broker's disk, from which `moldau quorum recover` can make a quorum.
///
/// Changes are written and fsynced in the background, so that a slow disk does not delay a failover. Only a
/// change that gives this broker a new log is written before the replicas get it, so no log has records that
/// the copy cannot place. Thread-safe.
public final class MetadataCopy implements MetadataPublisher, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopy.class);
    /// While the disk hangs, more entries than this are dropped, and a snapshot is written instead.
    private static final long MAX_PENDING_BYTES = 8 << 20;

    /// After that the loader continues as if the write had failed, since the other disks' leaders depend on it.
    private static final long PATIENCE_SECONDS = 10;

    /// What has to be done with a change before the replicas get it.
    public enum Urgency {
        NONE,
        /// It survives a kill, as acknowledged records do.
        WRITE,
        /// It survives a power loss, as those of a topic with `moldau.durability=flushed` do.
        FSYNC
    }

    private final MetadataCopyFile file;
    private final BiFunction<MetadataDelta, MetadataImage, Urgency> urgency;
    private final Executor background;
    private final Executor awaited;

    /// The last write that the loader has waited for. Owned by the loader.
    private CompletableFuture<Void> urgentWrite = CompletableFuture.completedFuture(null);

    private final AtomicBoolean scheduled = new AtomicBoolean();
    /// Held from taking the pending changes until they are written, which keeps their order.
    private final Object writing = new Object();

    // Guarded by this.
    private MetadataImage latest = MetadataImage.EMPTY;
    private List<MetadataEntry> pending = new ArrayList<>();
    private long pendingBytes;
    private boolean needsSnapshot;

    /// @param awaited for the writes that the loader waits for
    public MetadataCopy(
            MetadataCopyFile file,
            BiFunction<MetadataDelta, MetadataImage, Urgency> urgency,
            Executor background,
            Executor awaited) {
        this.awaited = awaited;
        this.file = file;
        this.urgency = urgency;
        this.background = background;
    }

    @Override
    public String name() {
        return "metadata copy";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (!newImage.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2)) {
            return;
        }
        if (!enqueue(newImage, manifest)) {
            return;
        }
        Urgency needed = urgency.apply(delta, newImage);
        boolean written = needed != Urgency.NONE && urgentWrite.isDone() && writeNow(needed == Urgency.FSYNC);
        if (!written || needed != Urgency.FSYNC) {
            schedule();
        }
    }

    private boolean writeNow(boolean fsync) {
        Runnable work = () -> {
            write();
            if (fsync) {
                file.fsync();
            }
        };
        try {
            urgentWrite = CompletableFuture.runAsync(work, awaited);
            urgentWrite.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException _) {
            LOG.warn("The copy of the metadata is late, because its disk does not respond");
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /// Writes the copy again if that has failed. To be called every few seconds.
    public void retry() {
        if (file.isBroken() && hasMetadata()) {
            schedule();
        }
    }

    /// Whether the last attempt to write the copy has failed. Never blocks.
    public boolean isOutdated() {
        return file.isFailing();
    }

    private synchronized boolean hasMetadata() {
        return !latest.isEmpty();
    }

    /// @return whether there is something to write
    private synchronized boolean enqueue(MetadataImage image, LoaderManifest manifest) {
        boolean first = latest.isEmpty();
        latest = image;
        if (!first
                && manifest instanceof LoaderManifest.LogDelta log
                && !log.entries().isEmpty()) {
            for (MetadataEntry entry : log.entries()) {
                if (!isIdle(entry)) {
                    pending.add(entry);
                    pendingBytes += entry.getSerializedSize();
                }
            }
        } else {
            needsSnapshot = true;
        }
        if (needsSnapshot || pendingBytes > MAX_PENDING_BYTES) {
            needsSnapshot = true;
            pending = new ArrayList<>();
            pendingBytes = 0;
        }
        return needsSnapshot || !pending.isEmpty();
    }

    private static boolean isIdle(MetadataEntry entry) {
        MetadataRecord noOp = MetadataRecords.noOp();
        return entry.getBatch().getRecordsList().stream().allMatch(noOp::equals);
    }

    private void schedule() {
        if (!scheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            background.execute(() -> {
                write();
                file.fsync();
                scheduled.set(false);
                if (hasPending() || file.needsFsync()) {
                    schedule();
                }
            });
        } catch (RejectedExecutionException e) {
            scheduled.set(false);
            LOG.debug("Writing the copy of the metadata is deferred to the shutdown", e);
        }
    }

    private synchronized boolean hasPending() {
        return needsSnapshot || !pending.isEmpty();
    }

    private void write() {
        synchronized (writing) {
            MetadataImage image;
            List<MetadataEntry> entries;
            boolean snapshot;
            synchronized (this) {
                image = latest;
                entries = pending;
                snapshot = needsSnapshot;
                pending = new ArrayList<>();
                pendingBytes = 0;
                needsSnapshot = false;
            }
            if (snapshot) {
                file.replace(image);
            } else if (!image.isEmpty()) {
                file.append(entries, image);
            }
        }
    }

    /// Writes what is pending; nothing is written afterwards.
    @Override
    public void close() {
        synchronized (writing) {
            write();
            file.close();
        }
    }
}
