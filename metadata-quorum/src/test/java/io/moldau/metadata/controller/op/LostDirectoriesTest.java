package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.BrokerRegistrationChangeRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.metadata.record.TrashTopicRecord;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Broker 0 has the only replica of a partition, and broker 1 has none.
class LostDirectoriesTest {
    private static final Uuid TOPIC = new Uuid(70, 70);

    private MetadataImage image = TestImages.withBrokers(2);

    private void create(MoldauVersion level) {
        var id = MetadataRecords.id(TOPIC);
        image = TestImages.apply(
                image,
                List.of(
                        MetadataRecords.of(FeatureLevelRecord.newBuilder()
                                .setName(MoldauVersion.FEATURE)
                                .setLevel(level.level())
                                .build()),
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(id)
                                .build()),
                        MetadataRecords.of(PartitionRecord.newBuilder()
                                .setTopicId(id)
                                .addReplicas(0)
                                .addIsr(0)
                                .setLeaderEpoch(3)
                                .addDirectories(MetadataRecords.id(new Uuid(60, 0)))
                                .build())));
    }

    private void apply(List<MetadataRecord> records) {
        records.forEach(it -> FormatLevels.CURRENT.require(image.features().moldauVersion(), it));
        image = TestImages.apply(image, records);
    }

    private void restart(int broker, Uuid directory) {
        RegisterBrokerRequest request = TestImages.registration(broker, new Uuid(9, broker)).toBuilder()
                .addFeatures(FeatureRange.newBuilder()
                        .setName(MoldauVersion.FEATURE)
                        .setMaxLevel(MoldauVersion.LATEST.level()))
                .setLogDirs(0, MetadataRecords.id(directory))
                .build();
        apply(LostDirectories.marked(image, request, 1_000));
        apply(new RegisterBroker(ControllerSettings.DEFAULTS)
                .plan(image, request, false)
                .records());
    }

    private PartitionRegistration partition() {
        return Objects.requireNonNull(image.liveOrTrashed(TOPIC, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"leading", "fenced", "in the trash"})
    void aSoleReplicaWithoutItsDirectoryBeginsAnUncleanEpoch(String state) {
        create(MoldauVersion.LEVEL_10);
        if (state.equals("fenced")) {
            apply(new FenceBroker(ControllerSettings.DEFAULTS)
                    .plan(image, 0, 100)
                    .records());
        } else if (state.equals("in the trash")) {
            apply(List.of(MetadataRecord.newBuilder()
                    .setTrashTopic(TrashTopicRecord.newBuilder().setTopicId(MetadataRecords.id(TOPIC)))
                    .build()));
        }
        PartitionRegistration before = partition();

        restart(0, new Uuid(61, 0));

        assertThat(partition().uncleanEpoch()).isEqualTo(before.leaderEpoch() + 1);
        assertThat(partition().leader()).isEqualTo(before.leader());
        assertThat(PartitionRegistration.from(partition().toRecord(MetadataRecords.id(TOPIC), 0)))
                .as("as a snapshot stores it")
                .isEqualTo(partition());
    }

    @Test
    void onlyADirectoryWithReplicasCounts() {
        create(MoldauVersion.LEVEL_10);

        restart(0, new Uuid(60, 0));
        restart(1, new Uuid(61, 1));

        assertThat(partition().uncleanEpoch()).isZero();
        assertThat(image.cluster().modeMap()).isEmpty();
    }

    @Test
    void aDirectoryThatFailedDuringTheLastRunCounts() {
        create(MoldauVersion.LEVEL_10);
        apply(List.of(MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                .setBrokerEpoch(100)
                .setReplaceLogDirs(true)
                .addLogDirs(MetadataRecords.id(new Uuid(62, 0)))
                .build())));

        restart(0, new Uuid(62, 0));

        assertThat(image.cluster().mode(0).hasLostDirectory()).isTrue();
    }

    @Test
    void theMarkExpires() {
        create(MoldauVersion.LEVEL_10);
        restart(0, new Uuid(61, 0));

        apply(LostDirectories.expired(image, LostDirectories.MARK_MS));
        assertThat(image.cluster().mode(0).flags()).containsExactly("lost_directory");
        apply(LostDirectories.expired(image, LostDirectories.MARK_MS + 1_000));
        assertThat(image.cluster().modeMap()).isEmpty();
    }

    @Test
    void anEarlierLevelStoresNeither() {
        create(MoldauVersion.LEVEL_9);

        restart(0, new Uuid(61, 0));

        assertThat(partition().uncleanEpoch()).isZero();
        assertThat(image.cluster().modeMap()).isEmpty();
    }
}
