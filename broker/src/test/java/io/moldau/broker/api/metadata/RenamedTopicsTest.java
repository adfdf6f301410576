package io.moldau.broker.api.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.TestMetadata;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionHistory;
import io.moldau.metadata.record.FormerNameRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class RenamedTopicsTest {
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final Uuid B = TestMetadata.id("b");

    private final TestMetadata metadata = TestMetadata.oneBroker().topic("a", 1).topic("b", 1);
    private final RenamedTopics renames = new RenamedTopics();

    @Test
    void onlyATopicWithAStoredRenameCounts() {
        assertThat(renames.exist(deletedAs("a", "a", 0))).isFalse();

        MetadataImage image = deletedAs("b", "a", 1);

        assertThat(renames.exist(image)).isTrue();
        assertThat(RenamedTopics.include(B, image)).isTrue();
        assertThat(RenamedTopics.include(TestMetadata.id("a"), image)).isFalse();
    }

    @Test
    void aTopicThatGotItsReusedNameBackDoesNotCountUnlessARecoveryMayHaveLostARename() {
        assertThat(renames.exist(deletedAs("a", "a", 1))).isFalse();
        assertThat(renames.exist(deletedAs("a", "a", new PartitionHistory(0, 0, 1, HOUR_MS))))
                .isTrue();
    }

    @Test
    void aTopicThatWasRenamedAndRenamedBackCounts() {
        deletedAs("a", "other", 1);

        assertThat(renames.exist(deletedAs("a", "a", 2))).isTrue();
    }

    @Test
    void aFormerNameIsSentForAnHour() {
        var names = new LinkedHashSet<>(List.of("b"));
        MetadataImage image = deletedAs("b", "a", 1);

        RenamedTopics.addFormerNames(names, image, HOUR_MS, _ -> true);
        assertThat(names).containsExactly("b");
        RenamedTopics.addFormerNames(names, image, HOUR_MS - 1, _ -> true);
        assertThat(names).containsExactly("b", "a");
    }

    @Test
    void formerNamesAreFollowedOnlyThroughVisibleTopics() {
        deletedAs("a", "first", 1);
        MetadataImage image = deletedAs("b", "a", 1);

        assertThat(namesWithB(image, _ -> true)).containsExactly("b", "a", "first");
        assertThat(namesWithB(image, name -> !name.equals("a"))).containsExactly("b");
        assertThat(namesWithB(image, name -> !name.equals("b"))).containsExactly("b");
    }

    private static Set<String> namesWithB(MetadataImage image, Predicate<String> isVisible) {
        var names = new LinkedHashSet<>(List.of("b"));
        RenamedTopics.addFormerNames(names, image, 0, isVisible);
        return names;
    }

    private MetadataImage deletedAs(String topic, String formerName, int renamedEpoch) {
        return deletedAs(topic, formerName, new PartitionHistory(0, 0, renamedEpoch, 0));
    }

    private MetadataImage deletedAs(String topic, String formerName, PartitionHistory history) {
        var name = FormerNameRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TestMetadata.id(topic)))
                .setName(formerName);
        var partition = PartitionRecord.newBuilder()
                .setTopicId(name.getTopicId())
                .addReplicas(1)
                .setHistory(history.toRecord());
        var records =
                List.of(MetadataRecord.newBuilder().setFormerName(name).build(), MetadataRecords.of(partition.build()));
        return metadata.add(records).publish().cache().image();
    }
}
