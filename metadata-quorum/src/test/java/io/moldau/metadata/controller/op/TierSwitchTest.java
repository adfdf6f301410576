package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RecoveryRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TierSwitchTest {
    private static final Uuid TOPIC_ID = new Uuid(4, 4);
    private static final ConfigResource TOPIC = ConfigResource.topic("t");
    private static final Map<String, String> ON = Map.of("remote.storage.enable", "true");

    @ParameterizedTest
    @CsvSource({
        // start, end, end epoch, bytes, unclean epoch
        "30, 40, 2, 100, 0",
        "30, 40, 0, 100, 0",
        "30, 40, 2, 100, 2",
        "30, 30, -1, 0, 0",
        "0, 0, -1, 0, 3"
    })
    void aPointerThatNoUncleanLeaderHasContradictedAppliesAgain(
            long start, long end, int endEpoch, long bytes, int uncleanEpoch) {
        var tier = new TierPointer(7, start, end, endEpoch, bytes, "m");

        assertThat(TierSwitch.plan(image(false, tier, uncleanEpoch), TOPIC, ON)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 40", "30, 40", "45, 40"})
    void piecesAreGivenUpOnlyByALeaderAndWhileTieringIsOff(long start, long end) {
        var tier = new TierPointer(7, start, end, 2, 100, "m");

        assertThat(TierSwitch.plan(image(false, tier, 3), TOPIC, ON)).isEmpty();
        assertThat(TierSwitch.resetWhileOff(image(false, tier, 3), TOPIC_ID, tier))
                .isEqualTo(new TierPointer(8, 0, 0, -1, 0, ""));
        assertThatThrownBy(() -> TierSwitch.resetWhileOff(image(true, tier, 3), TOPIC_ID, tier))
                .hasMessageContaining("switched on again");
    }

    @ParameterizedTest
    @CsvSource({"30, -1", "0, -1", "20, 2"})
    void anEmptyTierLosesALogStartFromBeforeAnUncleanElection(long end, int endEpoch) {
        MetadataImage image = image(false, new TierPointer(7, 30, end, endEpoch, 0, "m"), 3);

        MetadataImage after = TestImages.apply(image, TierSwitch.plan(image, TOPIC, ON));

        assertThat(after.tiers().pointers(TOPIC_ID)).containsEntry(0, new TierPointer(7, 0, 0, -1, 0, "m"));
    }

    @Test
    void anUnfinishedRecoveryKeepsTheLogStartForTheRebuild() {
        var recovery = MetadataRecord.newBuilder()
                .setRecovery(RecoveryRecord.newBuilder().setUnfinished(true))
                .build();
        MetadataImage image =
                TestImages.apply(image(false, new TierPointer(7, 30, 30, -1, 0, "m"), 3), List.of(recovery));

        assertThat(TierSwitch.plan(image, TOPIC, ON)).isEmpty();
    }

    @Test
    void aTierThatStaysOnIsNotAffectedByOtherSettings() {
        MetadataImage image = image(true, new TierPointer(7, 30, 30, -1, 0, "m"), 3);

        assertThat(TierSwitch.plan(image, TOPIC, Map.of("remote.storage.enable", "true", "retention.ms", "1")))
                .isEmpty();
    }

    private static MetadataImage image(boolean enabled, TierPointer tier, int uncleanEpoch) {
        return TestImages.apply(
                TestImages.withBrokers(1),
                List.of(
                        MetadataRecords.of(FeatureLevelRecord.newBuilder()
                                .setName(MoldauVersion.FEATURE)
                                .setLevel(MoldauVersion.LEVEL_10.level())
                                .build()),
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(MetadataRecords.id(TOPIC_ID))
                                .build()),
                        MetadataRecords.of(PartitionRecord.newBuilder()
                                .setTopicId(MetadataRecords.id(TOPIC_ID))
                                .addReplicas(0)
                                .addDirectories(MetadataRecords.id(Uuid.ZERO))
                                .addIsr(0)
                                .setLeaderEpoch(5)
                                .setUncleanEpoch(uncleanEpoch)
                                .build()),
                        MetadataRecords.of(ConfigRecord.newBuilder()
                                .setResourceType(ConfigResource.Type.TOPIC.code())
                                .setResourceName("t")
                                .setName("remote.storage.enable")
                                .setValue(Boolean.toString(enabled))
                                .build()),
                        MetadataRecord.newBuilder()
                                .setPartitionTier(tier.toRecord(TOPIC_ID, 0))
                                .build()));
    }
}
