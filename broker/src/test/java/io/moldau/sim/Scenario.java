package io.moldau.sim;

import io.moldau.broker.coordinator.group.GroupCoordinatorConfig;
import io.moldau.broker.coordinator.group.ShareGroupConfig;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.replica.Durability;
import io.moldau.broker.replica.TopicSettings;
import io.moldau.log.LogConfig;
import io.moldau.metadata.quorum.AppliedMetadata;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// What kind of cluster and what kind of trouble one seed gets.
///
/// @param controllers how many nodes are controllers: the first ones
/// @param brokers how many nodes are brokers
/// @param combined whether the controllers are brokers too
/// @param topics how many topics there are to begin with
/// @param partitions how many partitions each of them has
/// @param forcing what is forced to the disk; if anything is, machines may lose their power at any time
/// @param losesPower whether machines lose their power where nothing is forced: then only while
///     another one is known to have all that is committed
/// @param faultSeconds how long faults go on
/// @param level how many of them: from 0, none, to 3
/// @param segmentBytes how large a segment gets
/// @param metadataTail how many of the latest metadata batches a controller has at hand for brokers
/// @param members how many members a group has whose members come and go; 0 if there is none
/// @param transactors how many transactional ids are used, each by two that fence each other; 0 if there are
///     no transactions
/// @param compacts whether the topics of groups and of transactions are compacted all the time
/// @param shareConsumers how many members a share group has; 0 if there is none
/// @param directories how many log directories each broker has
/// @param family who causes the faults
record Scenario(
        int controllers,
        int brokers,
        boolean combined,
        int topics,
        int partitions,
        Forcing forcing,
        boolean losesPower,
        int faultSeconds,
        int level,
        int segmentBytes,
        int metadataTail,
        int members,
        int transactors,
        boolean compacts,
        int shareConsumers,
        int directories,
        Family family) {

    /// Who causes the faults.
    enum Family {
        NEMESIS,
        AMBUSH,
        OPERATOR,
        LASTING_FAULTS,
        UNCLEAN_ELECTIONS
    }

    /// What is forced to the disk.
    enum Forcing {
        NOTHING,
        /// Every append, before it returns: `flush.messages` is 1.
        APPENDS,
        /// What is acknowledged, before it is: `moldau.durability` is `flushed`.
        COMMITS
    }

    /// Without a group there is little to compact.
    Scenario {
        compacts = compacts && members > 0;
    }

    static final int GROUP_PARTITIONS = 2;
    static final int TRANSACTION_PARTITIONS = 2;

    /// Short sessions, so that much happens.
    static final GroupCoordinatorConfig GROUPS = new GroupCoordinatorConfig(
            SimulatedMember.SESSION_MS,
            60_000,
            300,
            100,
            10_000,
            4_096,
            GroupCoordinatorConfig.DEFAULTS.offsetsRetentionMs(),
            GroupCoordinatorConfig.DEFAULTS.offsetsRetentionCheckIntervalMs(),
            GroupCoordinatorConfig.DEFAULTS.maxPendingMembers(),
            GroupCoordinatorConfig.DEFAULTS.consumer(),
            new ShareGroupConfig(100, 2_000));

    static Scenario of(long seed, SplittableRandom random) {
        Scenario drawn = draw(random);
        while (!drawn.suits(seed)) {
            drawn = draw(random);
        }
        if (SeedFamily.AMBUSH.isIn(seed)) {
            return drawn.forAmbush();
        }
        if (SeedFamily.LASTING_FAULTS.isIn(seed)) {
            return drawn.forLastingFaults();
        }
        if (UncleanElections.isIn(seed)) {
            return drawn.withProducersOnly(Family.UNCLEAN_ELECTIONS);
        }
        return SeedFamily.OPERATOR.isIn(seed) ? drawn.withProducersOnly(Family.OPERATOR) : drawn;
    }

    /// Whether the cluster has what the seed's features need.
    private boolean suits(long seed) {
        return (!UncleanElections.isIn(seed) || (!combined && brokers == 3 && topics == 1))
                && (!Rebalancing.isIn(seed) || brokers >= Rebalancing.BROKERS)
                && (!(Tiering.isIn(seed) || Deletions.isIn(seed) || Compaction.isIn(seed)) || segmentBytes <= 10_000)
                && (!WorkQueues.isIn(seed) || (shareConsumers > 0 && (!WorkQueues.filters(seed) || transactors == 0)));
    }

    private static Scenario draw(SplittableRandom random) {
        boolean combined = random.nextInt(3) > 0;
        return new Scenario(
                3,
                random.nextBoolean() ? 4 : 3,
                combined,
                1 + random.nextInt(2),
                1 + random.nextInt(2),
                switch (random.nextInt(6)) {
                    case 0 -> Forcing.APPENDS;
                    case 3 -> Forcing.COMMITS;
                    default -> Forcing.NOTHING;
                },
                random.nextBoolean(),
                10 + random.nextInt(20),
                random.nextInt(10) == 0 ? 0 : 1 + random.nextInt(3),
                random.nextBoolean() ? 1 << 20 : 2_500 + random.nextInt(4_000),
                random.nextBoolean() ? AppliedMetadata.TAIL_ENTRIES : 1 + random.nextInt(20),
                random.nextBoolean() ? 0 : 2 + random.nextInt(2),
                random.nextBoolean() ? 0 : 1 + random.nextInt(2),
                random.nextInt(3) > 0,
                random.nextInt(3) == 0 ? 2 : 0,
                random.nextInt(3) == 0 ? 2 : 1,
                Family.NEMESIS);
    }

    /// Brokers that fsync nothing, apart from the controllers, and no faults but an [Ambush]'s.
    private Scenario forAmbush() {
        return new Scenario(
                controllers,
                Redundancy.USUAL.replicas(),
                false,
                1,
                1,
                Forcing.NOTHING,
                true,
                Ambush.SECONDS,
                0,
                segmentBytes,
                metadataTail,
                0,
                0,
                false,
                0,
                1,
                Family.AMBUSH);
    }

    /// The same cluster with producers only, and no faults but that family's.
    private Scenario withProducersOnly(Family faults) {
        return new Scenario(
                controllers,
                brokers,
                combined,
                topics,
                partitions,
                forcing,
                losesPower,
                0,
                0,
                segmentBytes,
                metadataTail,
                0,
                0,
                false,
                0,
                1,
                faults);
    }

    /// The same cluster and clients, and no faults but [LastingFaults].
    private Scenario forLastingFaults() {
        return new Scenario(
                controllers,
                brokers,
                combined,
                topics,
                partitions,
                forcing,
                losesPower,
                LastingFaults.SECONDS,
                1,
                segmentBytes,
                metadataTail,
                members,
                transactors,
                compacts,
                shareConsumers,
                directories,
                Family.LASTING_FAULTS);
    }

    /// The same machines and clients, and a short time of faults from the start of the restore on.
    Scenario forRestore(SplittableRandom random) {
        return new Scenario(
                controllers,
                brokers,
                combined,
                topics,
                partitions,
                forcing,
                losesPower,
                Restore.FAULT_SECONDS,
                random.nextInt(4),
                segmentBytes,
                metadataTail,
                members,
                transactors,
                compacts,
                shareConsumers,
                directories,
                Family.NEMESIS);
    }

    /// How old records are when they are produced. With an operator, older than the default retention allows.
    long recordAgeMs() {
        return family == Family.OPERATOR ? TimeUnit.DAYS.toMillis(30) : 0;
    }

    /// Whether its faults destroy committed records, which most checkers rule out.
    boolean losesRecords() {
        return family == Family.OPERATOR || family == Family.UNCLEAN_ELECTIONS;
    }

    boolean syncs() {
        return forcing != Forcing.NOTHING;
    }

    int nodes() {
        return combined ? Math.max(controllers, brokers) : controllers + brokers;
    }

    boolean isController(int node) {
        return node < controllers;
    }

    boolean isBroker(int node) {
        return combined ? node < brokers : node >= controllers;
    }

    /// Whether any broker may be killed at any time, as a failing disk does it.
    boolean survivesAnyKill() {
        return syncs() || !losesPower;
    }

    static boolean isInternal(String topic) {
        return topic.startsWith("__");
    }

    /// Whether the topic's logs are compacted all the time.
    boolean isCompacted(String topic, long seed) {
        return (compacts && isInternal(topic) && !topic.equals(ShareStateTopic.NAME))
                || Compaction.applies(seed, topic);
    }

    TopicSettings settings(String topic, long seed) {
        var log = LogConfig.DEFAULTS.toBuilder()
                .segmentBytes(segmentBytes)
                .flushMessages(forcing == Forcing.APPENDS ? 1 : Long.MAX_VALUE)
                // Clocks are set to all kinds of times.
                .timestampAfterMaxMs(Long.MAX_VALUE)
                .indexIntervalBytes(512);
        if (isInternal(topic) || recordAgeMs() > 0) {
            log.retentionMs(-1);
        }
        if (Deletions.hasRetention(seed, topic)) {
            log.retentionBytes(seed % 4 * segmentBytes);
        }
        if (WorkQueues.isIn(seed) && topic.equals(ShareStateTopic.NAME)) {
            log.segmentBytes(WorkQueues.STATE_SEGMENT_BYTES).segmentMs(WorkQueues.STATE_SEGMENT_MS);
        }
        if (isCompacted(topic, seed)) {
            log.compact(true)
                    .delete(Deletions.isIn(seed) && !isInternal(topic))
                    .segmentBytes(isInternal(topic) ? 1_000 : segmentBytes)
                    .minCleanableDirtyRatio(0.01)
                    .deleteRetentionMs(2_000)
                    .fileDeleteDelayMs(1_000);
        }
        return new TopicSettings(
                log.build(),
                Redundancy.of(seed).minInSync(),
                forcing == Forcing.COMMITS ? Durability.FLUSHED : Durability.REPLICATED);
    }
}
