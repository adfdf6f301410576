package io.moldau.common.hazard;

import java.util.Locale;

/// The kinds of condition that an operator must hear about. Each has an alert rule and a row in `ops/docs/safety.md`.
public enum Hazard {
    /// The controllers hold metadata of another incarnation of the cluster than this node's directories.
    FOREIGN_METADATA(true),
    /// The controllers hold older metadata than this node has seen, as after a restore from a backup.
    STALE_METADATA(true),
    /// Logs that the metadata does not know were set aside.
    STRAY_LOGS(false),
    /// A starting broker has no metadata yet.
    WAITING_FOR_CONTROLLER(true),
    /// One of the configured controllers belongs to another cluster; the others are used.
    FOREIGN_CONTROLLER(false),
    /// A voter without its log waits for a leader to bring it up to date.
    VOTER_RECOVERING(true),
    /// An empty controller has no evidence that it may found a cluster.
    QUORUM_NOT_FOUNDED(true),
    /// A controller knows no leader of the quorum.
    NO_QUORUM(true),
    /// Controllers disagree about who the voters are.
    VOTERS_MISMATCH(true),
    /// An fsync of the metadata log does not return.
    METADATA_DISK_STALLED(true),
    /// A partition has no leader because no available replica is known to be complete.
    NO_COMPLETE_REPLICA(false),
    /// A leader lacks records that this replica knows to be committed.
    COMMITTED_RECORDS_AT_RISK(false),
    /// The directory that held the only replica of partitions is gone.
    LOST_LOG_DIRECTORY(false),
    /// Two processes claim the id of one broker or controller.
    DUPLICATE_BROKER(false),
    /// The controller cannot connect to a broker that sends heartbeats.
    BROKER_LISTENER_UNREACHABLE(false),
    /// The metadata holds a setting whose value this node cannot read.
    UNREADABLE_SETTING(false),
    /// The broker cannot read the marker of the cluster's tiered storage.
    TIER_STORE_UNUSABLE(false),
    /// The quorum was recovered, and no operator has finished the recovery.
    RECOVERY_UNFINISHED(false),
    /// This controller's log belongs to a quorum that a recovery has replaced.
    CONTROLLER_SUPERSEDED(true),
    /// Records of a share group stay unfinished because their dead letters cannot be written.
    DEAD_LETTERS_BLOCKED(false),
    /// Retention or compaction waits for a work queue, or for the share coordinator that knows of one.
    RETENTION_HELD(false),
    /// A work queue cannot read its next records, or failing records leave no place for them.
    QUEUE_STALLED(false),
    /// A `min.insync.replicas` or `moldau.durability` in a node's settings does not take effect.
    OVERRIDDEN_SETTING(false),
    /// A cluster with other metadata has used the store of tiered storage, so no object is deleted.
    TIER_STORE_SHARED(false),
    /// Work on a tiered partition fails again and again, or the store lacks one of its objects.
    TIER_STALLED(false),
    /// A partition of a coordinator's topic cannot be loaded, so its groups or transactions are not served.
    COORDINATOR_LOAD_FAILED(false),
    /// The memory for transactional ids is full, so new ones are refused.
    TRANSACTIONAL_IDS_REFUSED(false),
    /// A write, read or fsync in a log directory does not return.
    LOG_DIRECTORY_STALLED(true),
    /// Corrupt records are not repaired, so fetches of them fail.
    CORRUPT_RECORDS(false),
    /// A transaction outlasts its longest timeout, so `read_committed` consumers wait.
    HANGING_TRANSACTION(false),
    /// The last backup failed, or the cluster lacks a backup that it should have.
    BACKUP_STALLED(false),
    /// A controller that is meant to vote does not become a voter, or does not catch up with the leader.
    VOTER_NOT_JOINED(true),
    /// The memory for groups or committed offsets is full, so new ones are refused.
    GROUP_STATE_REFUSED(false),
    /// A broker has lost the controllers and an in-sync follower, so others may lead its partitions.
    BROKER_ISOLATED(false),
    /// A broker still has the metadata of a quorum that a recovery has replaced, so it rejects records and commits.
    BROKER_SUPERSEDED(true);

    /// A node describes each raised hazard as a read-only broker setting, `moldau.hazard.KIND.N`, so that a client
    /// finds the hazards of all brokers without knowing their admin listeners.
    public static final String SETTING_PREFIX = "moldau.hazard.";

    private final boolean blocksReadiness;

    Hazard(boolean blocksReadiness) {
        this.blocksReadiness = blocksReadiness;
    }

    /// Whether `/ready` is 503 while it is raised, except by [Hazards#raiseForController] beside a broker.
    public boolean blocksReadiness() {
        return blocksReadiness;
    }

    /// The name in metrics, JSON and the log.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
