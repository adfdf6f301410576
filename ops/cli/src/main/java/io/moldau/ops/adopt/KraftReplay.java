package io.moldau.ops.adopt;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.CountersRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.ops.adopt.kraft.AbortTransactionRecord;
import io.moldau.ops.adopt.kraft.BeginTransactionRecord;
import io.moldau.ops.adopt.kraft.EndTransactionRecord;
import io.moldau.ops.adopt.kraft.NoOpRecord;
import io.moldau.ops.adopt.kraft.ZkMigrationStateRecord;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds Moldau's metadata from the records of Kafka's log. Opens no file. Not thread-safe.
final class KraftReplay {

    /// The states NONE and POST_MIGRATION of KIP-866.
    private static final Set<Integer> WITHOUT_ZOOKEEPER = Set.of(0, 3);

    private final MetadataDelta delta = new MetadataDelta(MetadataImage.EMPTY);
    private final Findings findings;

    /// The records of an open metadata transaction (KIP-868). One that never ends is dropped, as Kafka aborts it.
    private @Nullable List<Message> transaction;

    private int migrationState;
    private long lastChangeOffset;

    KraftReplay(Uuid clusterId, Findings findings) {
        this.findings = findings;
        // The founding controller draws the incarnation.
        delta.replay(MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(clusterId))
                .build()));
    }

    /// A record that cannot be read or applied becomes a finding, so that one run names all problems.
    ///
    /// @param offset -1 for a record of a snapshot
    void accept(long offset, ByteBuffer value) {
        try {
            Message record = KraftRecords.decode(value);
            if (!(record instanceof NoOpRecord)) {
                lastChangeOffset = Math.max(lastChangeOffset, offset);
                accept(record);
            }
        } catch (RuntimeException e) {
            findings.block(
                    "unknown_record",
                    "Kafka's metadata log has a record that Moldau cannot apply: " + e.getMessage() + ".",
                    "Moldau reads the metadata of Apache Kafka up to 4.4. Use MirrorMaker 2 for other versions and"
                            + " distributions.");
        }
    }

    void accept(Message record) {
        List<Message> open = transaction;
        switch (record) {
            case BeginTransactionRecord _ -> transaction = new ArrayList<>();
            case AbortTransactionRecord _ -> transaction = null;
            case EndTransactionRecord _
            when open != null -> {
                transaction = null;
                open.forEach(this::accept);
            }
            case Message _ when open != null -> open.add(record);
            case ZkMigrationStateRecord it -> migrationState = it.zkMigrationState();
            default -> delta.replayAll(KraftTranslation.of(record, delta::current));
        }
    }

    long lastChangeOffset() {
        return lastChangeOffset;
    }

    /// The metadata of a cluster in which nothing runs: no partition has a leader. ISRs and eligible leaders stay,
    /// so that the controller elects by its usual rules as the brokers return.
    MetadataImage finish(long endOffset) {
        if (!WITHOUT_ZOOKEEPER.contains(migrationState)) {
            findings.block(
                    "zookeeper_migration",
                    "The cluster's migration from ZooKeeper to KRaft is not finalized.",
                    "Finalize the migration with Kafka first.");
        }
        for (TopicImage topic : delta.current().topics().topics()) {
            topic.partitions().forEach((number, partition) -> {
                if (partition.hasLeader()) {
                    delta.replay(MetadataRecords.of(PartitionChangeRecord.newBuilder()
                            .setTopicId(MetadataRecords.id(topic.id()))
                            .setPartitionId(number)
                            .setLeader(PartitionRegistration.NO_LEADER)
                            .build()));
                }
            });
        }
        // Kafka's broker epochs are offsets. AdoptionCheck relies on this counter too.
        delta.replay(MetadataRecords.of(
                CountersRecord.newBuilder().setLastBrokerEpoch(endOffset).build()));
        return delta.current();
    }
}
