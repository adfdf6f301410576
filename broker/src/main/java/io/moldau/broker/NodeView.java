package io.moldau.broker;

import io.moldau.broker.api.data.FetchSessions;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.coordinator.group.ShareGroupLags;
import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.transaction.TransactionCoordinator;
import io.moldau.broker.net.NetworkState;
import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.replica.ReplicaMoves;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.share.ShareSessions;
import io.moldau.broker.tls.ListenerCertificates;
import io.moldau.broker.transaction.TransactionVerification;
import io.moldau.common.Endpoint;
import io.moldau.common.time.Time;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.space.DirectorySpace;
import io.moldau.metadata.channel.MetadataFetcher;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.MetadataQuorum;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A running node as metrics, health and administration see it. Everything may be asked from any thread, at any time
/// until the node has stopped; nothing here changes anything by itself.
///
/// @param listeners as bound
/// @param image what this node knows of the cluster
/// @param metadataProgress how it follows the metadata log
/// @param settings resolves what is configured, by the image's configurations
/// @param minInsyncReplicas of a topic, as it is configured now
/// @param activeController the node id as far as this one knows, -1 if it does not
/// @param controller reaches the active controller
/// @param peers reaches other brokers, on the listener [NodeConfig#interBrokerListener()]
/// @param dialler reaches this node's own listeners as clients do
/// @param quorum this node's member of the metadata quorum; null if it has none, or as long as that is starting
/// @param spaces how much room there is in each directory the node writes to
/// @param certificates in use for TLS, by listener
/// @param serving whether the node serves clients: unfenced if it is a broker, a member of the quorum else
/// @param stopping whether the node was told to stop
/// @param clientQuotas what clients have used of their quotas here
/// @param operators who may ask this node by other ways than Kafka's protocol
/// @param broker null if this node is none
public record NodeView(
        NodeConfig config,
        String clusterId,
        List<Endpoint> listeners,
        Time time,
        Supplier<MetadataImage> image,
        Supplier<MetadataFetcher.Progress> metadataProgress,
        ConfigResolver settings,
        ToIntFunction<String> minInsyncReplicas,
        IntSupplier activeController,
        NodeToController controller,
        PeerClients peers,
        Function<Endpoint, PeerClients> dialler,
        Supplier<@Nullable MetadataQuorum> quorum,
        Supplier<List<DirectorySpace>> spaces,
        Supplier<NetworkState> network,
        Supplier<List<ListenerCertificates.State>> certificates,
        BooleanSupplier serving,
        BooleanSupplier stopping,
        ClientQuotas clientQuotas,
        OperatorAccess operators,
        @Nullable Broker broker) {

    /// What a broker has besides.
    ///
    /// @param shares coordinates the state of share groups
    /// @param shareQuestions open ones to share coordinators, here and elsewhere
    /// @param shareGroups like `shareGroupLags`, never null in a node's own view
    /// @param epoch of its registration, -1 if it has none
    public record Broker(
            LogDirs logs,
            PartitionRegistry partitions,
            GroupCoordinator groups,
            TransactionCoordinator transactions,
            TransactionVerification verification,
            ShareCoordinator shares,
            IntSupplier shareQuestions,
            FetchSessions fetchSessions,
            ShareSessions shareSessions,
            Throttles throttles,
            ReplicaMoves moves,
            @Nullable ShareGroupCoordinator shareGroups,
            @Nullable ShareGroupLags shareGroupLags,
            LongSupplier epoch) {

        /// Without share groups.
        public Broker(
                LogDirs logs,
                PartitionRegistry partitions,
                GroupCoordinator groups,
                TransactionCoordinator transactions,
                TransactionVerification verification,
                ShareCoordinator shares,
                IntSupplier shareQuestions,
                FetchSessions fetchSessions,
                ShareSessions shareSessions,
                Throttles throttles,
                ReplicaMoves moves,
                LongSupplier epoch) {
            this(
                    logs,
                    partitions,
                    groups,
                    transactions,
                    verification,
                    shares,
                    shareQuestions,
                    fetchSessions,
                    shareSessions,
                    throttles,
                    moves,
                    null,
                    null,
                    epoch);
        }
    }

    /// What holds back copying (KIP-73).
    ///
    /// @param leader of what is sent to followers
    /// @param follower of what is fetched as one
    public record Throttles(ReplicationThrottle leader, ReplicationThrottle follower) {}

    /// Whether logs are still to be checked after a crash; all others are served.
    public boolean isRecovering() {
        return broker != null && !broker.logs().recovery().isDone();
    }

    public NodeView {
        listeners = List.copyOf(listeners);
    }
}
