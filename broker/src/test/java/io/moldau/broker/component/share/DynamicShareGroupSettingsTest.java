package io.moldau.broker.component.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DynamicShareGroupSettingsTest {

    @Test
    void ordinaryElectionsLoseNoRecords() {
        assertThat(uncleanEpochAt(500)).isZero();
    }

    /// A stale partition of a backup ends before the queue's state, and its next records reuse those offsets.
    @Test
    void aRestoreMayHaveLostTheRecordsOfEveryEarlierEpoch() {
        int beforeRestore = 500;
        int restored = beforeRestore + EpochGenerations.MIN_SKIP;

        assertThat(uncleanEpochAt(restored)).isGreaterThan(beforeRestore);
        assertThat(uncleanEpochAt(restored + 500)).isLessThanOrEqualTo(restored);
    }

    private static int uncleanEpochAt(int leaderEpoch) {
        Id id = MetadataRecords.id(new Uuid(1, 1));
        var topic = TopicRecord.newBuilder().setName("jobs").setTopicId(id);
        var partition = PartitionRecord.newBuilder()
                .setTopicId(id)
                .addReplicas(0)
                .addDirectories(MetadataRecords.id(new Uuid(60, 0)))
                .addIsr(0)
                .setLeaderEpoch(leaderEpoch);
        MetadataImage image = TestImages.apply(
                TestImages.withBrokers(1),
                List.of(MetadataRecords.of(topic.build()), MetadataRecords.of(partition.build())));
        var resolver = new ConfigResolver(NodeConfig.fromProperties(Map.of()));
        return new DynamicShareGroupSettings(resolver, () -> image).uncleanEpoch(new TopicPartition("jobs", 0));
    }
}
