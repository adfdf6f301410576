package io.moldau.broker.component.share;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.share.SharePartitionKey;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.share.SharePartitions;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.controller.op.QueueCalls;
import io.moldau.metadata.message.QueueStatusRequest.Target;
import io.moldau.metadata.message.QueueStatusResponse.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the figures of share groups, and regularly requests those of the work queues whose state this node
/// coordinates. That keeps them loaded at their leaders, so expiry and metrics continue without consumers, and their
/// delayed records at a follower.
public final class QueueStatusComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(QueueStatusComponent.class);

    /// A leader keeps a queue loaded for three of these.
    private static final long INTERVAL_MS = 10_000;

    private final NodeContext node;
    private final ShareCoordinator coordinator;
    private final QueueStatusService service;

    /// Has its own connections, so that operators' requests do not wait behind a round.
    private final QueueInspector idle;

    private final AtomicBoolean inRound = new AtomicBoolean();

    public QueueStatusComponent(
            NodeContext node, PartitionRegistry partitions, SharePartitions shares, ShareCoordinator coordinator) {
        this.node = node;
        this.coordinator = coordinator;
        this.service = new QueueStatusService(
                new QueueInspector(partitions, shares, links(node, "queue-status")), node.background());
        this.idle = new QueueInspector(partitions, shares, links(node, "idle-queues"));
    }

    static BrokerLinks links(NodeContext node, String purpose) {
        String listener = node.interBrokerListener();
        var links = new BrokerLinks(
                broker -> broker.listener(listener), purpose, node.platform().brokers(), node::image);
        return node.closings().opened("connections for " + purpose, links);
    }

    public QueueStatusService service() {
        return service;
    }

    @Override
    public void start() {
        node.tasks().every(INTERVAL_MS, "loading of idle work queues", this::round);
    }

    private void round() {
        idle.shares().saveStarts();
        idle.shares().reclaimIdleWindows();
        node.hazards().replace(Hazard.QUEUE_STALLED, idle.shares().checkStalls());
        if (!node.image().features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_4)
                || !inRound.compareAndSet(false, true)) {
            return;
        }
        var queues = new CompletableFuture<List<SharePartitionKey>>();
        coordinator.queues(queues::complete);
        var _ = queues.thenComposeAsync(keys -> load(targets(keys)), node.background())
                .whenComplete((results, failure) -> {
                    inRound.set(false);
                    if (failure != null) {
                        LOG.warn("Cannot load idle work queues", failure);
                    } else {
                        logErrors(results);
                    }
                });
    }

    private CompletableFuture<List<Result>> load(List<Target> targets) {
        idle.renewStandbys(targets);
        return idle.inspect(targets, true);
    }

    /// Without those of deleted topics.
    private List<Target> targets(List<SharePartitionKey> keys) {
        var topics = node.image().topics();
        List<Target> targets = new ArrayList<>();
        for (SharePartitionKey key : keys) {
            var topic = topics.topic(key.topicId());
            if (topic != null) {
                targets.add(QueueCalls.target(key.groupId(), new TopicPartition(topic.name(), key.partition())));
            }
        }
        return targets;
    }

    /// Errors are normal while leaders change, and the next round retries.
    private static void logErrors(List<Result> results) {
        List<Result> failed = results.stream()
                .filter(it -> it.getErrorCode() != Errors.NONE.code())
                .toList();
        if (!failed.isEmpty()) {
            LOG.info(
                    "Cannot load idle work queues partitions={} error={}",
                    failed.size(),
                    failed.getFirst().getErrorMessage());
        }
    }
}
