package io.moldau.metadata.recovery;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.CountersRecord;
import io.moldau.metadata.record.EndpointRecord;
import io.moldau.metadata.record.LeaderRecoveryState;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.ProducerIdsRecord;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/// Builds the metadata that a recovered quorum begins with.
///
/// The lost quorum may have gone further than any source shows, so every counter skips ahead of all sources,
/// and nothing that describes running processes is kept: no registration, leader or ISR.
public final class RecoveredMetadata {

    /// An idle quorum writes two entries a second.
    private static final long OFFSET_GAP = 1L << 32;

    private static final int TERM_GAP = 1 << 20;
    private static final long BROKER_EPOCH_GAP = 1L << 32;
    /// Up to as much again is added at random, so that two recoveries from one source use different epochs.
    /// The sum mostly stays within a block of [EpochGenerations]. Epochs remain unique, so followers need not
    /// compare batches, which would make them copy compacted logs again.
    private static final int LEADER_EPOCH_GAP = EpochGenerations.MIN_SKIP;

    private static final long PRODUCER_ID_GAP = 1L << 32;
    /// Two recoveries from one source must not hand out the same producer ids.
    private static final long RANDOM_PRODUCER_ID_GAP = 1L << 42;

    private static final int MAX_PREDECESSORS = 100;
    private static final int MAX_FORMER_CONTROLLERS = 64;

    private final RecoverySources sources;

    private RecoveredMetadata(RecoverySources sources) {
        this.sources = sources;
    }

    /// @param withoutBrokers elections will not wait for these
    /// @throws RecoveryRefusal if a counter has no values left
    public static MetadataImage of(
            RecoverySources sources, Collection<Integer> withoutBrokers, long nowMs, RandomGenerator random) {
        try {
            return new RecoveredMetadata(sources).build(List.copyOf(withoutBrokers), nowMs, random);
        } catch (ArithmeticException e) {
            throw new RecoveryRefusal(
                    "A term or an epoch of this metadata is too high to skip ahead: " + e.getMessage() + ".",
                    "Restore a majority of the controllers from backups.");
        }
    }

    private MetadataImage build(List<Integer> withoutBrokers, long nowMs, RandomGenerator random) {
        MetadataImage source = sources.newest().image();
        var recovery = new MetadataRecovery(
                predecessors(),
                Math.toIntExact(highest(image -> image.provenance().epoch()) + TERM_GAP),
                highest(MetadataImage::offset) + OFFSET_GAP,
                nowMs,
                formerControllers(),
                withoutBrokers,
                true);
        int leaderEpochGap = LEADER_EPOCH_GAP + random.nextInt(LEADER_EPOCH_GAP);
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        ImageWriter.records(withoutOpenTransaction(source), record -> {
            if (record.hasPartition()) {
                PartitionRecord partition = leaderless(record.getPartition(), leaderEpochGap);
                delta.replay(MetadataRecords.of(renamedIfTrashed(partition, source, nowMs)));
            } else if (!record.hasRegisterBroker() && !record.hasRegisterController()) {
                delta.replay(record);
            }
        });
        delta.replay(MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(source.cluster().clusterId()))
                .setIncarnation(MetadataRecords.id(Uuid.random(random)))
                .build()));
        delta.replayAll(counters(random));
        delta.replay(recovery.toRecord());
        return delta.apply(new MetadataProvenance(recovery.offset(), recovery.term(), nowMs));
    }

    static MetadataImage withoutOpenTransaction(MetadataImage image) {
        var delta = new MetadataDelta(image);
        if (!image.openTransaction().isEmpty()) {
            delta.replay(MetadataRecords.abortTransaction("the quorum is recovered"));
        }
        return delta.current();
    }

    private List<MetadataRecord> counters(RandomGenerator random) {
        long producerId = highest(image -> image.producerIds().nextProducerId())
                + PRODUCER_ID_GAP
                + random.nextLong(RANDOM_PRODUCER_ID_GAP);
        return List.of(
                MetadataRecords.of(CountersRecord.newBuilder()
                        .setLastBrokerEpoch(highest(image -> image.cluster().lastBrokerEpoch()) + BROKER_EPOCH_GAP)
                        .build()),
                MetadataRecords.of(ProducerIdsRecord.newBuilder()
                        .setBrokerId(-1)
                        .setBrokerEpoch(-1)
                        .setNextProducerId(producerId)
                        .build()));
    }

    /// With an empty ISR and no eligible leader, the longest log is elected once all replicas have reported.
    private PartitionRecord leaderless(PartitionRecord partition, int leaderEpochGap) {
        Uuid topicId = MetadataRecords.uuid(partition.getTopicId());
        int leaderEpoch = 0;
        int partitionEpoch = 0;
        for (RecoverySource source : sources.all()) {
            PartitionRegistration known = source.image().liveOrTrashed(topicId, partition.getPartitionId());
            if (known != null) {
                leaderEpoch = Math.max(leaderEpoch, known.leaderEpoch());
                partitionEpoch = Math.max(partitionEpoch, known.partitionEpoch());
            }
        }
        PartitionRecord.Builder next = partition.toBuilder()
                .setLeader(PartitionRegistration.NO_LEADER)
                .setLeaderRecoveryState(LeaderRecoveryState.RECOVERED)
                .clearIsr()
                .clearEligibleLeaderReplicas()
                .clearLastKnownElr()
                .clearAbsent()
                .setLeaderEpoch(Math.addExact(leaderEpoch, leaderEpochGap))
                .setPartitionEpoch(Math.addExact(partitionEpoch, EpochGenerations.PARTITION_EPOCH_SKIP));
        if (partition.getReplicasCount() == 1) {
            // There is no other log to compare it with.
            next.addIsr(partition.getReplicas(0));
        }
        return next.build();
    }

    /// An undelete under another name may be lost, so the log can have batches whose sequences count for that name.
    private static PartitionRecord renamedIfTrashed(PartitionRecord partition, MetadataImage source, long nowMs) {
        return source.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_14)
                        && source.trash().contains(MetadataRecords.uuid(partition.getTopicId()))
                ? partition.toBuilder()
                        .setHistory(partition.getHistory().toBuilder()
                                .setRenamedEpoch(partition.getLeaderEpoch())
                                .setDeletedMs(nowMs))
                        .build()
                : partition;
    }

    private long highest(ToLongFunction<MetadataImage> counter) {
        return sources.all().stream()
                .map(RecoverySource::image)
                .mapToLong(counter)
                .max()
                .orElseThrow();
    }

    /// Of all sources, so that one more recovery ends two that ran side by side.
    private List<Uuid> predecessors() {
        var all = new LinkedHashSet<Uuid>();
        sources.all().forEach(source -> all.addAll(source.lineage()));
        sources.newest().lineage().forEach(all::addLast);
        return List.copyOf(all).subList(Math.max(0, all.size() - MAX_PREDECESSORS), all.size());
    }

    private List<EndpointRecord> formerControllers() {
        var all = new LinkedHashSet<EndpointRecord>();
        for (RecoverySource source : sources.all()) {
            for (ControllerRegistration controller : source.image().cluster().controllers()) {
                controller.listeners().stream()
                        .limit(1)
                        .map(MetadataRecords::endpoint)
                        .forEach(all::add);
            }
        }
        all.addAll(sources.newest().image().history().recovery().formerControllers());
        return all.stream().limit(MAX_FORMER_CONTROLLERS).toList();
    }
}
