package io.moldau.broker.settings;

import com.google.protobuf.ByteString;
import io.moldau.broker.config.AddressLimits;
import io.moldau.broker.config.BalanceKeys;
import io.moldau.broker.config.ClusterKeys;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.GroupKeys;
import io.moldau.broker.config.InitialScramUser;
import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.QuotaKeys;
import io.moldau.broker.config.ReplicationKeys;
import io.moldau.broker.config.SaslKeys;
import io.moldau.broker.config.ShareCoordinatorKeys;
import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.broker.config.TopicDefaultKeys;
import io.moldau.broker.config.TransactionKeys;
import io.moldau.broker.config.TrashKeys;
import io.moldau.broker.coordinator.group.ConsumerGroupConfig;
import io.moldau.broker.coordinator.group.GroupCoordinatorConfig;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.group.ShareGroupConfig;
import io.moldau.broker.coordinator.share.ShareCoordinatorConfig;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.coordinator.transaction.TransactionCoordinatorConfig;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.broker.lifecycle.BrokerRegistrar.BrokerTiming;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.metadata.TopicCreator.InternalTopic;
import io.moldau.broker.net.ListenerLimits;
import io.moldau.broker.net.NetworkConfig;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.ConnectionRates;
import io.moldau.broker.replica.Durability;
import io.moldau.broker.replica.ThrottledReplicas;
import io.moldau.broker.replica.TopicSettings;
import io.moldau.common.MoldauVersion;
import io.moldau.common.config.ConfigKey;
import io.moldau.common.time.Time;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.space.MarkSettings;
import io.moldau.metadata.balance.BalanceMode;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TokenSettings;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.metadata.image.FeaturesImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.VersionRange;
import io.moldau.metadata.record.UserScramCredentialRecord;
import io.moldau.metadata.security.ScramCredential;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Turns a node's settings into those of its parts. Pure. The simulator overrides some methods, for sizes and times
/// below what an operator may set.
public class BrokerSettings {

    /// The level of `metadata.version` that clients and tools are shown: that of Kafka 4.4.
    private static final short METADATA_VERSION = 33;

    /// On in new clusters, as in Kafka since 4.1.
    private static final short ELIGIBLE_LEADER_REPLICAS = 1;

    /// With an epoch for each transaction (KIP-890).
    private static final short TRANSACTION_VERSION = 2;

    /// With consumer groups of the new protocol (KIP-848).
    private static final short GROUP_VERSION = 1;

    /// With streams groups (KIP-1071).
    private static final short STREAMS_VERSION = 1;

    /// With share groups (KIP-932) from 1 on, and from 2 on with topics for what they give up (KIP-1191).
    private static final short SHARE_VERSION = 2;

    /// The features this node supports (KIP-584).
    public static final Map<String, VersionRange> FEATURES = Map.of(
            FeaturesImage.METADATA_VERSION,
            new VersionRange(METADATA_VERSION, METADATA_VERSION),
            FeaturesImage.ELIGIBLE_LEADER_REPLICAS,
            new VersionRange((short) 0, ELIGIBLE_LEADER_REPLICAS),
            FeaturesImage.TRANSACTION_VERSION,
            new VersionRange((short) 0, TRANSACTION_VERSION),
            FeaturesImage.GROUP_VERSION,
            new VersionRange((short) 0, GROUP_VERSION),
            FeaturesImage.STREAMS_VERSION,
            new VersionRange((short) 0, STREAMS_VERSION),
            FeaturesImage.SHARE_VERSION,
            new VersionRange((short) 0, SHARE_VERSION),
            MoldauVersion.FEATURE,
            new VersionRange(MoldauVersion.OLDEST.level(), MoldauVersion.LATEST.level()));

    private static final int MEBIBYTE = 1 << 20;
    private static final int SALT_BYTES = 25;
    private static final int MAX_CLEANER_THREADS = 64;

    /// Without a pause an idle cleaner thread would occupy a core.
    private static final long MIN_CLEANER_BACKOFF_MS = 10;

    private final NodeConfig config;
    private final long heapBytes;

    /// @param heapBytes the most the heap can be: buffers that nobody sized are sized by it
    public BrokerSettings(NodeConfig config, long heapBytes) {
        this.config = config;
        this.heapBytes = heapBytes;
    }

    public NetworkConfig network() {
        return new NetworkConfig(
                config.isSet(NetworkKeys.NUM_NETWORK_THREADS) ? config.get(NetworkKeys.NUM_NETWORK_THREADS) : 0,
                config.get(NetworkKeys.MAX_CONNECTIONS),
                config.get(NetworkKeys.MAX_CONNECTIONS_PER_IP),
                AddressLimits.parse(config.get(NetworkKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES)),
                config.get(NetworkKeys.CONNECTIONS_MAX_IDLE_MS),
                config.get(NetworkKeys.SOCKET_REQUEST_MAX_BYTES),
                // The node's servers draw on its memory budget instead.
                NetworkConfig.DEFAULTS.requestMemoryBytes(),
                NetworkConfig.DEFAULTS.maxRequestsInFlight(),
                NetworkConfig.DEFAULTS.maxPendingResponseBytes(),
                // Left to the kernel unless somebody insists: a fixed size switches its tuning off and costs
                // throughput.
                config.isSet(NetworkKeys.SOCKET_RECEIVE_BUFFER_BYTES)
                        ? config.get(NetworkKeys.SOCKET_RECEIVE_BUFFER_BYTES)
                        : -1,
                config.isSet(NetworkKeys.SOCKET_SEND_BUFFER_BYTES)
                        ? config.get(NetworkKeys.SOCKET_SEND_BUFFER_BYTES)
                        : -1,
                config.get(NetworkKeys.SOCKET_LISTEN_BACKLOG_SIZE),
                new NetworkConfig.Strangers(
                        config.get(SaslKeys.SERVER_MAX_RECEIVE_SIZE), config.get(MoldauKeys.LOGIN_TIMEOUT_MS)));
    }

    public ClientQuotas clientQuotas(Supplier<ClientQuotasImage> quotas, Time time) {
        return new ClientQuotas(
                quotas,
                time::nanoseconds,
                config.get(QuotaKeys.QUOTA_WINDOW_NUM),
                config.get(QuotaKeys.QUOTA_WINDOW_SIZE_SECONDS));
    }

    public ConnectionRates connectionRates(ConfigResolver resolver, Supplier<MetadataImage> image, Executor lookups) {
        return new ConnectionRates(
                () -> resolver.ofBroker(
                        NetworkKeys.MAX_CONNECTION_CREATION_RATE, image.get().configs()),
                () -> image.get().quotas(),
                lookups,
                config.get(QuotaKeys.QUOTA_WINDOW_NUM),
                config.get(QuotaKeys.QUOTA_WINDOW_SIZE_SECONDS));
    }

    /// @param dynamic what was set while the node runs
    public ListenerLimits limits(String listener, Map<String, String> dynamic) {
        ListenerSettings settings = config.listener(listener).with(dynamic);
        String ofNode = dynamic.get(NetworkKeys.MAX_CONNECTIONS.name());
        return new ListenerLimits(
                ofNode == null || settings.hasOwn(NetworkKeys.MAX_CONNECTIONS)
                        ? settings.get(NetworkKeys.MAX_CONNECTIONS)
                        : NetworkKeys.MAX_CONNECTIONS.parse(ofNode),
                // What is set for the node is counted over all of its listeners.
                settings.hasOwn(NetworkKeys.MAX_CONNECTION_CREATION_RATE)
                        ? settings.get(NetworkKeys.MAX_CONNECTION_CREATION_RATE)
                        : ConnectionRates.UNLIMITED,
                listener.equals(config.interBrokerListener())
                        && config.listeners().size() > 1);
    }

    /// @param producerIdExpirationMs `producer.id.expiration.ms` as it is set now
    public LogDirsConfig logDirs(RandomGenerator random, IntSupplier producerIdExpirationMs) {
        return new LogDirsConfig(
                config.get(ReplicationKeys.REPLICA_HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS),
                config.get(LogKeys.LOG_RETENTION_CHECK_INTERVAL_MS),
                config.get(LogKeys.LOG_FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS),
                producerIdExpirationMs,
                config.get(LogKeys.PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS),
                config.get(LogKeys.NUM_RECOVERY_THREADS_PER_DATA_DIR),
                config.get(MoldauKeys.READ_CHECK_INTERVAL_MS),
                config.get(MoldauKeys.LOG_DIR_PLACEMENT).equals("free-bytes"),
                random);
    }

    /// What the replicas of a topic go by, out of the metadata as it is now.
    public TopicSettings topic(ConfigResolver resolver, String topic, ConfigurationsImage configs) {
        return new TopicSettings(
                resolver.logConfig(topic, configs),
                resolver.minInsyncReplicas(topic, configs),
                Durability.of(resolver.durability(topic, configs)),
                throttled(resolver, topic, TopicConfigKeys.LEADER_REPLICATION_THROTTLED_REPLICAS, configs),
                throttled(resolver, topic, TopicConfigKeys.FOLLOWER_REPLICATION_THROTTLED_REPLICAS, configs));
    }

    private ThrottledReplicas throttled(
            ConfigResolver resolver, String topic, ConfigKey<List<String>> key, ConfigurationsImage configs) {
        return ThrottledReplicas.of(resolver.throttledReplicas(topic, key, configs), config.nodeId());
    }

    /// When the disks count as short of space and as full.
    public MarkSettings spaceMarks(ConfigResolver resolver, ConfigurationsImage configs) {
        return new MarkSettings(
                resolver.ofBroker(MoldauKeys.STORAGE_SHORT_BYTES, configs),
                resolver.ofBroker(MoldauKeys.STORAGE_FULL_BYTES, configs),
                resolver.ofBroker(MoldauKeys.STORAGE_RESERVE_BYTES, configs));
    }

    /// What the cleaner goes by, out of the metadata as it is now.
    public CleanerSettings cleaner(ConfigResolver resolver, ConfigurationsImage configs) {
        // Each thread takes at least a mebibyte for keys, of an eighth of the heap.
        int threads = Math.min(
                resolver.ofBroker(LogKeys.LOG_CLEANER_THREADS, configs),
                Math.clamp(heapBytes / 8 / MEBIBYTE, 1, MAX_CLEANER_THREADS));
        int buffers = (int) Math.min(resolver.ofBroker(LogKeys.LOG_CLEANER_IO_BUFFER_SIZE, configs), heapBytes / 32);
        int share = Math.max(threads, 1);
        long keys = Math.min(resolver.ofBroker(LogKeys.LOG_CLEANER_DEDUPE_BUFFER_SIZE, configs), heapBytes / 8);
        return new CleanerSettings(
                threads,
                Math.max(resolver.ofBroker(LogKeys.LOG_CLEANER_BACKOFF_MS, configs), MIN_CLEANER_BACKOFF_MS),
                resolver.ofBroker(LogKeys.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND, configs),
                new CleanerConfig(
                        Math.max(keys / share, MEBIBYTE),
                        resolver.ofBroker(LogKeys.LOG_CLEANER_IO_BUFFER_LOAD_FACTOR, configs),
                        buffers / share));
    }

    private BalanceSettings balancer() {
        return new BalanceSettings(
                BalanceMode.parse(config.find(BalanceKeys.MODE)),
                config.get(BalanceKeys.MAX_BYTES_PER_SECOND),
                config.get(BalanceKeys.MIN_BYTES),
                config.get(BalanceKeys.MIN_BYTES_PER_SECOND),
                config.get(BalanceKeys.SETTLE_MS),
                config.get(BalanceKeys.MANUAL_HOLD_MS),
                config.get(BalanceKeys.INTERVAL_MS));
    }

    public ControllerSettings controller() {
        return new ControllerSettings(
                        config.get(TopicDefaultKeys.NUM_PARTITIONS),
                        config.get(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR),
                        config.get(TopicDefaultKeys.DELETE_TOPIC_ENABLE),
                        config.get(TopicDefaultKeys.UNCLEAN_LEADER_ELECTION_ENABLE),
                        config.get(TopicDefaultKeys.MIN_INSYNC_REPLICAS),
                        config.get(MoldauKeys.DURABILITY).equals("flushed"),
                        config.get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS),
                        // Raft has heartbeats of its own; a record that says nothing would only keep disks awake.
                        0,
                        new ControllerSettings.LeaderBalance(
                                config.get(TopicDefaultKeys.AUTO_LEADER_REBALANCE_ENABLE),
                                TimeUnit.SECONDS.toMillis(
                                        config.get(TopicDefaultKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS)),
                                balancer()),
                        config.interBrokerListener(),
                        Map.of(
                                FeaturesImage.METADATA_VERSION,
                                METADATA_VERSION,
                                FeaturesImage.ELIGIBLE_LEADER_REPLICAS,
                                ELIGIBLE_LEADER_REPLICAS,
                                FeaturesImage.TRANSACTION_VERSION,
                                TRANSACTION_VERSION,
                                FeaturesImage.GROUP_VERSION,
                                GROUP_VERSION,
                                FeaturesImage.STREAMS_VERSION,
                                STREAMS_VERSION,
                                FeaturesImage.SHARE_VERSION,
                                SHARE_VERSION,
                                MoldauVersion.FEATURE,
                                MoldauVersion.LATEST.level()),
                        new ControllerSettings.MutationWindow(
                                config.get(QuotaKeys.CONTROLLER_QUOTA_WINDOW_NUM),
                                config.get(QuotaKeys.CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS)))
                .withTrashMs(config.get(TrashKeys.TRASH_MS));
    }

    /// What controllers know of logging in. Hashes passwords: some milliseconds for each initial user.
    ///
    /// @param random for salts
    public ControllerSettings.Logins logins(RandomGenerator random) {
        return new ControllerSettings.Logins(
                new TokenSettings(
                        config.find(SaslKeys.TOKEN_SECRET_KEY),
                        config.get(SaslKeys.TOKEN_MAX_LIFETIME_MS),
                        config.get(SaslKeys.TOKEN_EXPIRY_TIME_MS),
                        config.get(SaslKeys.TOKEN_EXPIRY_CHECK_INTERVAL_MS)),
                InitialScramUser.parse(config.find(MoldauKeys.INITIAL_SCRAM_USERS)).stream()
                        .map(user -> credential(user, random))
                        .toList());
    }

    private static UserScramCredentialRecord credential(InitialScramUser user, RandomGenerator random) {
        // As Kafka's tools make them: a salt of another look would tell strangers who was there first.
        byte[] salt = new byte[SALT_BYTES];
        for (int i = 0; i < salt.length; i++) {
            salt[i] = (byte) Character.forDigit(random.nextInt(Character.MAX_RADIX), Character.MAX_RADIX);
        }
        ScramCredential credential = ScramCredential.of(
                user.hash(), user.password().getBytes(StandardCharsets.UTF_8), salt, user.iterations());
        return UserScramCredentialRecord.newBuilder()
                .setName(user.name())
                .setMechanism(user.hash().code())
                .setSalt(ByteString.copyFrom(credential.salt()))
                .setStoredKey(ByteString.copyFrom(credential.storedKey()))
                .setServerKey(ByteString.copyFrom(credential.serverKey()))
                .setIterations(credential.iterations())
                .build();
    }

    public BrokerTiming timing() {
        return new BrokerTiming(
                config.get(ClusterKeys.BROKER_HEARTBEAT_INTERVAL_MS),
                config.get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS),
                config.get(ClusterKeys.INITIAL_BROKER_REGISTRATION_TIMEOUT_MS));
    }

    public GroupCoordinatorConfig groups() {
        return new GroupCoordinatorConfig(
                config.get(GroupKeys.GROUP_MIN_SESSION_TIMEOUT_MS),
                config.get(GroupKeys.GROUP_MAX_SESSION_TIMEOUT_MS),
                config.get(GroupKeys.GROUP_INITIAL_REBALANCE_DELAY_MS),
                config.get(GroupKeys.GROUP_MAX_SIZE),
                GroupCoordinatorConfig.DEFAULTS.newMemberJoinTimeoutMs(),
                config.get(GroupKeys.OFFSET_METADATA_MAX_BYTES),
                TimeUnit.MINUTES.toMillis(config.get(GroupKeys.OFFSETS_RETENTION_MINUTES)),
                config.get(GroupKeys.OFFSETS_RETENTION_CHECK_INTERVAL_MS),
                config.get(GroupKeys.OFFSETS_COMMIT_TIMEOUT_MS),
                GroupCoordinatorConfig.DEFAULTS.maxPendingMembers(),
                new ConsumerGroupConfig(
                        config.get(GroupKeys.GROUP_CONSUMER_MAX_SIZE),
                        ConsumerGroupConfig.assignors(config.get(GroupKeys.GROUP_CONSUMER_ASSIGNORS)),
                        ConsumerGroupConfig.MigrationPolicy.valueOf(
                                config.get(GroupKeys.GROUP_CONSUMER_MIGRATION_POLICY)
                                        .toUpperCase(Locale.ROOT)),
                        config.get(GroupKeys.GROUP_CONSUMER_REGEX_REFRESH_INTERVAL_MS),
                        ConsumerGroupConfig.DEFAULTS.regexMinRefreshIntervalMs()),
                new ShareGroupConfig(
                        config.get(GroupKeys.GROUP_SHARE_MAX_SIZE),
                        config.get(GroupKeys.GROUP_SHARE_INITIALIZE_RETRY_INTERVAL_MS)));
    }

    public TransactionCoordinatorConfig transactions() {
        return new TransactionCoordinatorConfig(
                config.get(TransactionKeys.TRANSACTION_MAX_TIMEOUT_MS),
                config.get(TransactionKeys.ABORT_TIMED_OUT_INTERVAL_MS),
                config.get(TransactionKeys.TRANSACTIONAL_ID_EXPIRATION_MS),
                config.get(TransactionKeys.REMOVE_EXPIRED_INTERVAL_MS),
                TransactionCoordinatorConfig.DEFAULTS.maxTransactionalIds());
    }

    public ShareCoordinatorConfig shares() {
        return new ShareCoordinatorConfig(
                config.get(ShareCoordinatorKeys.UPDATES_PER_SNAPSHOT),
                config.get(ShareCoordinatorKeys.COLD_SNAPSHOT_INTERVAL_MS),
                config.get(ShareCoordinatorKeys.STATE_TOPIC_PRUNE_INTERVAL_MS),
                ShareCoordinatorConfig.DEFAULTS.maxStates());
    }

    public Map<String, InternalTopic> internalTopics() {
        return Map.of(
                OffsetsTopic.NAME,
                new InternalTopic(
                        config.get(GroupKeys.OFFSETS_TOPIC_NUM_PARTITIONS),
                        config.get(GroupKeys.OFFSETS_TOPIC_REPLICATION_FACTOR),
                        config.isSet(GroupKeys.OFFSETS_TOPIC_REPLICATION_FACTOR),
                        OffsetsTopic.configs(segmentBytes(GroupKeys.OFFSETS_TOPIC_SEGMENT_BYTES))),
                TransactionsTopic.NAME,
                new InternalTopic(
                        config.get(TransactionKeys.TRANSACTION_STATE_LOG_NUM_PARTITIONS),
                        config.get(TransactionKeys.TRANSACTION_STATE_LOG_REPLICATION_FACTOR),
                        config.isSet(TransactionKeys.TRANSACTION_STATE_LOG_REPLICATION_FACTOR),
                        TransactionsTopic.configs(
                                config.get(TransactionKeys.TRANSACTION_STATE_LOG_MIN_ISR),
                                segmentBytes(TransactionKeys.TRANSACTION_STATE_LOG_SEGMENT_BYTES))),
                ShareStateTopic.NAME,
                new InternalTopic(
                        config.get(ShareCoordinatorKeys.STATE_TOPIC_NUM_PARTITIONS),
                        config.get(ShareCoordinatorKeys.STATE_TOPIC_REPLICATION_FACTOR),
                        config.isSet(ShareCoordinatorKeys.STATE_TOPIC_REPLICATION_FACTOR),
                        ShareStateTopic.configs(
                                config.get(ShareCoordinatorKeys.STATE_TOPIC_MIN_ISR),
                                segmentBytes(ShareCoordinatorKeys.STATE_TOPIC_SEGMENT_BYTES))));
    }

    /// The keys of internal topics accept less than `segment.bytes` does, and such a topic could never be created.
    private int segmentBytes(ConfigKey<Integer> key) {
        return Math.max(config.get(key), TopicConfigKeys.MIN_SEGMENT_BYTES);
    }

    /// Bytes of the newest records kept in memory.
    public long tailCacheBytes() {
        long given = config.get(MoldauKeys.TAIL_CACHE_BYTES);
        return given >= 0
                ? given
                : Math.min(heapBytes / 8, Math.clamp(heapBytes / 32, 32L * MEBIBYTE, 256L * MEBIBYTE));
    }

    public TopicCreator.Defaults topicDefaults() {
        var partitions = TopicDefaultKeys.NUM_PARTITIONS;
        var replicas = TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR;
        return new TopicCreator.Defaults(
                config.isSet(partitions) ? config.get(partitions) : -1,
                config.isSet(replicas) ? config.get(replicas) : -1);
    }
}
