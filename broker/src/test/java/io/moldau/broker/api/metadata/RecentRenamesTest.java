package io.moldau.broker.api.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.TestMetadata;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.FormerNameRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class RecentRenamesTest {
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final Uuid B = TestMetadata.id("b");

    private final TestMetadata metadata = TestMetadata.oneBroker().topic("a", 1).topic("b", 1);
    private final RecentRenames renames = new RecentRenames();

    @Test
    void aRenameIsRecentForAnHour() {
        assertThat(renames.exist(deletedAs("b", "b"), 0))
                .as("under the same name")
                .isFalse();

        MetadataImage image = deletedAs("b", "a");

        assertThat(renames.exist(image, HOUR_MS - 1)).isTrue();
        assertThat(RecentRenames.include(B, image, HOUR_MS - 1)).isTrue();
        assertThat(RecentRenames.include(TestMetadata.id("a"), image, 0)).isFalse();
        assertThat(renames.exist(image, HOUR_MS)).isFalse();
        assertThat(RecentRenames.include(B, image, HOUR_MS)).isFalse();
    }

    @Test
    void formerNamesAreFollowedOnlyThroughVisibleTopics() {
        deletedAs("a", "first");
        MetadataImage image = deletedAs("b", "a");

        assertThat(namesWithB(image, _ -> true)).containsExactly("b", "a", "first");
        assertThat(namesWithB(image, name -> !name.equals("a"))).containsExactly("b");
        assertThat(namesWithB(image, name -> !name.equals("b"))).containsExactly("b");
    }

    private static Set<String> namesWithB(MetadataImage image, Predicate<String> isVisible) {
        var names = new LinkedHashSet<>(List.of("b"));
        RecentRenames.addFormerNames(names, image, 0, isVisible);
        return names;
    }

    private MetadataImage deletedAs(String topic, String formerName) {
        var name = FormerNameRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TestMetadata.id(topic)))
                .setName(formerName);
        return metadata.add(
                        List.of(MetadataRecord.newBuilder().setFormerName(name).build()))
                .publish()
                .cache()
                .image();
    }
}
