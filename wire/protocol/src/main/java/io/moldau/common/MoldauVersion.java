package io.moldau.common;

import java.util.Optional;

/// A level of the feature `moldau.version`, which says what a cluster may write: metadata records and their
/// fields, file formats, and requests between nodes. A release that changes any of them adds one level.
///
/// A cluster's level rises only when every node supports the new one, and never goes down.
public enum MoldauVersion {
    /// The level of a cluster whose metadata does not have the feature, and of a node that does not register
    /// it.
    LEVEL_0,
    /// Files carry format versions, and data directories the level.
    LEVEL_1,

    /// Broker modes, operators' requests, the balancer, changes of every quorum and its recovery.
    LEVEL_2,

    /// Tiered storage, backups and the trash of deleted topics.
    LEVEL_3,

    /// Work queues on share groups.
    LEVEL_4,

    /// The records of members of consumer and share groups have Kafka's encoding.
    LEVEL_5,

    /// A registration has separate evidence for the log directories that were used last.
    LEVEL_6,

    /// A registration has the evidence of each log directory, and the metadata how far each broker has written.
    LEVEL_7,

    /// A registration lists the topics whose records the broker had fsynced.
    LEVEL_8,

    /// Retention and compaction wait for work queues, whose state has the position of its writer.
    LEVEL_9,
    /// The metadata records where a partition may have lost records, and which broker has lost a log directory.
    LEVEL_10,
    /// A restore brings back the former names of undeleted topics.
    LEVEL_11,
    /// The metadata records how far the log of an absent replica can reach, and which topics were work queues.
    LEVEL_12,

    /// Parked keys, stale partitions in cuts, missed deletions and unreachable brokers.
    LEVEL_13,

    /// The metadata records where a partition was added again or renamed.
    LEVEL_14,

    /// A controller's status lists the brokers that use its quorum.
    LEVEL_15,

    /// Brokers report which eligible leaders respond to them.
    LEVEL_16;

    /// The name of the feature.
    public static final String FEATURE = "moldau.version";

    /// The lowest level that this release can read and write.
    public static final MoldauVersion OLDEST = LEVEL_0;

    /// The highest level that this release can read and write.
    public static final MoldauVersion LATEST = LEVEL_16;

    /// Empty if this release does not know the level.
    public static Optional<MoldauVersion> of(int level) {
        return level >= 0 && level <= LATEST.level() ? Optional.of(values()[level]) : Optional.empty();
    }

    /// The number that is stored and sent.
    @SuppressWarnings("EnumOrdinal") // Levels count from 0 without gaps, and none is ever removed.
    public short level() {
        return (short) ordinal();
    }

    public boolean isAtLeast(MoldauVersion other) {
        return compareTo(other) >= 0;
    }
}
