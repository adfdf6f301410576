package io.moldau.metadata.image;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.record.FeatureLevelRecord;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The finalized feature levels (KIP-584).
///
/// @param balancesByDefault whether the cluster was founded at a level that has the balancer
public record FeaturesImage(PSortedMap<String, Short> finalizedLevels, boolean balancesByDefault) {

    public static final String METADATA_VERSION = "metadata.version";

    /// Whether partitions keep eligible leader replicas (KIP-966); on from level 1.
    public static final String ELIGIBLE_LEADER_REPLICAS = "eligible.leader.replicas.version";

    /// How transactions go: from level 1 on with flexible records, from 2 on with a producer epoch of its own for each
    /// (KIP-890).
    public static final String TRANSACTION_VERSION = "transaction.version";

    /// Whether there are consumer groups of the new protocol (KIP-848); on from level 1.
    public static final String GROUP_VERSION = "group.version";

    /// Whether there are share groups (KIP-932); on from level 1.
    public static final String SHARE_VERSION = "share.version";

    /// Whether there are streams groups (KIP-1071); on from level 1.
    public static final String STREAMS_VERSION = "streams.version";

    public static final FeaturesImage EMPTY = new FeaturesImage(TreePMap.empty());

    public FeaturesImage(PSortedMap<String, Short> finalizedLevels) {
        this(finalizedLevels, false);
    }

    /// The level of a feature, 0 when it is off.
    public short level(String feature) {
        return finalizedLevels.getOrDefault(feature, (short) 0);
    }

    public short metadataVersion() {
        return level(METADATA_VERSION);
    }

    /// What the cluster may write. No image is above [MoldauVersion#LATEST]: a node stops before it builds one.
    public MoldauVersion moldauVersion() {
        return MoldauVersion.of(level(MoldauVersion.FEATURE)).orElseThrow();
    }

    public boolean hasEligibleLeaderReplicas() {
        return level(ELIGIBLE_LEADER_REPLICAS) >= 1;
    }

    public short transactionVersion() {
        return level(TRANSACTION_VERSION);
    }

    public short groupVersion() {
        return level(GROUP_VERSION);
    }

    public boolean hasShareGroups() {
        return level(SHARE_VERSION) >= 1;
    }

    public boolean hasStreamsGroups() {
        return level(STREAMS_VERSION) >= 1;
    }

    FeaturesImage with(FeatureLevelRecord record) {
        return new FeaturesImage(
                record.getLevel() == 0
                        ? finalizedLevels.minus(record.getName())
                        : finalizedLevels.plus(record.getName(), (short) record.getLevel()),
                balancesByDefault);
    }
}
