package io.moldau.sim;

import io.moldau.common.InvariantViolation;
import java.util.List;

/// A mistake that somebody could make, and that the simulation must find. Planted by
/// [PlantedClassLoader] into the compiled classes, so that nothing in the product knows of it.
///
/// Each is a list of calls that are replaced, inside one class, by a method of [Planted].
enum PlantedBug {
    /// A batch is acknowledged when it is in the leader's log.
    ACK_BEFORE_REPLICATION(
            CommitChecker.class,
            new Swap(
                    "io/moldau/broker/api/data/ProduceHandler$Exchange",
                    "acknowledge",
                    "io/moldau/broker/replica/Partition",
                    "highWatermarkIn",
                    "endOfTime")),
    /// A follower cuts its log at its own high watermark (before KIP-101).
    TRUNCATE_TO_HIGH_WATERMARK(
            LogChecker.class,
            new Swap(
                    "io/moldau/broker/replica/fetch/ReplicaFetcher",
                    "",
                    "io/moldau/broker/replica/Partition",
                    "positionAsFollower",
                    "cutAtHighWatermark")),
    /// A leader does not look at the epochs in a follower's fetch.
    IGNORE_LEADER_EPOCH(
            LogChecker.class,
            new Swap(
                    "io/moldau/broker/replica/PartitionReads",
                    "readAsFollower",
                    "io/moldau/broker/replica/Partition$FollowerFetch",
                    "currentLeaderEpoch",
                    "noEpoch"),
            new Swap(
                    "io/moldau/broker/replica/PartitionReads",
                    "readAsFollower",
                    "io/moldau/broker/replica/Partition$FollowerFetch",
                    "lastFetchedEpoch",
                    "noEpoch")),
    /// The controller takes a proposal that was made on another version of the partition.
    FORGET_PARTITION_EPOCH(
            LeaderChecker.class,
            new Swap(
                    "io/moldau/metadata/controller/op/AlterPartition",
                    "judge",
                    "io/moldau/metadata/message/AlterPartitionRequest$PartitionIsr",
                    "getPartitionEpoch",
                    "zero"),
            new Swap(
                    "io/moldau/metadata/controller/op/AlterPartition",
                    "judge",
                    "io/moldau/metadata/partition/PartitionRegistration",
                    "partitionEpoch",
                    "zero")),
    /// Nobody looks which process of a broker a position in the log comes from (before KIP-903).
    SKIP_BROKER_EPOCH(
            LeaderChecker.class,
            new Swap(
                    "io/moldau/metadata/controller/op/AlterPartition",
                    "isEligible",
                    "io/moldau/metadata/message/AlterPartitionRequest$IsrMember",
                    "getBrokerEpoch",
                    "noBrokerEpoch"),
            new Swap(
                    "io/moldau/broker/replica/LeaderState",
                    "",
                    "io/moldau/broker/replica/LeaderState$Eligibility",
                    "isEligible",
                    "anyProcess"),
            new Swap(
                    "io/moldau/broker/replica/IsrUpdates",
                    "checkFollower",
                    "io/moldau/broker/replica/Partition$FollowerFetch",
                    "brokerEpoch",
                    "noBrokerEpoch")),
    /// A leader counts on a smaller ISR before the controller has confirmed it.
    ACK_WITH_STALE_ISR(
            LeaderChecker.class,
            new Swap(
                    "io/moldau/broker/replica/LeaderState",
                    "propose",
                    "io/moldau/broker/replica/LeaderState",
                    "advance",
                    "takeForGranted")),
    /// What `flush.messages` promises is not forced to the disk.
    NO_FSYNC(
            LogChecker.class,
            new Swap("io/moldau/log/segment/LogSegment", "", "io/moldau/log/storage/LogFile", "force", "doNotForce")),
    /// An added replica joins the ISR with its copy in the page cache.
    MOVE_BEFORE_FSYNC(
            MoveChecker.class,
            new Swap(
                    "io/moldau/broker/replica/FollowerAppends",
                    "tell",
                    "io/moldau/broker/replica/FollowerAppends",
                    "mustFlushBeforeJoining",
                    "joinAtOnce")),

    /// Only the latest batch of a producer is known to be a duplicate when it comes again.
    DEDUPE_WINDOW_OF_ONE(
            SimulatedProducer.class,
            new Swap(
                    "io/moldau/log/producer/ProducerStates",
                    "",
                    "io/moldau/log/producer/ProducerEntry",
                    "find",
                    "findLatest")),
    /// Metadata entries are applied in another order than they have.
    METADATA_OUT_OF_ORDER(
            InvariantViolation.class,
            new Swap(
                    "io/moldau/metadata/channel/MetadataFetcher",
                    "",
                    "io/moldau/metadata/image/loader/MetadataLoader",
                    "entries",
                    "entriesBackwards")),
    /// A coordinator serves before its log has been read.
    COORDINATOR_SERVES_UNLOADED(
            TransactionChecker.class,
            new Swap(
                    "io/moldau/broker/coordinator/runtime/ShardRunner",
                    "load",
                    "io/moldau/broker/coordinator/runtime/ShardReplay",
                    "run",
                    "loadNothing")),
    /// A coordinator that loads a group counts on from the generation before.
    GENERATION_REUSED(
            GroupChecker.class,
            new Swap(
                    "io/moldau/broker/coordinator/group/GroupRecords",
                    "group",
                    "io/moldau/broker/coordinator/group/generated/GroupMetadataValue",
                    "generation",
                    "generationBefore")),
    /// Nobody looks whether a commit comes from a generation that is over.
    COMMIT_OF_OLD_GENERATION(
            GroupChecker.class,
            new Swap(
                    "io/moldau/broker/coordinator/group/ClassicGroup",
                    "validateOffsetCommit",
                    "io/moldau/broker/coordinator/group/ClassicGroup",
                    "validateGeneration",
                    "anyGeneration")),
    /// Transactions are ended by their state alone, their epoch stays: a late EndTxn ends the next one (before
    /// KIP-890).
    LATE_END_TXN(
            TransactionChecker.class,
            new Swap(
                    "io/moldau/broker/coordinator/transaction/TransactionShard",
                    "endTransaction",
                    "io/moldau/broker/coordinator/transaction/TransactionShard",
                    "endInEpoch",
                    "endByState")),
    /// Readers of committed records are shown the first record of an open transaction.
    LAST_STABLE_OFFSET_OFF_BY_ONE(
            TransactionChecker.class,
            new Swap(
                    "io/moldau/broker/replica/Partition",
                    "",
                    "io/moldau/log/LogView",
                    "lastStableOffset",
                    "oneBeyondStable"),
            new Swap(
                    "io/moldau/broker/replica/PartitionReads",
                    "",
                    "io/moldau/log/LogView",
                    "lastStableOffset",
                    "oneBeyondStable")),
    /// A coordinator that takes over does not write the markers that are missing, and no sweep makes up for it.
    MARKER_LOST_ON_MOVE(
            TransactionChecker.class,
            new Swap(
                    "io/moldau/broker/coordinator/transaction/TransactionShard",
                    "takeUp",
                    "io/moldau/broker/coordinator/transaction/TransactionStatus",
                    "isPrepared",
                    "no"),
            new Swap(
                    "io/moldau/broker/coordinator/transaction/TransactionShard",
                    "sweep",
                    "io/moldau/broker/coordinator/transaction/TransactionStatus",
                    "isPrepared",
                    "no")),
    /// Who takes over a transactional id is given the epoch of the one before.
    FENCING_SKIPPED(
            TransactionChecker.class,
            new Swap(
                    "io/moldau/broker/coordinator/transaction/TransactionShard",
                    "initProducer",
                    "io/moldau/broker/coordinator/transaction/TransactionState",
                    "initialized",
                    "initializedUnfenced")),
    /// A share coordinator confirms acknowledgements without storing them.
    SHARE_STATE_NOT_WRITTEN(
            ShareChecker.class,
            new Swap(
                    "io/moldau/broker/coordinator/share/ShareStateShard",
                    "write",
                    "io/moldau/wire/message/WriteShareGroupStateRequestData$PartitionData",
                    "startOffset",
                    "firstOffset"),
            new Swap(
                    "io/moldau/broker/coordinator/share/ShareStateShard",
                    "write",
                    "io/moldau/wire/message/WriteShareGroupStateRequestData$PartitionData",
                    "stateBatches",
                    "noBatches")),

    /// A work queue's start offset passes records that are still waiting.
    DELAYED_RECORDS_FORGOTTEN(
            QueueChecker.class,
            new Swap(
                    "io/moldau/broker/share/QueueSnapshots",
                    "startOffset",
                    "io/moldau/broker/share/DelayedRecords",
                    "lowestOffset",
                    "noOffset")),

    /// With key order, a record passes a due one that a new leader has not read again yet. Standbys would make
    /// that read rare, so there are none, as when memory is short.
    DUE_RECORD_PASSED_IN_RESCAN(
            QueueChecker.class,
            new Swap(
                    "io/moldau/broker/share/QueueIntake",
                    "",
                    "io/moldau/broker/share/DelayedRecords",
                    "earliestDueMs",
                    "firstDueInMemory"),
            new Swap(
                    "io/moldau/broker/component/share/QueueInspector",
                    "standBy",
                    "io/moldau/broker/share/SharePartitions",
                    "standBy",
                    "noStandby")),

    /// Compaction takes the newest record of a key too.
    COMPACTION_TAKES_NEWEST(
            GroupChecker.class,
            new Swap(
                    "io/moldau/log/clean/BatchFilter",
                    "stays",
                    "io/moldau/log/clean/OffsetMap",
                    "get",
                    "laterThanAll")),
    /// Compaction takes the marker of a transaction whose records are still there (KAFKA-13727).
    MARKER_LOST_BY_COMPACTION(
            TransactionChecker.class,
            new Swap(
                    "io/moldau/log/clean/Cleaning$Writer",
                    "",
                    "io/moldau/log/clean/CleanedTransactions",
                    "endsEmptyTransaction",
                    "endsAnything")),
    /// The last known leader is elected whatever is left of its log, and its followers truncate without keeping a
    /// copy.
    EMPTY_LAST_LEADER_ELECTED(
            SurvivalChecker.class,
            new Swap(
                    "io/moldau/metadata/partition/PartitionChange",
                    "",
                    "io/moldau/metadata/partition/ReportedLogs",
                    "bestKnown",
                    "lastKnownLeader"),
            new Swap(
                    "io/moldau/metadata/controller/op/LeaderUpdates",
                    "",
                    "io/moldau/metadata/controller/op/PreviousRun",
                    "lacksFiles",
                    "hasItsFiles"),
            new Swap(
                    "io/moldau/broker/replica/FollowerAppends",
                    "",
                    "io/moldau/broker/replica/Replication",
                    "truncations",
                    "unguarded")),
    /// A broker stores no metadata position, so it accepts any quorum, and deletes logs that are unknown there.
    UNKNOWN_LOGS_DELETED(
            SurvivalChecker.class,
            new Swap(
                    "io/moldau/broker/lifecycle/SeenMetadata",
                    "read",
                    "io/moldau/broker/lifecycle/PositionFile",
                    "read",
                    "noPosition"),
            new Swap("io/moldau/broker/replica/StrayLogs", "", "io/moldau/log/dir/LogDirs", "setAside", "deleteLog")),
    /// The controller takes a tier commit from a deposed leader.
    TIER_COMMIT_UNFENCED(
            Tiering.class,
            new Swap(
                    "io/moldau/metadata/controller/op/CommitTier",
                    "ledBySender",
                    "io/moldau/metadata/image/BackupState",
                    "tierUploader",
                    "brokerZero"),
            new Swap(
                    "io/moldau/metadata/controller/op/CommitTier",
                    "ledBySender",
                    "io/moldau/metadata/partition/PartitionRegistration",
                    "leaderEpoch",
                    "zero"),
            new Swap(
                    "io/moldau/metadata/controller/op/CommitTier",
                    "ledBySender",
                    "io/moldau/metadata/message/CommitTierRequest",
                    "getBrokerId",
                    "zero"),
            new Swap(
                    "io/moldau/metadata/controller/op/CommitTier",
                    "ledBySender",
                    "io/moldau/metadata/message/CommitTierRequest",
                    "getLeaderEpoch",
                    "zero")),

    /// Local segments are deleted before their upload is committed.
    LOCAL_DELETION_BEFORE_COMMIT(
            Tiering.class,
            new Swap(
                    "io/moldau/broker/component/tier/TierTask",
                    "releaseLocal",
                    "io/moldau/metadata/image/TierPointer",
                    "endOffset",
                    "noEnd"),
            new Swap(
                    "io/moldau/broker/component/tier/TierTask",
                    "releaseLocal",
                    "io/moldau/broker/component/tier/TierTask",
                    "verifiedEnd",
                    "verifyNothing")),

    /// Transactions go on and complete while a backup reads its offsets.
    BACKUP_COMPLETE_NOT_HELD(
            Backups.class,
            new Swap(
                    "io/moldau/broker/component/backup/CutService",
                    "",
                    "io/moldau/broker/coordinator/log/HeldCoordinatorLog",
                    "hold",
                    "holdNothing"),
            new Swap(
                    "io/moldau/broker/component/backup/CutAttempt",
                    "",
                    "io/moldau/broker/component/backup/CutAttempt",
                    "isUnchanged",
                    "anyOffsets")),

    /// A backup reads the ends of the data before those of the group offsets.
    BACKUP_DATA_BEFORE_OFFSETS(
            Backups.class,
            new Swap(
                    "io/moldau/broker/component/backup/CutAttempt",
                    "",
                    "io/moldau/broker/component/backup/CutAttempt",
                    "collect",
                    "collectDataFirst")),

    /// A restore elects leaders when each broker has reported any progress.
    RESTORE_OPENS_EARLY(
            CommitChecker.class,
            new Swap(
                    "io/moldau/metadata/controller/op/RestoreCalls",
                    "awaitedBrokers",
                    "io/moldau/metadata/record/RestoreRecord$Load",
                    "getComplete",
                    "anyLoad")),

    /// A replica leads with the records that were deleted while it was offline.
    MISSED_DELETION_IGNORED(
            Deletions.class,
            new Swap(
                    "io/moldau/broker/replica/MissedDeletion",
                    "isPending",
                    "io/moldau/metadata/partition/DeletedPrefix",
                    "offset",
                    "nothingDeleted")),

    /// Tombstones and markers are dropped by the next compaction, whether every replica has them or not.
    TOMBSTONE_EXPIRES_EARLY(
            TableChecker.class,
            new Swap(
                    "io/moldau/log/clean/BatchFilter",
                    "",
                    "io/moldau/log/clean/BatchFilter",
                    "expires",
                    "expiresUnrecorded")),

    /// The default retention applies to a log until the settings of its topic arrive.
    RETENTION_BEFORE_SETTINGS(
            SurvivalChecker.class,
            new Swap(
                    "io/moldau/log/dir/LogDirs",
                    "<clinit>",
                    "io/moldau/log/LogConfig$Builder",
                    "delete",
                    "keepDefault")),

    /// A leader that was replaced without its knowledge keeps its clients.
    ISOLATED_LEADER_KEEPS_CLIENTS(
            ServiceChecker.class,
            new Swap(
                    "io/moldau/broker/component/silence/IsolationComponent",
                    "check",
                    "io/moldau/broker/request/ClientRedirects",
                    "closeAll",
                    "doNotRedirect")),

    /// A broker does not report that it cannot reach another one.
    BROKEN_LINK_NOT_REPORTED(
            DiagnosisChecker.class,
            new Swap(
                    "io/moldau/broker/component/silence/SilenceComponent",
                    "updateHazards",
                    "io/moldau/common/hazard/Hazards",
                    "raise",
                    "doNotRaise")),

    /// The pointer of a former tier applies again, although an unclean leader has used its offsets.
    FORMER_TIER_APPLIES(
            AgreementChecker.class,
            new Swap(
                    "io/moldau/metadata/controller/op/TierSwitch",
                    "",
                    "io/moldau/metadata/partition/PartitionRegistration",
                    "uncleanEpoch",
                    "zero"),
            new Swap(
                    "io/moldau/broker/replica/FormerTier",
                    "needsReset",
                    "io/moldau/broker/config/TierSettings",
                    "enabled",
                    "alwaysTiered"));

    /// One kind of call.
    ///
    /// @param inClass whose code is changed, by its internal name
    /// @param inMethod of that name; all if empty
    /// @param owner of the method that is called
    /// @param method that is called
    /// @param instead the method of [Planted] that is called with the same arguments, behind the object
    record Swap(String inClass, String inMethod, String owner, String method, String instead) {}

    private final Class<?> checker;
    private final List<Swap> swaps;

    PlantedBug(Class<?> checker, Swap... swaps) {
        this.checker = checker;
        this.swaps = List.of(swaps);
    }

    /// What must fail first, as [SimulationFailure#checker] names it.
    Class<?> checker() {
        return checker;
    }

    List<Swap> swaps() {
        return swaps;
    }
}
