package io.moldau.broker.component.share;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.share.RemovalPermits.Request;
import io.moldau.broker.component.share.ShareStarts.Verdict;
import io.moldau.broker.config.QueueConfigKeys;
import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.share.SharePartitions;
import io.moldau.common.ApiException;
import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.PartitionLog;
import io.moldau.log.RemovalGate;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.ShareStartsRequest;
import io.moldau.metadata.message.ShareStartsResponse;
import io.moldau.metadata.partition.PartitionRegistration;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes retention and compaction wait for the unfinished records of work queues. Followers remove records by
/// themselves, so every replica requests the groups' start offsets. Thread-safe.
public final class QueueHolds implements RemovalGate {
    private static final Logger LOG = LoggerFactory.getLogger(QueueHolds.class);
    private static final int MAX_PARTITIONS = 1_000;
    private static final long TIMEOUT_MS = 3_000;

    /// @param truncations after another one, the permitted offsets may belong to other records
    private record Removal(PartitionLog log, long truncations, Kind kind) {
        ShareStarts.Target target() {
            return new ShareStarts.Target(log.topicId(), log.topicPartition().partition());
        }

        String topic() {
            return log.topicPartition().topic();
        }
    }

    private final NodeContext node;
    private final LogDirs logs;
    private final PartitionRegistry partitions;
    private final SharePartitions shares;
    private final ShareStartsService service;
    private final BrokerLinks links;

    // Guarded by this.
    private final RemovalPermits<Removal> permits = new RemovalPermits<>();
    private ConfigurationsImage seenConfigs = ConfigurationsImage.EMPTY;
    private Set<String> queueGroups = Set.of();

    /// Owned by the maintenance thread.
    private CompletableFuture<?> round = CompletableFuture.completedFuture(null);

    public QueueHolds(
            NodeContext node,
            LogDirs logs,
            PartitionRegistry partitions,
            SharePartitions shares,
            ShareCoordinator coordinator) {
        this.node = node;
        this.logs = logs;
        this.partitions = partitions;
        this.shares = shares;
        this.service = new ShareStartsService(coordinator, node.background());
        this.links = QueueStatusComponent.links(node, "queue-holds");
    }

    /// Before retention or compaction first runs.
    public void start() {
        var deadLetters = new DynamicDeadLetterSettings(node.resolver(), node::image);
        logs.spaces().forEach(space -> space.preferDeadLetters(deadLetters::accepts));
        logs.limitRemovals(this);
    }

    public ShareStartsService service() {
        return service;
    }

    @Override
    public synchronized long permittedEnd(PartitionLog log, Kind kind, long wantedEnd) {
        boolean waits = wantedEnd != NOTHING && mayHaveQueue(log, node.image());
        var removal = new Removal(log, truncations(log), kind);
        long permitted =
                permits.want(removal, waits ? wantedEnd : NOTHING, node.time().nanoseconds());
        return waits ? permitted : wantedEnd;
    }

    private long truncations(PartitionLog log) {
        return partitions.get(log.topicPartition()) instanceof HostedPartition.Online(Partition partition)
                ? partition.committedTruncations()
                : -1;
    }

    /// Settings do not rule one out: a group keeps its delayed records when `moldau.queue.headers` is removed.
    private static boolean mayHaveQueue(PartitionLog log, MetadataImage image) {
        return image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_9)
                && image.topics().topic(ShareStateTopic.NAME) != null
                && !TopicNames.isInternal(log.topicPartition().topic());
    }

    private static ShareStarts.Headers headers(Removal removal, MetadataImage image) {
        if (removal.log().config().queueHeaders()) {
            return ShareStarts.Headers.ON;
        }
        var settings = image.configs().overrides(new ConfigResource(ConfigResource.Type.TOPIC, removal.topic()));
        boolean formerQueue = image.topics().topic(removal.topic()) instanceof TopicImage topic && topic.formerQueue();
        return formerQueue || settings.containsKey(QueueConfigKeys.HEADERS.name())
                ? ShareStarts.Headers.OFF
                : ShareStarts.Headers.UNSET;
    }

    @SuppressWarnings("ReferenceEquality") // The image is replaced when a setting changes.
    private synchronized Set<String> queueGroups(MetadataImage image) {
        if (image.configs() != seenConfigs) {
            var settings = new DynamicShareGroupSettings(node.resolver(), () -> image);
            seenConfigs = image.configs();
            queueGroups = seenConfigs.names().stream()
                    .filter(it -> it.type() == ConfigResource.Type.GROUP
                            && !settings.queue(it.name(), false).isPlain())
                    .map(ConfigResource::name)
                    .collect(Collectors.toUnmodifiableSet());
        }
        return queueGroups;
    }

    /// Sends the requests that are due, and reports the holds. For the maintenance thread, after retention.
    public void refresh() {
        boolean idle = round.isDone();
        List<Request<Removal>> due;
        synchronized (this) {
            long now = node.time().nanoseconds();
            permits.removeIf(this::isObsolete);
            report(now);
            due = idle ? permits.due(MAX_PARTITIONS, now) : List.of();
        }
        if (!due.isEmpty()) {
            round = request(due).whenComplete((_, failure) -> {
                if (failure != null) {
                    LOG.warn("Cannot apply the start offsets of share groups; retention will retry", failure);
                }
            });
        }
    }

    /// Whether the task that wanted it no longer visits the log.
    private boolean isObsolete(Removal removal) {
        PartitionLog log = removal.log();
        if (!(partitions.get(log.topicPartition()) instanceof HostedPartition.Online(Partition partition))
                || !log.equals(partition.log())
                || partition.committedTruncations() != removal.truncations()) {
            return true;
        }
        return switch (removal.kind()) {
            case RETENTION -> false;
            case TIER_RETENTION ->
                !partition.isLeader() || !partition.settings().tier().enabled();
            case COMPACTION ->
                !log.config().compact()
                        || log.view().activeSegmentBaseOffset()
                                <= Math.max(log.cleanedUpTo(), log.view().localLogStartOffset());
        };
    }

    private void report(long nowNanos) {
        node.hazards()
                .replace(
                        Hazard.RETENTION_HELD,
                        HoldHazards.texts(permits.heldFor(RemovalPermits.GRACE_NANOS, nowNanos).entrySet().stream()
                                .map(it -> new HoldHazards.Hold(it.getKey().topic(), it.getValue()))
                                .toList()));
        // Without the grace period, in which a producer could fill the disk. A tier's records take no local space.
        List<Removal> held = permits.heldByGroups();
        for (var space : logs.spaces()) {
            space.heldByQueues(held.stream()
                    .filter(it ->
                            it.kind() != Kind.TIER_RETENTION && it.log().space().equals(space))
                    .map(Removal::topic)
                    .collect(Collectors.toSet()));
        }
    }

    private CompletableFuture<Void> request(List<Request<Removal>> due) {
        TopicImage topic = node.image().topics().topic(ShareStateTopic.NAME);
        List<PartitionRegistration> shards =
                topic == null ? List.of() : List.copyOf(topic.partitions().values());
        var starts = new ShareStarts(due.stream().map(it -> it.key().target()).toList(), shards.size());
        ShareStartsRequest request = starts.request();
        List<CompletableFuture<ShareStartsResponse>> responses = shards.stream()
                .filter(PartitionRegistration::hasLeader)
                .map(PartitionRegistration::leader)
                .distinct()
                .map(leader -> send(leader, request))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(
                        _ -> {
                            responses.forEach(it -> starts.add(it.join()));
                            return applyWithGroupTopics(due, starts);
                        },
                        node.background());
    }

    /// A topic that would wait only because of group settings need not wait for the groups that do not read it.
    private CompletableFuture<Void> applyWithGroupTopics(List<Request<Removal>> due, ShareStarts starts) {
        MetadataImage image = node.image();
        var groups = new TreeSet<String>();
        var topics = new TreeSet<String>();
        for (Request<Removal> it : due) {
            Set<String> unknown = starts.unknownGroups(it.key().target(), queueGroups(image));
            if (!unknown.isEmpty() && headers(it.key(), image) == ShareStarts.Headers.UNSET) {
                groups.addAll(unknown);
                topics.add(it.key().topic());
            }
        }
        if (groups.isEmpty()) {
            due.forEach(it -> apply(it, starts));
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<GroupTopics>> responses = new GroupTopicsClient(node, links).request(groups, topics);
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> {
                            responses.forEach(it -> starts.add(it.join()));
                            due.forEach(it -> apply(it, starts));
                        },
                        node.background());
    }

    /// A failure becomes a response without shards.
    private CompletableFuture<ShareStartsResponse> send(int leader, ShareStartsRequest request) {
        var response = leader == node.nodeId()
                ? service.serve(request)
                : links.call(
                                leader,
                                ShareStartsService.KEY,
                                MoldauVersion.LEVEL_9,
                                ByteBuffer.wrap(request.toByteArray()),
                                TIMEOUT_MS)
                        .thenApply(QueueHolds::parse);
        return response.exceptionally(failure -> {
            LOG.info("Cannot read the start offsets of share groups broker={}: {}", leader, failure.getMessage());
            return ShareStartsResponse.getDefaultInstance();
        });
    }

    private static ShareStartsResponse parse(ByteBuffer body) {
        try {
            return ShareStartsResponse.parseFrom(body);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Not under the monitor: reading a log's epochs can wait for its lock, under which retention calls this gate.
    private void apply(Request<Removal> request, ShareStarts starts) {
        Removal removal = request.key();
        PartitionLog log = removal.log();
        MetadataImage image = node.image();
        ShareStarts.Replica replica;
        try {
            replica = new ShareStarts.Replica(
                    removal.target(),
                    headers(removal, image),
                    log.leaderEpochs(),
                    partitions.online(log.topicPartition()).logStartOffset(),
                    log.logEndOffset(),
                    new DynamicShareGroupSettings(node.resolver(), () -> image).uncleanEpoch(log.topicPartition()));
        } catch (ApiException | StorageException e) {
            LOG.debug("A removal waits until its log is readable partition={}", log.topicPartition(), e);
            return;
        }
        Verdict verdict = starts.judge(replica, request.wantedEnd(), queueGroups(image));
        synchronized (this) {
            permits.apply(request, verdict, node.time().nanoseconds());
        }
        // Also if it is still held: a raised retention or DeleteRecords may have ended the need.
        if (removal.kind() == Kind.RETENTION) {
            logs.maintenance().requestRetention(log);
        }
        if ((verdict instanceof Verdict.Incomplete incomplete ? incomplete.others() : verdict)
                instanceof Verdict.Known known) {
            known.groups().stream()
                    .filter(group -> starts.hasState(group, removal.target()))
                    .forEach(group -> load(group, log));
        }
    }

    /// Records expire only in a loaded queue. After an offset reset or new settings, nothing else loads an idle one.
    private void load(String groupId, PartitionLog log) {
        if (partitions.get(log.topicPartition()) instanceof HostedPartition.Online(Partition partition)
                && partition.isLeader()) {
            node.background().execute(() -> shares.load(groupId, partition));
        }
    }
}
