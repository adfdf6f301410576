package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueLevelTest {

    private static MetadataImage at(int level) {
        var record =
                FeatureLevelRecord.newBuilder().setName(MoldauVersion.FEATURE).setLevel(level);
        return TestImages.apply(TestImages.empty(), List.of(MetadataRecords.of(record.build())));
    }

    @ParameterizedTest
    @CsvSource({"TOPIC, moldau.queue.headers", "GROUP, moldau.share.order"})
    void theSettingsNeedLevel4(ConfigResource.Type type, String key) {
        assertThatThrownBy(() -> QueueLevel.check(at(3), type, Map.of(key, "x")))
                .hasMessageContainingAll(key, "moldau upgrade finalize");
        assertThatCode(() -> QueueLevel.check(at(4), type, Map.of(key, "x"))).doesNotThrowAnyException();
    }

    @Test
    void theOlderSettingOfBrokersNeedsNone() {
        assertThatCode(() -> QueueLevel.check(
                        at(3), ConfigResource.Type.BROKER, Map.of("moldau.share.strict.delivery.count", "true")))
                .doesNotThrowAnyException();
    }
}
