package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.BrokerRegistrationChangeRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerBrokersTest {

    /// The controller would refuse it, and each refusal costs a write of the metadata.
    @Test
    void aFollowerIsNotEligibleUntilItsReplicaIsAssignedToOneOfItsDirectories() {
        var id = MetadataRecords.id(new Uuid(70, 70));
        var replacedDisk = new Uuid(99, 99);
        MetadataImage image = TestImages.apply(
                TestImages.withBrokers(3),
                List.of(
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(id)
                                .build()),
                        MetadataRecords.of(PartitionRecord.newBuilder()
                                .setTopicId(id)
                                .addAllReplicas(List.of(0, 1, 2))
                                .addIsr(0)
                                .addAllDirectories(
                                        MetadataRecords.ids(List.of(new Uuid(60, 0), replacedDisk, new Uuid(60, 2))))
                                .build())));

        LeaderState.Eligibility followers = new FollowerBrokers(() -> image, _ -> true).of(new TopicPartition("t", 0));

        assertThat(followers.isEligible(1, 101)).isFalse();
        assertThat(followers.isEligible(2, 102)).isTrue();
    }

    @Test
    void aFollowerIsNotEligibleUntilItFetchesAfterItsFencing() {
        MetadataImage unfenced = TestImages.withBrokers(3);
        MetadataImage fenced = TestImages.apply(
                unfenced,
                List.of(MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                        .setBrokerId(1)
                        .setBrokerEpoch(101)
                        .setFenced(true)
                        .build())));
        var activity = new PeerActivity();
        var followers = new FollowerBrokers(() -> unfenced, activity::hasFetchedSinceFencing);

        activity.onChanged(1, fenced.cluster());
        activity.onChanged(1, unfenced.cluster());
        assertThat(followers.isEligible(1, 101)).isFalse();
        assertThat(followers.isEligible(2, 102)).isTrue();

        activity.fetched(1);
        assertThat(followers.isEligible(1, 101)).isTrue();
    }

    /// Its log cannot be read for a report, so an election would wait for it as long as it hangs.
    @Test
    void aFollowerWhoseDirectoryHangsIsListedAsAbsent() {
        var id = MetadataRecords.id(new Uuid(70, 70));
        MetadataImage image = TestImages.apply(
                TestImages.withBrokers(3),
                List.of(
                        MetadataRecords.of(FeatureLevelRecord.newBuilder()
                                .setName(MoldauVersion.FEATURE)
                                .setLevel(MoldauVersion.LEVEL_12.level())
                                .build()),
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(id)
                                .build()),
                        MetadataRecords.of(PartitionRecord.newBuilder()
                                .setTopicId(id)
                                .addAllReplicas(List.of(0, 1, 2))
                                .addIsr(0)
                                .addAllDirectories(
                                        MetadataRecords.ids(List.of(new Uuid(60, 0), new Uuid(60, 1), new Uuid(60, 2))))
                                .build()),
                        MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                                .setBrokerId(1)
                                .setBrokerEpoch(101)
                                .setReplaceFullLogDirs(true)
                                .addFullLogDirs(MetadataRecords.id(new Uuid(60, 1)))
                                .build())));

        LeaderState.Eligibility followers = new FollowerBrokers(() -> image, _ -> true).of(new TopicPartition("t", 0));

        assertThat(followers.absenceDelayNanos(1)).isEqualTo(AbsentFollowers.LONG_DELAY_NANOS);
        assertThat(followers.absenceDelayNanos(2)).isEqualTo(AbsentFollowers.NEVER);
    }
}
