package io.moldau.broker.component.trash;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogTrash;
import io.moldau.log.space.SpaceLevel;
import io.moldau.metadata.controller.op.TrashCalls;
import io.moldau.metadata.controller.op.TrashPolicy;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.message.ReclaimTrashRequest;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the controller purge deleted topics, oldest first, while they hold space on a disk that is short of it. The
/// broker deletes nothing by itself: an undelete would count on its logs.
public final class TrashComponent implements Component, MetadataPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(TrashComponent.class);
    private static final long INTERVAL_MS = 1_000;
    private static final int MAX_BATCH = 4_096;

    private final NodeContext node;
    private final LogDirs logs;
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicBoolean watching = new AtomicBoolean();
    private volatile boolean started;
    private final AtomicLong reclaimed = new AtomicLong();
    /// Doubles while a disk stays short, so that one large topic goes alone and many small ones go soon.
    private volatile int batch = 1;

    public TrashComponent(NodeContext node, LogDirs logs) {
        this.node = node;
        this.logs = logs;
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.COORDINATORS, this);
    }

    @Override
    public void start() {
        started = true;
        watchIfNeeded(node.image());
    }

    @Override
    public String name() {
        return "trash";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        watchIfNeeded(newImage);
    }

    /// A broker that has seen no deleted topic has no timer for them.
    private void watchIfNeeded(MetadataImage image) {
        if (started && !image.trash().isEmpty() && watching.compareAndSet(false, true)) {
            node.tasks().every(INTERVAL_MS, "check of the trash's disk space", this::reclaim);
        }
    }

    private void reclaim() {
        MetadataImage image = node.image();
        Set<Uuid> onShortDisks = TrashPolicy.mayPurge(image) ? topicsOnShortDisks() : Set.of();
        if (onShortDisks.isEmpty()) {
            batch = 1;
            return;
        }
        List<Uuid> oldest = image.trash().oldestFirst().stream()
                .map(TrashedTopic::id)
                .filter(onShortDisks::contains)
                .limit(batch)
                .toList();
        if (oldest.isEmpty() || !asking.compareAndSet(false, true)) {
            return;
        }
        var request = ReclaimTrashRequest.newBuilder()
                .setBrokerId(node.config().nodeId())
                .addAllTopicIds(MetadataRecords.ids(oldest))
                .build();
        var _ = node.platform().controller().call(TrashCalls.RECLAIM, request).whenComplete((response, failure) -> {
            if (failure == null) {
                reclaimed.addAndGet(response.getPurgedCount());
                batch = Math.min(MAX_BATCH, 2 * oldest.size());
                LOG.warn(
                        "Purged deleted topics early because a disk is short of space topics={}",
                        response.getPurgedCount());
            } else {
                LOG.warn("A disk is short of space, and the trash was not purged reason={}", failure.toString());
            }
            asking.set(false);
        });
    }

    private Set<Uuid> topicsOnShortDisks() {
        if (logs.spaces().stream().allMatch(space -> space.level() == SpaceLevel.AMPLE)) {
            return Set.of();
        }
        return logs.trash().logs().stream()
                .filter(log -> log.space().needsTrash())
                .map(PartitionLog::topicId)
                .collect(Collectors.toSet());
    }

    @Override
    public void report(MetricValues metrics) {
        metrics.add("moldau_trash_topics", node.image().trash().topics().size());
        metrics.add(
                "moldau_trash_bytes",
                logs.trash().logs().stream().mapToLong(LogTrash::bytes).sum());
        metrics.add("moldau_trash_reclaimed_topics_total", reclaimed.get());
    }
}
