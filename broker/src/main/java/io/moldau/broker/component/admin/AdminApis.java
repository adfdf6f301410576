package io.moldau.broker.component.admin;

import io.moldau.broker.api.controller.AlterClientQuotasHandler;
import io.moldau.broker.api.controller.AlterConfigsHandler;
import io.moldau.broker.api.controller.CreateAclsHandler;
import io.moldau.broker.api.controller.CreatePartitionsHandler;
import io.moldau.broker.api.controller.CreateTopicsHandler;
import io.moldau.broker.api.controller.DeleteAclsHandler;
import io.moldau.broker.api.controller.DeleteTopicsHandler;
import io.moldau.broker.api.controller.Forwarder;
import io.moldau.broker.api.controller.ForwardingHandler;
import io.moldau.broker.api.controller.IncrementalAlterConfigsHandler;
import io.moldau.broker.api.controller.LocalBroker;
import io.moldau.broker.api.controller.LoggerChanges;
import io.moldau.broker.api.metadata.ApiVersionsHandler;
import io.moldau.broker.api.metadata.DescribeAclsHandler;
import io.moldau.broker.api.metadata.DescribeClusterHandler;
import io.moldau.broker.api.metadata.DescribeConfigsHandler;
import io.moldau.broker.api.security.AlterUserScramCredentialsHandler;
import io.moldau.broker.api.security.DelegationTokenHandler;
import io.moldau.broker.api.security.DescribeDelegationTokenHandler;
import io.moldau.broker.api.security.DescribeUserScramCredentialsHandler;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.LogLevels;
import io.moldau.broker.config.SaslKeys;
import io.moldau.broker.config.TopicDefaultKeys;
import io.moldau.broker.metadata.ClusterView;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.hazard.Hazards;
import io.moldau.wire.message.AddRaftVoterRequestData;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterConfigsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ControllerRegistrationRequestData;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateDelegationTokenRequestData;
import io.moldau.wire.message.CreatePartitionsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteTopicsRequestData;
import io.moldau.wire.message.DescribeAclsRequestData;
import io.moldau.wire.message.DescribeClusterRequestData;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeDelegationTokenRequestData;
import io.moldau.wire.message.DescribeQuorumRequestData;
import io.moldau.wire.message.DescribeUserScramCredentialsRequestData;
import io.moldau.wire.message.ElectLeadersRequestData;
import io.moldau.wire.message.ExpireDelegationTokenRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.ListPartitionReassignmentsRequestData;
import io.moldau.wire.message.RemoveRaftVoterRequestData;
import io.moldau.wire.message.RenewDelegationTokenRequestData;
import io.moldau.wire.message.UnregisterBrokerRequestData;
import io.moldau.wire.message.UnregisterControllerRequestData;
import io.moldau.wire.message.UpdateFeaturesRequestData;
import io.moldau.wire.message.UpdateRaftVoterRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Puts the APIs about metadata, topics and configuration into the routers of a node's listeners, and completes those:
/// ApiVersions, which has to come last, tells what else is there.
public final class AdminApis {

    private final int localId;
    private final MetadataCache cache;
    private final Forwarder forwarder;
    private final ConfigResolver resolver;
    private final LogLevels levels;
    private final Hazards hazards;
    private final @Nullable String tokenSecret;
    private final int defaultReplicas;

    /// Whether access is checked; without it there are no ACLs.
    private final boolean hasAuthorizer;

    /// May wait for a name service.
    private final Executor lookups;

    public AdminApis(NodeContext node, LogLevels levels) {
        this.hazards = node.hazards();
        this.localId = node.nodeId();
        this.cache = node.cache();
        this.resolver = node.resolver();
        this.levels = levels;
        this.hasAuthorizer = node.config().hasAuthorizer();
        this.tokenSecret = node.config().find(SaslKeys.TOKEN_SECRET_KEY);
        this.forwarder = new Forwarder(node.platform().controller(), cache, tokenSecret);
        this.defaultReplicas = node.config().get(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR);
        this.lookups = node.background();
    }

    /// What an administrator needs when no broker answers.
    public RequestRouter onController(
            RequestRouter.Builder routes, IntSupplier activeController, Supplier<List<ClusterView.Node>> controllers) {
        routes.on(
                        ApiKey.DESCRIBE_CLUSTER,
                        DescribeClusterRequestData.class,
                        DescribeClusterHandler.ofControllers(cache, activeController, controllers))
                .on(
                        ApiKey.CONTROLLER_REGISTRATION,
                        ControllerRegistrationRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.CLUSTER_ACTION))
                .on(
                        ApiKey.UPDATE_RAFT_VOTER,
                        UpdateRaftVoterRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.CLUSTER_ACTION));
        addShared(routes, LocalBroker.ANY);
        return complete(routes);
    }

    /// Adds the APIs that both roles serve.
    ///
    /// @param alters the broker whose own settings may be changed here; a controller takes changes for each
    void addShared(RequestRouter.Builder routes, LocalBroker alters) {
        routes.on(
                        ApiKey.CREATE_TOPICS,
                        CreateTopicsRequestData.class,
                        new CreateTopicsHandler(forwarder, cache, defaultReplicas))
                .on(ApiKey.DELETE_TOPICS, DeleteTopicsRequestData.class, new DeleteTopicsHandler(forwarder, cache))
                .on(
                        ApiKey.CREATE_PARTITIONS,
                        CreatePartitionsRequestData.class,
                        new CreatePartitionsHandler(forwarder, cache))
                .on(
                        ApiKey.DESCRIBE_CONFIGS,
                        DescribeConfigsRequestData.class,
                        new DescribeConfigsHandler(localId, cache, resolver, levels, hazards))
                .on(
                        ApiKey.ALTER_CONFIGS,
                        AlterConfigsRequestData.class,
                        new AlterConfigsHandler(forwarder, cache, alters))
                .on(
                        ApiKey.INCREMENTAL_ALTER_CONFIGS,
                        IncrementalAlterConfigsRequestData.class,
                        new IncrementalAlterConfigsHandler(
                                forwarder, cache, alters, new LoggerChanges(localId, levels)))
                .on(
                        ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        DescribeUserScramCredentialsRequestData.class,
                        new DescribeUserScramCredentialsHandler(cache))
                .on(
                        ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
                        AlterUserScramCredentialsRequestData.class,
                        new AlterUserScramCredentialsHandler(forwarder))
                .on(
                        ApiKey.CREATE_DELEGATION_TOKEN,
                        CreateDelegationTokenRequestData.class,
                        new DelegationTokenHandler<>(forwarder))
                .on(
                        ApiKey.RENEW_DELEGATION_TOKEN,
                        RenewDelegationTokenRequestData.class,
                        new DelegationTokenHandler<>(forwarder))
                .on(
                        ApiKey.EXPIRE_DELEGATION_TOKEN,
                        ExpireDelegationTokenRequestData.class,
                        new DelegationTokenHandler<>(forwarder))
                .on(
                        ApiKey.DESCRIBE_DELEGATION_TOKEN,
                        DescribeDelegationTokenRequestData.class,
                        new DescribeDelegationTokenHandler(cache, tokenSecret))
                .on(
                        ApiKey.DESCRIBE_ACLS,
                        DescribeAclsRequestData.class,
                        new DescribeAclsHandler(cache::image, hasAuthorizer))
                .on(ApiKey.CREATE_ACLS, CreateAclsRequestData.class, new CreateAclsHandler(forwarder, hasAuthorizer))
                .on(ApiKey.DELETE_ACLS, DeleteAclsRequestData.class, new DeleteAclsHandler(forwarder, hasAuthorizer))
                .on(
                        ApiKey.ALTER_CLIENT_QUOTAS,
                        AlterClientQuotasRequestData.class,
                        new AlterClientQuotasHandler(forwarder, lookups))
                .on(
                        ApiKey.DESCRIBE_QUORUM,
                        DescribeQuorumRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.DESCRIBE))
                .on(
                        ApiKey.ADD_RAFT_VOTER,
                        AddRaftVoterRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.ALTER, AddRaftVoterRequestData::timeoutMs))
                .on(
                        ApiKey.REMOVE_RAFT_VOTER,
                        RemoveRaftVoterRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.ALTER))
                .on(
                        ApiKey.UNREGISTER_CONTROLLER,
                        UnregisterControllerRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.ALTER))
                .on(
                        ApiKey.UPDATE_FEATURES,
                        UpdateFeaturesRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.ALTER, UpdateFeaturesRequestData::timeoutMs))
                .on(
                        ApiKey.ELECT_LEADERS,
                        ElectLeadersRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.ALTER, ElectLeadersRequestData::timeoutMs))
                .on(
                        ApiKey.ALTER_PARTITION_REASSIGNMENTS,
                        AlterPartitionReassignmentsRequestData.class,
                        new ForwardingHandler<>(
                                forwarder, AclOperation.ALTER, AlterPartitionReassignmentsRequestData::timeoutMs))
                .on(
                        ApiKey.LIST_PARTITION_REASSIGNMENTS,
                        ListPartitionReassignmentsRequestData.class,
                        new ForwardingHandler<>(
                                forwarder, AclOperation.DESCRIBE, ListPartitionReassignmentsRequestData::timeoutMs))
                .on(
                        ApiKey.UNREGISTER_BROKER,
                        UnregisterBrokerRequestData.class,
                        new ForwardingHandler<>(forwarder, AclOperation.ALTER));
    }

    /// Adds ApiVersions, which advertises all other routes.
    public RequestRouter complete(RequestRouter.Builder routes) {
        AtomicReference<List<ApiKey>> served = new AtomicReference<>(List.of());
        routes.on(
                ApiKey.API_VERSIONS,
                ApiVersionsRequestData.class,
                new ApiVersionsHandler(localId, cache, BrokerSettings.FEATURES, served::get));
        RequestRouter router = routes.build();
        served.set(router.apis());
        return router;
    }
}
