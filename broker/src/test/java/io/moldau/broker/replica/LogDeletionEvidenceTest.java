package io.moldau.broker.replica;

import static io.moldau.broker.replica.LocalReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.LeaderRecoveryState;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RecoveryRecord;
import io.moldau.metadata.record.RegisterBrokerRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Broker 1 leads with one record in epoch 1. Its log is then deleted or set aside, which the folder's suffix shows.
class LogDeletionEvidenceTest {

    private static final Path DATA = Path.of("/data");

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private LocalReplicas local;

    @BeforeEach
    void lead() throws IOException {
        local = new LocalReplicas(storage, time);
        local.publishers.addFirst(new TrashedLogs(local.partitions, local.logs));
        local.publish(incarnation(1));
        local.createTopic(TOPIC);
        local.publish(MetadataRecords.of(ledBy(1, 1).addReplicas(2).build()));
        local.append(1);
    }

    @AfterEach
    void close() {
        local.close();
    }

    @ParameterizedTest
    @CsvSource({
        "false, RECOVERED,  0, -delete",
        "true,  RECOVERED,  0, -stray",
        "false, RECOVERING, 0, -stray",
        "false, RECOVERED,  2, -stray"
    })
    void aRemovedReplicaIsDeletedOnlyIfTheLeaderHasItsRecords(
            boolean fenced, LeaderRecoveryState state, int uncleanEpoch, String suffix) {
        local.publish(MetadataRecords.of(RegisterBrokerRecord.newBuilder()
                .setBrokerId(2)
                .setFenced(fenced)
                .build()));

        local.publish(MetadataRecords.of(ledBy(2, 2)
                .setLeaderRecoveryState(state)
                .setUncleanEpoch(uncleanEpoch)
                .build()));

        assertFolderEndsWith(suffix);
    }

    @ParameterizedTest
    @CsvSource({"false, -delete", "true, -stray"})
    void aPurgeDeletesNoLogWhileARecoveryIsUnfinished(boolean unfinished, String suffix) {
        local.publish(TrashedTopic.record(TOPIC, 0));
        local.publish(MetadataRecord.newBuilder()
                .setRecovery(RecoveryRecord.newBuilder().setUnfinished(unfinished))
                .build());

        local.deleteTopic(TOPIC);

        assertFolderEndsWith(suffix);
    }

    /// As for a broker that was cut off until the recovery had been finished.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicThatTheRecoveredMetadataLacksIsSetAside(boolean trashed) {
        if (trashed) {
            local.publish(TrashedTopic.record(TOPIC, 0));
        }

        local.jumpTo(TestImages.apply(MetadataImage.EMPTY, List.of(incarnation(2))));

        assertFolderEndsWith("-stray");
    }

    @ParameterizedTest(name = "incarnation {0}")
    @ValueSource(ints = {1, 2})
    void aPartitionThatOlderMetadataLacksIsSetAsideAlthoughItsTopicStays(int number) {
        var topic = TopicRecord.newBuilder()
                .setName(LocalReplicas.PARTITION.topic())
                .setTopicId(MetadataRecords.id(TOPIC));

        local.jumpTo(
                TestImages.apply(MetadataImage.EMPTY, List.of(incarnation(number), MetadataRecords.of(topic.build()))));

        assertThat(local.partitions.onlinePartitions()).isEmpty();
        assertFolderEndsWith("-stray");
    }

    @ParameterizedTest
    @CsvSource({"true, -delete", "false, -stray"})
    void theFirstMetadataDeletesALogInTheTrashOnlyIfItListsThePurge(boolean listed, String suffix) throws IOException {
        local.publish(TrashedTopic.record(TOPIC, 0));
        local.close();
        local = new LocalReplicas(storage, time);
        local.publish(incarnation(1));
        if (listed) {
            local.createTopic(TOPIC);
            local.deleteTopic(TOPIC);
        }
        local.publishers.addFirst(new TrashedLogs(local.partitions, local.logs));

        local.publish(MetadataRecords.noOp());

        assertFolderEndsWith(suffix);
    }

    private void assertFolderEndsWith(String suffix) {
        assertThat(storage.list(DATA))
                .filteredOn(name -> storage.isDirectory(DATA.resolve(name)))
                .singleElement()
                .asString()
                .endsWith(suffix);
    }

    private static PartitionRecord.Builder ledBy(int leader, int epoch) {
        return PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TOPIC))
                .addReplicas(leader)
                .addIsr(leader)
                .setLeader(leader)
                .setLeaderEpoch(epoch)
                .setPartitionEpoch(epoch);
    }

    private static MetadataRecord incarnation(int number) {
        return MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(new Uuid(7, 7)))
                .setIncarnation(MetadataRecords.id(new Uuid(8, number)))
                .build());
    }
}
