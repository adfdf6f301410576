package io.moldau.metadata.image.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.InvariantViolation;
import io.moldau.common.MoldauVersion;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Snapshots hold nothing above the cluster's level, and a release reads none above its own.
class SnapshotLevelsTest {

    private static final FormatLevels BROKERS_ARE_NEW = new FormatLevels(List.of(
            new FormatLevels.Row(MoldauVersion.LEVEL_0, "MetadataRecord", ""),
            new FormatLevels.Row(MoldauVersion.LEVEL_1, "MetadataRecord", "register_broker")));

    private static MetadataRecord level(int level) {
        return MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(level)
                .build());
    }

    @Test
    void aRecordAboveTheFinalizedLevelIsNotWritten() throws IOException {
        MetadataImage image = TestImages.withBrokers(1);
        assertThatThrownBy(() -> ImageWriter.write(image, 5, 1, new ByteArrayOutputStream(), BROKERS_ARE_NEW))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("register_broker");

        var out = new ByteArrayOutputStream();
        ImageWriter.write(TestImages.apply(image, List.of(level(1))), 5, 1, out, BROKERS_ARE_NEW);
        assertThat(ImageReader.read(new ByteArrayInputStream(out.toByteArray()))
                        .image()
                        .cluster())
                .isEqualTo(image.cluster());
    }

    @Test
    void theRecordOfALevelHaltsOlderReaders() {
        assertThat(level(1).getMinReaderVersion()).isEqualTo(1);
        int next = MoldauVersion.LATEST.level() + 1;
        assertThatThrownBy(() -> TestImages.apply(TestImages.empty(), List.of(level(next))))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContainingAll("too old for its cluster", "level " + next);
    }

    @Test
    void aSnapshotOfAHigherLevelIsNewerAndNotCorrupt() throws IOException {
        // No image can have that level, but one can hold its record in an open transaction.
        MetadataImage base = TestImages.empty();
        var newer = new MetadataImage(
                base.provenance(),
                base.features(),
                base.cluster(),
                base.topics(),
                base.configs(),
                base.producerIds(),
                base.security(),
                base.quotas(),
                base.openTransaction().plus(level(MoldauVersion.LATEST.level() + 1)),
                base.history(),
                base.trash(),
                base.tiers());
        var out = new ByteArrayOutputStream();
        ImageWriter.write(newer, 5, 1, out);
        assertThatThrownBy(() -> ImageReader.read(new ByteArrayInputStream(out.toByteArray())))
                .isInstanceOf(NewerFormatException.class)
                .hasMessageContaining(MoldauVersion.FEATURE);
    }
}
