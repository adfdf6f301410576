package io.moldau.broker.component.admin;

import io.moldau.broker.api.controller.LocalBroker;
import io.moldau.broker.api.controller.StoreCheck;
import io.moldau.broker.api.metadata.DescribeClientQuotasHandler;
import io.moldau.broker.api.metadata.DescribeClusterHandler;
import io.moldau.broker.api.metadata.DescribeTopicPartitionsHandler;
import io.moldau.broker.api.metadata.FindCoordinatorHandler;
import io.moldau.broker.api.metadata.ListConfigResourcesHandler;
import io.moldau.broker.api.metadata.MetadataHandler;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.TopicDefaultKeys;
import io.moldau.broker.coordinator.runtime.KeyHash;
import io.moldau.broker.metadata.HungUpBrokers;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.request.RequestRouter;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.wire.message.DescribeClientQuotasRequestData;
import io.moldau.wire.message.DescribeClusterRequestData;
import io.moldau.wire.message.DescribeTopicPartitionsRequestData;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.ListConfigResourcesRequestData;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.protocol.ApiKey;

/// The APIs about metadata, topics and configuration on a broker's listeners.
///
/// @param certificates judges settings that name new key stores
public record AdminComponent(
        NodeContext node,
        AdminApis shared,
        LogDirs logs,
        TopicCreator creator,
        HungUpBrokers hungUp,
        StoreCheck.Judge certificates)
        implements Component {
    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        int localId = node.nodeId();
        MetadataCache cache = node.cache();
        boolean autoCreateTopics = node.config().get(TopicDefaultKeys.AUTO_CREATE_TOPICS_ENABLE);
        int maxPartitionsPerPage = node.config().get(NetworkKeys.MAX_REQUEST_PARTITION_SIZE_LIMIT);
        routes.on(
                        ApiKey.METADATA,
                        MetadataRequestData.class,
                        new MetadataHandler(localId, cache, creator, autoCreateTopics, hungUp, node.time()))
                .on(
                        ApiKey.DESCRIBE_CLUSTER,
                        DescribeClusterRequestData.class,
                        DescribeClusterHandler.ofBrokers(localId, cache))
                .on(
                        ApiKey.DESCRIBE_TOPIC_PARTITIONS,
                        DescribeTopicPartitionsRequestData.class,
                        new DescribeTopicPartitionsHandler(cache, maxPartitionsPerPage, hungUp))
                .on(
                        ApiKey.LIST_CONFIG_RESOURCES,
                        ListConfigResourcesRequestData.class,
                        new ListConfigResourcesHandler(cache))
                .on(
                        ApiKey.DESCRIBE_CLIENT_QUOTAS,
                        DescribeClientQuotasRequestData.class,
                        new DescribeClientQuotasHandler(cache))
                .on(
                        ApiKey.FIND_COORDINATOR,
                        FindCoordinatorRequestData.class,
                        new FindCoordinatorHandler(cache, creator, KeyHash::partitionFor, hungUp));
        shared.addShared(
                routes,
                new LocalBroker(
                        localId,
                        logs.directories().stream().map(LogDirState::path).toList(),
                        new StoreCheck(certificates, node.background())));
    }
}
