package io.moldau.metadata.image;

import io.moldau.common.InvariantViolation;
import io.moldau.common.Uuid;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.TrashTopicRecord;
import io.moldau.metadata.record.UndeleteTopicRecord;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// The way from one image to a later one.
///
/// [#replay(MetadataRecord)] is the only function that gives records their meaning: the active controller, standby
/// controllers, brokers, recovery and snapshots all use it. Each record is in effect at once, so that an operation
/// can look at [#current()] and see the records of those before it in the same batch.
///
/// Not thread-safe.
public final class MetadataDelta {

    private final MetadataImage base;
    private FeaturesImage features;
    private ClusterImage cluster;
    private TopicsDelta topics;
    private ConfigurationsImage configs;
    private final Set<ConfigResource> touchedConfigs = new LinkedHashSet<>();
    private ProducerIdsImage producerIds;
    private SecurityImage security;
    private ClientQuotasImage quotas;
    private PVector<MetadataRecord> openTransaction;
    private MetadataHistory history;
    private TiersImage tiers;
    private TrashImage trash;
    private final Set<Uuid> touchedTrash = new LinkedHashSet<>();

    public MetadataDelta(MetadataImage base) {
        this.base = base;
        this.features = base.features();
        this.cluster = base.cluster();
        this.topics = new TopicsDelta(base.topics());
        this.configs = base.configs();
        this.producerIds = base.producerIds();
        this.security = base.security();
        this.quotas = base.quotas();
        this.openTransaction = base.openTransaction();
        this.history = base.history();
        this.tiers = base.tiers();
        this.trash = base.trash();
    }

    /// The difference between two images, for a node that jumps over a part of the log by a snapshot.
    public static MetadataDelta between(MetadataImage base, MetadataImage target) {
        var delta = new MetadataDelta(base);
        delta.features = target.features();
        delta.cluster = target.cluster();
        delta.topics = TopicsDelta.between(base.topics(), target.topics());
        delta.configs = target.configs();
        delta.touchedConfigs.addAll(base.configs().names());
        delta.touchedConfigs.addAll(target.configs().names());
        delta.producerIds = target.producerIds();
        delta.security = target.security();
        delta.quotas = target.quotas();
        delta.openTransaction = target.openTransaction();
        delta.history = target.history();
        delta.tiers = target.tiers();
        delta.trash = target.trash();
        delta.touchedTrash.addAll(base.trash().byId().keySet());
        delta.touchedTrash.addAll(target.trash().byId().keySet());
        return delta;
    }

    public void replay(MetadataBatch batch) {
        replayAll(batch.getRecordsList());
    }

    public void replayAll(List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            replay(record);
        }
    }

    /// @throws InvariantViolation if the record cannot apply to this state, or was written by a release that this one
    ///     cannot read
    public void replay(MetadataRecord record) {
        String unsupported = MetadataRecords.unsupportedLevel(record);
        if (unsupported != null) {
            throw new InvariantViolation(unsupported);
        }
        if (record.getMinReaderVersion() > MetadataRecords.READER_VERSION) {
            throw new InvariantViolation("a metadata record needs a reader of version " + record.getMinReaderVersion()
                    + ", this release has version " + MetadataRecords.READER_VERSION
                    + ": the log was written by a newer release, run that one");
        }
        if (!openTransaction.isEmpty()) {
            replayInTransaction(record);
        } else {
            apply(record);
        }
    }

    private void replayInTransaction(MetadataRecord record) {
        switch (record.getRecordCase()) {
            case END_TRANSACTION -> {
                List<MetadataRecord> records = openTransaction.subList(1, openTransaction.size());
                openTransaction = TreePVector.empty();
                records.forEach(this::apply);
            }
            case ABORT_TRANSACTION -> openTransaction = TreePVector.empty();
            case BEGIN_TRANSACTION ->
                throw new InvariantViolation("a transaction of records begins inside another one");
            default -> openTransaction = openTransaction.plus(record);
        }
    }

    private void apply(MetadataRecord record) {
        switch (record.getRecordCase()) {
            case CLUSTER -> cluster = cluster.with(record.getCluster());
            case FEATURE_LEVEL -> features = features.with(record.getFeatureLevel());
            case REGISTER_CONTROLLER -> cluster = cluster.with(record.getRegisterController());
            case UNREGISTER_CONTROLLER -> cluster = cluster.with(record.getUnregisterController());
            case REGISTER_BROKER -> cluster = cluster.with(record.getRegisterBroker());
            case UNREGISTER_BROKER -> cluster = cluster.with(record.getUnregisterBroker());
            case BROKER_MODE -> cluster = cluster.with(record.getBrokerMode());
            case BROKER_REGISTRATION_CHANGE -> cluster = cluster.with(record.getBrokerRegistrationChange());
            case BALANCE_DEFAULT -> features = new FeaturesImage(features.finalizedLevels(), true);
            case TOPIC -> topics.replay(record.getTopic());
            case PARTITION -> apply(record.getPartition());
            case PARTITION_CHANGE -> apply(record.getPartitionChange());
            case REMOVE_TOPIC -> apply(record.getRemoveTopic());
            case TRASH_TOPIC -> apply(record.getTrashTopic());
            case UNDELETE_TOPIC -> apply(record.getUndeleteTopic());
            case FORMER_NAME -> trash = trash.with(record.getFormerName());
            case FORMER_QUEUE ->
                topics.markFormerQueue(
                        MetadataRecords.uuid(record.getFormerQueue().getTopicId()));
            case CONFIG -> {
                configs = configs.with(record.getConfig());
                touchedConfigs.add(ConfigResource.of(record.getConfig()));
            }
            case PRODUCER_IDS ->
                producerIds = new ProducerIdsImage(record.getProducerIds().getNextProducerId());
            case ACCESS_CONTROL_ENTRY -> security = security.with(record.getAccessControlEntry());
            case REMOVE_ACCESS_CONTROL_ENTRY ->
                security = security.withoutAcl(MetadataRecords.uuid(
                        record.getRemoveAccessControlEntry().getId()));
            case USER_SCRAM_CREDENTIAL -> security = security.with(record.getUserScramCredential());
            case REMOVE_USER_SCRAM_CREDENTIAL -> {
                var removed = record.getRemoveUserScramCredential();
                security = security.withoutCredential(new ScramImage.Key(removed.getName(), removed.getMechanism()));
            }
            case CLIENT_QUOTA -> quotas = quotas.with(record.getClientQuota());
            case DELEGATION_TOKEN -> security = security.with(record.getDelegationToken());
            case REMOVE_DELEGATION_TOKEN ->
                security =
                        security.withoutToken(record.getRemoveDelegationToken().getTokenId());
            case COUNTERS ->
                cluster = cluster.withLastBrokerEpoch(record.getCounters().getLastBrokerEpoch());
            case PARTITION_TIER -> tiers = tiers.with(record.getPartitionTier());
            case TIER_STORE -> tiers = tiers.with(record.getTierStore());
            case REMOVED_TIER -> tiers = tiers.with(record.getRemovedTier());
            case BACKUP, RESTORE -> history = history.with(history.backups().with(record));
            case RECOVERY -> history = history.with(record.getRecovery());
            case NO_OP -> history = history.with(record.getNoOp());
            case BEGIN_TRANSACTION -> openTransaction = openTransaction.plus(record);
            case END_TRANSACTION, ABORT_TRANSACTION ->
                throw new InvariantViolation("a transaction of records ends that never began");
            case RECORD_NOT_SET ->
                throw new InvariantViolation(
                        "a metadata record of a type this release does not know: the log was written by a newer"
                                + " release, run that one");
        }
    }

    private void apply(PartitionRecord record) {
        if (trash.contains(MetadataRecords.uuid(record.getTopicId()))) {
            trash = trash.with(record);
        } else {
            topics.replay(record);
        }
    }

    private void apply(PartitionChangeRecord record) {
        if (trash.contains(MetadataRecords.uuid(record.getTopicId()))) {
            trash = trash.with(record);
        } else {
            topics.replay(record);
        }
    }

    private void apply(RemoveTopicRecord record) {
        Uuid id = MetadataRecords.uuid(record.getTopicId());
        if (trash.contains(id)) {
            touchedTrash.add(id);
        } else {
            dropConfigs(topics.remove(id).name());
        }
        trash = trash.removed(id);
        tiers = tiers.without(id);
        history = history.withDeletedTopic(id);
    }

    private void apply(TrashTopicRecord record) {
        Uuid id = MetadataRecords.uuid(record.getTopicId());
        if (trash.contains(id)) {
            trash = trash.redated(id, record.getDeletedMs());
            return;
        }
        TopicImage topic = topics.remove(id);
        var settings = TreePMap.from(configs.overrides(ConfigResource.topic(topic.name())));
        dropConfigs(topic.name());
        trash = trash.with(new TrashedTopic(topic, settings, record.getDeletedMs()));
        touchedTrash.add(topic.id());
    }

    private void apply(UndeleteTopicRecord record) {
        TrashedTopic trashed = trash.existing(MetadataRecords.uuid(record.getTopicId()));
        topics.undelete(trashed, record.getName(), record.getRenamed());
        var resource = ConfigResource.topic(record.getName());
        configs = configs.replacing(resource, trashed.settings());
        touchedConfigs.add(resource);
        trash = trash.undeleted(trashed.id());
        touchedTrash.add(trashed.id());
    }

    private void dropConfigs(String topic) {
        var resource = ConfigResource.topic(topic);
        configs = configs.without(resource);
        touchedConfigs.add(resource);
    }

    /// Whether a topic was undeleted or purged.
    public boolean anyLeftTrash() {
        return touchedTrash.stream().anyMatch(id -> !trash.contains(id));
    }

    /// Topics that may have entered or left the trash.
    public Set<Uuid> touchedTrash() {
        return Collections.unmodifiableSet(touchedTrash);
    }

    public MetadataImage base() {
        return base;
    }

    /// The state so far, still with the base image's provenance.
    public MetadataImage current() {
        return image(base.provenance());
    }

    /// The image after everything replayed.
    public MetadataImage apply(MetadataProvenance provenance) {
        return image(provenance);
    }

    private MetadataImage image(MetadataProvenance provenance) {
        return new MetadataImage(
                provenance,
                features,
                cluster,
                topics.image(),
                configs,
                producerIds,
                security,
                quotas,
                openTransaction,
                history,
                trash,
                tiers);
    }

    /// Whether this leads from the metadata of a lost quorum to that of a recovered one. What the new image
    /// lacks was then not deleted, but may have been lost.
    public boolean crossesRecovery() {
        return !base.isEmpty() && !base.cluster().incarnation().equals(cluster.incarnation());
    }

    @SuppressWarnings("ReferenceEquality") // Each change makes a new image.
    public boolean tiersChanged() {
        return base.tiers() != tiers;
    }

    public boolean featuresChanged() {
        return !base.features().equals(features);
    }

    public ClusterDelta clusterDelta() {
        return new ClusterDelta(base.cluster(), cluster);
    }

    public TopicsDelta topicsDelta() {
        return topics;
    }

    public ConfigurationsDelta configsDelta() {
        return new ConfigurationsDelta(base.configs(), configs, touchedConfigs);
    }

    /// Null if they are as in the base image.
    public @Nullable ProducerIdsImage changedProducerIds() {
        return base.producerIds().equals(producerIds) ? null : producerIds;
    }
}
