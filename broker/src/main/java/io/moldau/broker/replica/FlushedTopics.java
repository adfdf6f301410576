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
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [FlushedTopicFiles] true. A topic is removed before a replica can acknowledge a record without an fsync,
/// so this must receive metadata before the replicas do. It is added in the background, once they have applied the
/// setting and their earlier records are fsynced.
public final class FlushedTopics implements MetadataPublisher, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FlushedTopics.class);

    private final LogDirs logs;
    private final FlushedTopicFiles files;
    private final PartitionRegistry partitions;
    private final BiFunction<MetadataImage, String, Durability> durability;
    private final Executor worker;
    private final AtomicBoolean queued = new AtomicBoolean();

    /// By their setting. A topic in the trash stays what it was.
    private final Set<Uuid> flushed = ConcurrentHashMap.newKeySet();

    /// Those that are not in the files yet, each with the metadata offset from which it has been flushed.
    private final Map<Uuid, Long> pending = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /// Owned by the metadata loader's thread.
    private boolean started;

    /// @param durability of a topic on this broker
    /// @param worker one thread that may wait for the disks
    public FlushedTopics(
            LogDirs logs,
            PartitionRegistry partitions,
            BiFunction<MetadataImage, String, Durability> durability,
            Executor worker) {
        this.logs = logs;
        this.files = logs.runMarks().flushedTopics();
        this.partitions = partitions;
        this.durability = durability;
        this.worker = worker;
        files.previous().ifPresent(flushed::addAll);
    }

    @Override
    public String name() {
        return "flushed topics";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        var removed = new ArrayList<Uuid>();
        boolean added = false;
        for (TopicImage topic :
                started ? changedTopics(delta, image) : image.topics().topics()) {
            if (durability.apply(image, topic.name()) != Durability.FLUSHED) {
                if (flushed.contains(topic.id())) {
                    removed.add(topic.id());
                }
            } else if (flushed.add(topic.id())) {
                pending.put(topic.id(), image.offset());
                added = true;
            }
        }
        started = true;
        if (!removed.isEmpty()) {
            remove(removed);
        }
        if (added) {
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

    private synchronized void remove(List<Uuid> topics) {
        topics.forEach(flushed::remove);
        topics.forEach(pending::remove);
        files.update(List.of(), flushed::contains);
    }

    /// Starts the work that is left, if any. Called periodically, from any thread.
    public void storePending() {
        if ((!pending.isEmpty() || files.isIncomplete()) && queued.compareAndSet(false, true)) {
            try {
                worker.execute(this::fsyncAndAdd);
            } catch (RejectedExecutionException e) {
                LOG.debug("Flushed topics are not stored while the node stops", e);
            }
        }
    }

    private void fsyncAndAdd() {
        queued.set(false);
        var ready = new HashMap<>(pending);
        logs.withTrash().forEach(log -> {
            if (ready.containsKey(log.topicId()) && (closed || !fsyncAcknowledged(log))) {
                ready.remove(log.topicId());
            }
        });
        add(ready);
    }

    private synchronized void add(Map<Uuid, Long> ready) {
        // A topic that was switched off and on again meanwhile has another offset, and needs new fsyncs.
        ready.entrySet().removeIf(topic -> !pending.remove(topic.getKey(), topic.getValue()));
        files.update(ready.keySet(), flushed::contains);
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
