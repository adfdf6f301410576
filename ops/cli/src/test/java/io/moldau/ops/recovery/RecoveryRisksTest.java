package io.moldau.ops.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.log.dir.TrashNames;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.metadata.recovery.RecoverySource;
import io.moldau.metadata.recovery.RecoverySources;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RecoveryRisksTest {
    @Test
    void theTrashIsAWarningAndItsTopicsAreNotMissing() {
        var id = new Uuid(7, 7);
        String unknown = TrashNames.of(new Uuid(8, 8));
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(new Uuid(5, 5)))
                .setIncarnation(MetadataRecords.id(new Uuid(6, 6)))
                .build()));
        delta.replay(MetadataRecords.of(TopicRecord.newBuilder()
                .setName("t")
                .setTopicId(MetadataRecords.id(id))
                .build()));
        MetadataImage before = delta.apply(new MetadataProvenance(1, 1, 0));
        delta = new MetadataDelta(before);
        delta.replay(TrashedTopic.record(id, 0));
        var sources = List.of(source(before), source(delta.apply(new MetadataProvenance(2, 1, 0))));
        var survivors = new Survivors(sources, List.of(), Map.of(), new TreeSet<>(Set.of(TrashNames.of(id), unknown)));

        RecoveryRisks risks = RecoveryRisks.of(survivors, new RecoverySources(sources, sources.getLast()), Set.of());

        assertThat(risks.unknownTopics()).containsExactly(unknown);
        assertThat(risks.warnings()).singleElement().asString().contains("moldau topics trash");
    }

    private static RecoverySource source(MetadataImage image) {
        return new RecoverySource("at " + image.offset(), RecoverySource.Kind.CONTROLLER, 1, image, 0, "");
    }
}
