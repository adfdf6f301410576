package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.FlushedTopicFiles;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [FlushedTopicFiles] true. A topic is added once its replicas have applied the setting and their earlier
/// records are fsynced. After a switch back, they stay flushed until it has been removed. Only the worker waits for a
/// disk.
///
/// Must receive metadata before the replicas do, and they must use its [#settings].
public final class FlushedTopics implements MetadataPublisher, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FlushedTopics.class);

    private final LogDirs logs;
    private final FlushedTopicFiles files;
    private final PartitionRegistry partitions;
    private final BiFunction<MetadataImage, String, Durability> durability;
    private final TopicSettingsSource configured;
    private final Executor worker;
    private final AtomicBoolean queued = new AtomicBoolean();

    /// By their setting. A topic in the trash stays what it was.
    private final Set<Uuid> flushed = ConcurrentHashMap.newKeySet();

    /// Those that are not in the files yet.
    private final Set<Uuid> pending = ConcurrentHashMap.newKeySet();

    /// Topics that are no longer flushed and may still be in the files, with the metadata offset of that switch.
    private final Map<Uuid, Long> leaving = new ConcurrentHashMap<>();

    private volatile Executor loader = Runnable::run;
    private volatile boolean closed;

    /// Owned by the metadata loader's thread.
    private @Nullable MetadataImage latest;

    /// @param durability the part of `configured` that is needed for topics without a replica here too
    /// @param worker one thread that may wait for the disks
    public FlushedTopics(
            LogDirs logs,
            PartitionRegistry partitions,
            BiFunction<MetadataImage, String, Durability> durability,
            TopicSettingsSource configured,
            Executor worker) {
        this.logs = logs;
        this.files = logs.runMarks().flushedTopics();
        this.partitions = partitions;
        this.durability = durability;
        this.configured = configured;
        this.worker = worker;
        files.previous().ifPresent(flushed::addAll);
    }

    /// To be called with the metadata loader's thread, before any metadata is published.
    public void applySettingsOn(Executor thread) {
        loader = thread;
    }

    /// The configured settings, unless the topic has to stay flushed.
    public TopicSettings settings(MetadataImage image, String name) {
        TopicSettings settings = configured.settings(image, name);
        return image.topics().topic(name) instanceof TopicImage topic && leaving.containsKey(topic.id())
                ? settings.flushed()
                : settings;
    }

    @Override
    public String name() {
        return "flushed topics";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        boolean changed = false;
        for (TopicImage topic : latest == null ? image.topics().topics() : changedTopics(delta, image)) {
            boolean isFlushed = durability.apply(image, topic.name()) == Durability.FLUSHED;
            if (isFlushed && flushed.add(topic.id())) {
                leaving.remove(topic.id());
                pending.add(topic.id());
                changed = true;
            } else if (!isFlushed && flushed.remove(topic.id())) {
                pending.remove(topic.id());
                leaving.put(topic.id(), image.offset());
                changed = true;
            }
        }
        if (latest == null && files.previous().isEmpty()) {
            // After an upgrade. Their logs take no records, so whatever their setting is, an fsync makes it true.
            for (TrashedTopic trashed : image.trash().topics()) {
                changed |= flushed.add(trashed.id()) && pending.add(trashed.id());
            }
        }
        latest = image;
        if (changed) {
            // Deleted topics are worth no write of their own.
            flushed.removeIf(
                    id -> image.topics().topic(id) == null && !image.trash().contains(id));
            storePending();
        }
    }

    private static Collection<TopicImage> changedTopics(MetadataDelta delta, MetadataImage image) {
        var changed = new ArrayList<TopicImage>();
        for (ConfigResource resource : delta.configsDelta().changedResources()) {
            if (resource.type() == ConfigResource.Type.BROKER) {
                return image.topics().topics();
            }
            if (resource.type() == ConfigResource.Type.TOPIC
                    && image.topics().topic(resource.name()) instanceof TopicImage topic) {
                changed.add(topic);
            }
        }
        for (Uuid id : delta.topicsDelta().changedPartitions().keySet()) {
            if (image.topics().topic(id) instanceof TopicImage topic) {
                changed.add(topic);
            }
        }
        return changed;
    }

    /// Starts the work that is left, if any. Called periodically, from any thread.
    public void storePending() {
        if ((!pending.isEmpty() || !leaving.isEmpty() || files.isIncomplete()) && queued.compareAndSet(false, true)) {
            execute(worker, this::store);
        }
    }

    private static void execute(Executor thread, Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("Flushed topics are not updated while the node stops", e);
        }
    }

    private void store() {
        queued.set(false);
        // First, so that no topic is added here after the switch that this run completes.
        var left = new HashMap<>(leaving);
        var ready = new HashSet<>(pending);
        logs.withTrash().forEach(log -> {
            if (ready.contains(log.topicId()) && (closed || !fsyncAcknowledged(log))) {
                ready.remove(log.topicId());
            }
        });
        ready.removeIf(id -> !pending.remove(id));
        files.update(ready, flushed::contains);
        if (!left.isEmpty() && !files.isIncomplete()) {
            execute(loader, () -> release(left));
        }
    }

    private void release(Map<Uuid, Long> left) {
        MetadataImage image = Objects.requireNonNull(latest);
        var released = new HashMap<String, TopicSettings>();
        left.forEach((id, offset) -> {
            // With another offset, it was switched on and off again meanwhile.
            if (leaving.remove(id, offset) && image.topics().topic(id) instanceof TopicImage topic) {
                released.put(topic.name(), configured.settings(image, topic.name()));
            }
        });
        partitions.updateSettings(released);
    }

    /// @return false if the log can still have an acknowledged record that is not on disk
    private boolean fsyncAcknowledged(PartitionLog log) {
        if (partitions.locations().isOffline(log.logDir()) || log.refusal() != null) {
            // It cannot lead, and must not hold back its topic's other partitions.
            return true;
        }
        if (log.isInDoubt()
                || (partitions.get(log.topicPartition()) instanceof HostedPartition.Online(Partition replica)
                        && !replica.flushes.mustForce())) {
            return false;
        }
        try {
            long end = log.logEndOffset();
            if (log.flushedUpTo() < end || log.isLedEpochUnflushed()) {
                log.flushRecords();
            }
            return log.flushedUpTo() >= end;
        } catch (ApiException | StorageException e) {
            LOG.debug("An fsync is postponed partition={} reason={}", log.topicPartition(), e.getMessage());
            return false;
        }
    }

    /// Starts no further fsync of a log.
    @Override
    public void close() {
        closed = true;
    }
}
