package io.moldau.metadata.image;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// Everything the metadata log says, up to one entry. Immutable: hold it as long as you like, from any thread.
///
/// @param openTransaction the records of a transaction of records (KIP-868) that has not ended; not yet in effect
public record MetadataImage(
        MetadataProvenance provenance,
        FeaturesImage features,
        ClusterImage cluster,
        TopicsImage topics,
        ConfigurationsImage configs,
        ProducerIdsImage producerIds,
        SecurityImage security,
        ClientQuotasImage quotas,
        PVector<MetadataRecord> openTransaction,
        MetadataHistory history,
        TrashImage trash,
        TiersImage tiers) {

    public static final MetadataImage EMPTY = new MetadataImage(
            MetadataProvenance.EMPTY,
            FeaturesImage.EMPTY,
            ClusterImage.EMPTY,
            TopicsImage.EMPTY,
            ConfigurationsImage.EMPTY,
            ProducerIdsImage.EMPTY,
            SecurityImage.EMPTY,
            ClientQuotasImage.EMPTY,
            TreePVector.empty());

    /// Without a history and a trash.
    public MetadataImage(
            MetadataProvenance provenance,
            FeaturesImage features,
            ClusterImage cluster,
            TopicsImage topics,
            ConfigurationsImage configs,
            ProducerIdsImage producerIds,
            SecurityImage security,
            ClientQuotasImage quotas,
            PVector<MetadataRecord> openTransaction) {
        this(
                provenance,
                features,
                cluster,
                topics,
                configs,
                producerIds,
                security,
                quotas,
                openTransaction,
                MetadataHistory.EMPTY,
                TrashImage.EMPTY,
                TiersImage.EMPTY);
    }

    /// Without a trash and tiers.
    public MetadataImage(
            MetadataProvenance provenance,
            FeaturesImage features,
            ClusterImage cluster,
            TopicsImage topics,
            ConfigurationsImage configs,
            ProducerIdsImage producerIds,
            SecurityImage security,
            ClientQuotasImage quotas,
            PVector<MetadataRecord> openTransaction,
            MetadataHistory history) {
        this(
                provenance,
                features,
                cluster,
                topics,
                configs,
                producerIds,
                security,
                quotas,
                openTransaction,
                history,
                TrashImage.EMPTY,
                TiersImage.EMPTY);
    }

    /// Whether the topic exists or can be undeleted.
    public boolean hasLiveOrTrashed(Uuid topicId) {
        return topics.topic(topicId) != null || trash.contains(topicId);
    }

    public @Nullable PartitionRegistration liveOrTrashed(Uuid topicId, int partition) {
        PartitionRegistration live = topics.partition(topicId, partition);
        return live != null ? live : trash.partition(topicId, partition);
    }

    public long offset() {
        return provenance.offset();
    }

    /// Whether the log holds no record yet, that is, the cluster is new.
    public boolean isEmpty() {
        return cluster.clusterId().equals(Uuid.ZERO);
    }

    /// Whether the quorum was recovered and no operator has confirmed the result yet. Until then nothing may be
    /// deleted or moved automatically: settings and assignments may be outdated.
    public boolean isRecoveryUnfinished() {
        return history.recovery().unfinished();
    }

    public BackupState backups() {
        return history.backups();
    }

    /// Whether retention and compaction are paused, because the settings may not suit the records.
    public boolean keepsEverything() {
        return isRecoveryUnfinished() || backups().isRestoreUnfinished();
    }

    public MetadataImage withProvenance(MetadataProvenance newProvenance) {
        return new MetadataImage(
                newProvenance,
                features,
                cluster,
                topics,
                configs,
                producerIds,
                security,
                quotas,
                openTransaction,
                history,
                trash,
                tiers);
    }

    /// The same without these partitions, which exist. Their topics stay.
    public MetadataImage withoutPartitions(Collection<TopicPartition> partitions) {
        var fewer = topics;
        for (var partition : partitions) {
            fewer = fewer.without(partition);
        }
        return new MetadataImage(
                provenance,
                features,
                cluster,
                fewer,
                configs,
                producerIds,
                security,
                quotas,
                openTransaction,
                history,
                trash,
                tiers);
    }

    /// Whether the other image holds the same metadata, wherever it stands in the log and whatever its history.
    public boolean sameContents(MetadataImage other) {
        return contents().equals(other.contents());
    }

    private MetadataImage contents() {
        return new MetadataImage(
                MetadataProvenance.EMPTY,
                features,
                cluster,
                topics,
                configs,
                producerIds,
                security,
                quotas,
                openTransaction,
                MetadataHistory.EMPTY,
                trash,
                tiers);
    }
}
