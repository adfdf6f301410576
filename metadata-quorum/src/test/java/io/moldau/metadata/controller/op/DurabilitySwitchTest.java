package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 0 leads the only partition, and broker 1 has its other replica.
class DurabilitySwitchTest {

    @ParameterizedTest
    @CsvSource({
        // topic or cluster, old value of the topic, new value, broker 1 is fenced, is eligible, result
        "t, , flushed, true, true, INVALID_CONFIG",
        "'', , flushed, true, true, INVALID_CONFIG",
        "t, replicated, flushed, true, true, INVALID_CONFIG",
        "t, , flushed, false, true, NONE",
        "t, , flushed, true, false, NONE",
        "t, flushed, flushed, true, true, NONE",
        "t, flushed, replicated, true, true, NONE",
        "'', replicated, flushed, true, true, NONE"
    })
    void belowLevel8ASwitchToFlushedNeedsEveryEligibleReplica(
            String name, @Nullable String before, String value, boolean fenced, boolean eligible, Errors expected) {
        assertThat(switchAt(MoldauVersion.LEVEL_7, name, before, value, fenced, eligible))
                .isEqualTo(expected);
        assertThat(switchAt(MoldauVersion.LEVEL_8, name, before, value, fenced, eligible))
                .isEqualTo(Errors.NONE);
    }

    private static Errors switchAt(
            MoldauVersion level, String name, @Nullable String before, String value, boolean fenced, boolean eligible) {
        var topicId = MetadataRecords.id(new Uuid(4, 4));
        List<Integer> none = List.of();
        var partition = new PartitionRegistration(
                List.of(0, 1),
                List.of(Uuid.ZERO, Uuid.ZERO),
                List.of(0),
                none,
                none,
                eligible ? List.of(1) : none,
                none,
                0,
                LeaderRecoveryState.RECOVERED,
                0,
                0);
        var setting = ConfigRecord.newBuilder()
                .setResourceType(ConfigResource.Type.TOPIC.code())
                .setResourceName("t")
                .setName(TopicRules.DURABILITY);
        MetadataImage image = TestImages.apply(
                TestImages.withBrokers(1),
                List.of(
                        MetadataRecords.of(FeatureLevelRecord.newBuilder()
                                .setName(MoldauVersion.FEATURE)
                                .setLevel(level.level())
                                .build()),
                        MetadataRecords.of(TestImages.broker(1, fenced).toRecord()),
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(topicId)
                                .build()),
                        MetadataRecords.of(partition.toRecord(topicId, 0)),
                        MetadataRecords.of((before == null ? setting : setting.setValue(before)).build())));
        var resource = new AlterConfigsResource()
                .setResourceType((name.isEmpty() ? ConfigResource.Type.BROKER : ConfigResource.Type.TOPIC).code())
                .setResourceName(name)
                .setConfigs(List.of(
                        new AlterableConfig().setName(TopicRules.DURABILITY).setValue(value)));

        var result = new AlterConfigs(ConfigValidator.acceptAll(), ControllerSettings.DEFAULTS)
                .incremental(image, new IncrementalAlterConfigsRequestData().setResources(List.of(resource)));

        return Errors.forCode(result.response().responses().getFirst().errorCode());
    }
}
