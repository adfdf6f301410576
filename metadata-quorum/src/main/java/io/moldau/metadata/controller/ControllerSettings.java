package io.moldau.metadata.controller;

import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.image.FeaturesImage;
import io.moldau.metadata.record.UserScramCredentialRecord;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the controller goes by, with Kafka's names and defaults in [#DEFAULTS].
///
/// @param defaultPartitions `num.partitions`
/// @param defaultReplicationFactor `default.replication.factor`
/// @param deleteTopicEnable `delete.topic.enable`
/// @param uncleanLeaderElection `unclean.leader.election.enable`, where neither topic nor cluster override it
/// @param minInsyncReplicas `min.insync.replicas`, where neither topic nor cluster override it
/// @param flushedDurability whether `moldau.durability` is `flushed`, where neither topic nor cluster override it
/// @param brokerSessionTimeoutMs `broker.session.timeout.ms`
/// @param maxIdleIntervalMs `metadata.max.idle.interval.ms`: a no-op record is written when nothing else was for so
///     long, 0 for never
/// @param balance when leaderships go back to preferred replicas
/// @param interBrokerListener the listener at which a broker's life is probed; its first one if it has none of that
///     name, or if this is null
/// @param features the levels that a new cluster finalizes
/// @param mutationQuota how far back quotas on changes look
/// @param logins what it knows of logging in
/// @param metadataMemory this node's share of the heap for metadata
/// @param trashMs `moldau.topic.trash.ms`, where the cluster does not override it
public record ControllerSettings(
        int defaultPartitions,
        int defaultReplicationFactor,
        boolean deleteTopicEnable,
        boolean uncleanLeaderElection,
        int minInsyncReplicas,
        boolean flushedDurability,
        long brokerSessionTimeoutMs,
        long maxIdleIntervalMs,
        LeaderBalance balance,
        @Nullable String interBrokerListener,
        Map<String, Short> features,
        MutationWindow mutationQuota,
        Logins logins,
        MemoryShare metadataMemory,
        long trashMs) {

    /// As `default.replication.factor`: one replica for each broker, up to three.
    public static final int AUTOMATIC_REPLICATION_FACTOR = -1;

    private static final MemoryShare ANY_MEMORY = MemoryShare.unlimited(MemoryUse.PARTITIONS);

    /// @param tokens how long delegation tokens live
    /// @param initialUsers credentials for SCRAM that a new cluster has from its first record on
    public record Logins(TokenSettings tokens, List<UserScramCredentialRecord> initialUsers) {

        public static final Logins NONE = new Logins(TokenSettings.NONE, List.of());

        public Logins {
            initialUsers = List.copyOf(initialUsers);
        }

        /// Without what must not get into logs.
        @Override
        public String toString() {
            return "Logins[" + tokens + ", initialUsers=" + initialUsers.size() + "]";
        }
    }

    /// Without a bound on the size of the metadata, and without a trash.
    public ControllerSettings(
            int defaultPartitions,
            int defaultReplicationFactor,
            boolean deleteTopicEnable,
            boolean uncleanLeaderElection,
            int minInsyncReplicas,
            boolean flushedDurability,
            long brokerSessionTimeoutMs,
            long maxIdleIntervalMs,
            LeaderBalance balance,
            @Nullable String interBrokerListener,
            Map<String, Short> features,
            MutationWindow mutationQuota,
            Logins logins) {
        this(
                defaultPartitions,
                defaultReplicationFactor,
                deleteTopicEnable,
                uncleanLeaderElection,
                minInsyncReplicas,
                flushedDurability,
                brokerSessionTimeoutMs,
                maxIdleIntervalMs,
                balance,
                interBrokerListener,
                features,
                mutationQuota,
                logins,
                ANY_MEMORY,
                0);
    }

    /// Without delegation tokens and users of its own.
    public ControllerSettings(
            int defaultPartitions,
            int defaultReplicationFactor,
            boolean deleteTopicEnable,
            boolean uncleanLeaderElection,
            int minInsyncReplicas,
            boolean flushedDurability,
            long brokerSessionTimeoutMs,
            long maxIdleIntervalMs,
            LeaderBalance balance,
            @Nullable String interBrokerListener,
            Map<String, Short> features,
            MutationWindow mutationQuota) {
        this(
                defaultPartitions,
                defaultReplicationFactor,
                deleteTopicEnable,
                uncleanLeaderElection,
                minInsyncReplicas,
                flushedDurability,
                brokerSessionTimeoutMs,
                maxIdleIntervalMs,
                balance,
                interBrokerListener,
                features,
                mutationQuota,
                Logins.NONE);
    }

    /// How much of `controller_mutation_rate` a client may save up (KIP-599).
    ///
    /// @param samples `controller.quota.window.num`
    /// @param sampleSeconds `controller.quota.window.size.seconds`
    public record MutationWindow(int samples, int sampleSeconds) {

        public static final MutationWindow DEFAULTS = new MutationWindow(11, 1);
    }

    /// The timed return of leaderships to preferred replicas, and the balancer.
    ///
    /// @param enabled `auto.leader.rebalance.enable`
    /// @param checkIntervalMs `leader.imbalance.check.interval.seconds`, in milliseconds
    /// @param balancer the `moldau.balance.*` settings of this node
    public record LeaderBalance(boolean enabled, long checkIntervalMs, BalanceSettings balancer) {

        public LeaderBalance(boolean enabled, long checkIntervalMs) {
            this(enabled, checkIntervalMs, BalanceSettings.DEFAULTS);
        }
    }

    public static final ControllerSettings DEFAULTS = new ControllerSettings(
            1,
            1,
            true,
            false,
            1,
            false,
            9000,
            500,
            new LeaderBalance(true, 300_000),
            null,
            Map.of(FeaturesImage.METADATA_VERSION, (short) 33),
            MutationWindow.DEFAULTS);

    public ControllerSettings {
        features = Map.copyOf(features);
    }

    public ControllerSettings withDefaultReplicationFactor(int factor) {
        return with(defaultPartitions, factor, deleteTopicEnable, minInsyncReplicas);
    }

    public ControllerSettings withDefaultPartitions(int partitions) {
        return with(partitions, defaultReplicationFactor, deleteTopicEnable, minInsyncReplicas);
    }

    public ControllerSettings withDeleteTopicEnable(boolean enable) {
        return with(defaultPartitions, defaultReplicationFactor, enable, minInsyncReplicas);
    }

    public ControllerSettings withMinInsyncReplicas(int replicas) {
        return with(defaultPartitions, defaultReplicationFactor, deleteTopicEnable, replicas);
    }

    public ControllerSettings withFlushedDurability(boolean flushed) {
        return new ControllerSettings(
                defaultPartitions,
                defaultReplicationFactor,
                deleteTopicEnable,
                uncleanLeaderElection,
                minInsyncReplicas,
                flushed,
                brokerSessionTimeoutMs,
                maxIdleIntervalMs,
                balance,
                interBrokerListener,
                features,
                mutationQuota,
                logins,
                metadataMemory,
                trashMs);
    }

    private ControllerSettings with(int partitions, int factor, boolean delete, int minInsync) {
        return new ControllerSettings(
                partitions,
                factor,
                delete,
                uncleanLeaderElection,
                minInsync,
                flushedDurability,
                brokerSessionTimeoutMs,
                maxIdleIntervalMs,
                balance,
                interBrokerListener,
                features,
                mutationQuota,
                logins,
                metadataMemory,
                trashMs);
    }

    public ControllerSettings withLogins(Logins newLogins) {
        return new ControllerSettings(
                defaultPartitions,
                defaultReplicationFactor,
                deleteTopicEnable,
                uncleanLeaderElection,
                minInsyncReplicas,
                flushedDurability,
                brokerSessionTimeoutMs,
                maxIdleIntervalMs,
                balance,
                interBrokerListener,
                features,
                mutationQuota,
                newLogins,
                metadataMemory,
                trashMs);
    }

    public ControllerSettings withMetadataMemory(MemoryShare share) {
        return new ControllerSettings(
                defaultPartitions,
                defaultReplicationFactor,
                deleteTopicEnable,
                uncleanLeaderElection,
                minInsyncReplicas,
                flushedDurability,
                brokerSessionTimeoutMs,
                maxIdleIntervalMs,
                balance,
                interBrokerListener,
                features,
                mutationQuota,
                logins,
                share,
                trashMs);
    }

    public ControllerSettings withTrashMs(long keepMs) {
        return new ControllerSettings(
                defaultPartitions,
                defaultReplicationFactor,
                deleteTopicEnable,
                uncleanLeaderElection,
                minInsyncReplicas,
                flushedDurability,
                brokerSessionTimeoutMs,
                maxIdleIntervalMs,
                balance,
                interBrokerListener,
                features,
                mutationQuota,
                logins,
                metadataMemory,
                keepMs);
    }
}
