package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.time.SystemTime;
import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.op.Bootstrap;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.admission.AdoptedCopy;
import io.moldau.metadata.quorum.admission.AdoptedMetadata;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdoptedFoundingTest {

    private static final Uuid CLUSTER = new Uuid(7, 7);

    private static MetadataImage withSettings(int count) {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        for (int i = 0; i < count; i++) {
            delta.replay(MetadataRecords.of(ConfigRecord.newBuilder()
                    .setResourceType(32)
                    .setResourceName("group" + i)
                    .setName("key")
                    .setValue("x".repeat(30_000))
                    .build()));
        }
        return delta.current();
    }

    private static List<MetadataRecord> attempt(int seed, List<MetadataRecord> interrupted) {
        return Bootstrap.adopting(
                Bootstrap.records(CLUSTER, ControllerSettings.DEFAULTS, new SplittableRandom(seed)),
                withSettings(2),
                interrupted);
    }

    @Test
    void anInterruptedAdoptionHasNoEffectAndIsRepeatedWithItsIncarnation() {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        List<MetadataRecord> first = attempt(1, List.of());
        delta.replayAll(first.subList(0, first.size() - 2));

        assertThat(delta.current().isEmpty()).isTrue();
        assertThat(attempt(2, delta.current().openTransaction())).isEqualTo(first);
    }

    @Test
    void metadataOfSeveralLogEntriesFoundsTheClusterAndItsFileIsDeleted(@TempDir Path data) throws Exception {
        MetadataImage adopted = withSettings(250);
        Path file = Files.write(
                data.resolve(AdoptedMetadata.FILE_NAME),
                new AdoptedMetadata(new AdoptedCopy(CLUSTER, 1, 100, List.of(1)), adopted).toBytes());
        var faults = new FaultHandler.Recording();
        try (var node = MetadataQuorumNode.start(
                MetadataQuorumConfig.alone(1, CLUSTER, data.resolve("quorum"), ControllerSettings.DEFAULTS),
                new MetadataQuorumNode.Services(
                        new SystemTime(), new SplittableRandom(1), ConfigValidator.acceptAll(), faults))) {
            node.awaitActive(Duration.ofMinutes(1));
            assertThat(node.image().configs().resources().keySet())
                    .isEqualTo(adopted.configs().resources().keySet());
            Await.until("the copy to be deleted", () -> !Files.exists(file));
        }
        assertThat(faults.faults()).isEmpty();
    }
}
