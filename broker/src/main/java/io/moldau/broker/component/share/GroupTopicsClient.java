package io.moldau.broker.component.share;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.ShareCoordinatorKeys;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.metadata.image.TopicImage;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests [GroupTopics] from the group coordinators, by Kafka's APIs, which every release serves. Thread-safe.
record GroupTopicsClient(NodeContext node, BrokerLinks links) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupTopicsClient.class);

    private static final short DESCRIBE_VERSION = 1;
    private static final short OFFSETS_VERSION = 0;

    /// @return one for each coordinator that has some of the groups; they never fail
    List<CompletableFuture<GroupTopics>> request(Collection<String> groups, Collection<String> topics) {
        TopicImage offsets = node.image().topics().topic(OffsetsTopic.NAME);
        if (offsets == null) {
            return List.of();
        }
        var byBroker = new TreeMap<Integer, List<String>>();
        for (String group : groups) {
            var partition = offsets.partition(
                    OffsetsTopic.partitionFor(group, offsets.partitions().size()));
            if (partition != null && partition.hasLeader()) {
                byBroker.computeIfAbsent(partition.leader(), _ -> new ArrayList<>())
                        .add(group);
            }
        }
        return byBroker.entrySet().stream()
                .map(it -> request(it.getKey(), it.getValue(), topics))
                .toList();
    }

    private CompletableFuture<GroupTopics> request(int broker, List<String> groups, Collection<String> topics) {
        return send(broker, DESCRIBE_VERSION, GroupTopics.membersRequest(groups), ShareGroupDescribeResponseData.class)
                .thenCompose(members -> send(
                                broker,
                                OFFSETS_VERSION,
                                GroupTopics.offsetsRequest(groups, topics),
                                DescribeShareGroupOffsetsResponseData.class)
                        .thenApply(offsets -> GroupTopics.of(members, offsets)))
                .exceptionally(failure -> {
                    LOG.info("Cannot read the topics of share groups broker={}: {}", broker, failure.getMessage());
                    return GroupTopics.UNKNOWN;
                });
    }

    private <R extends Message> CompletableFuture<R> send(int broker, short version, Message request, Class<R> type) {
        // The group coordinator first waits two write timeouts for the share coordinator.
        long timeoutMs = 2L * node.config().get(ShareCoordinatorKeys.WRITE_TIMEOUT_MS)
                + node.config().get(NetworkKeys.REQUEST_TIMEOUT_MS);
        return links.send(broker, version, request, timeoutMs).thenApply(response -> {
            try (response) {
                return response.as(type);
            }
        });
    }
}
