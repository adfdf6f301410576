package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.DeleteTopicsRequestData;
import io.moldau.wire.message.DeleteTopicsRequestData.DeleteTopicState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeleteProtectionTest {
    private static MetadataImage withTopic(MetadataImage image, String name, Uuid id, String protection) {
        return TestImages.apply(
                image,
                List.of(
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName(name)
                                .setTopicId(MetadataRecords.id(id))
                                .build()),
                        MetadataRecords.of(ConfigRecord.newBuilder()
                                .setResourceType(ConfigResource.Type.TOPIC.code())
                                .setResourceName(name)
                                .setName(DeleteProtection.KEY)
                                .setValue(protection)
                                .build())));
    }

    @Test
    void aProtectedTopicStaysAndTheOthersOfTheRequestGo() {
        var id = new Uuid(7, 1);
        var image = withTopic(withTopic(TestImages.empty(), "kept", id, " TRUE"), "other", new Uuid(7, 2), "false");
        for (var kept : List.of(new DeleteTopicState().setName("kept"), new DeleteTopicState().setTopicId(id))) {
            var request =
                    new DeleteTopicsRequestData().setTopics(List.of(kept, new DeleteTopicState().setName("other")));
            var result = new DeleteTopics(ControllerSettings.DEFAULTS, () -> 0).plan(image, request, (short) 6);

            var refusal = result.response().responses().getFirst();
            assertThat(refusal.errorCode()).isEqualTo(Errors.TOPIC_DELETION_DISABLED.code());
            assertThat(refusal.errorMessage()).contains("moldau.delete.protection=false");
            assertThat(TestImages.apply(image, result.records()).topics().byName())
                    .containsOnlyKeys("kept");
        }
    }

    @Test
    void theSettingNeedsLevel3() {
        var image = TestImages.apply(
                TestImages.empty(),
                List.of(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                        .setName(MoldauVersion.FEATURE)
                        .setLevel(2)
                        .build())));
        assertThatThrownBy(() -> DeleteProtection.checkLevel(image, Map.of(DeleteProtection.KEY, "true")))
                .hasMessageContaining("moldau upgrade finalize");
    }
}
