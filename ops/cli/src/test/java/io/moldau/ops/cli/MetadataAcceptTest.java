package io.moldau.ops.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.metadata.recovery.MetadataCopyFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataAcceptTest {

    private static final Uuid ID = new Uuid(7, 7);

    private final Typed typed = new Typed(new FakeCluster());

    @TempDir
    private Path data;

    @BeforeEach
    void writeALogWithoutRecords() throws IOException {
        Files.writeString(data.resolve("meta.properties"), "version=1\n");
        Files.writeString(
                Files.createDirectory(data.resolve("t-0")).resolve("leader-epoch-checkpoint"), "0\n1\n65537 30\n");
    }

    @Test
    void theHighestEpochOfTheMetadataCopyIsStoredAndNeverLowered() throws IOException {
        writeCopy(131_073);
        accept();
        assertThat(data.resolve("moldau-abandoned-epoch")).hasContent("version=1 leaderEpoch=131073");

        writeCopy(3);
        accept();
        assertThat(data.resolve("moldau-abandoned-epoch")).hasContent("version=1 leaderEpoch=131073");
    }

    @Test
    void aCorruptCopyIsReportedAndTheLogsStillCount() throws IOException {
        Files.writeString(data.resolve(MetadataCopyFormat.FILE_NAME), "corrupt");

        accept();

        assertThat(typed.error()).contains(MetadataCopyFormat.FILE_NAME + " cannot be read");
        assertThat(data.resolve("moldau-abandoned-epoch")).hasContent("version=1 leaderEpoch=65537");
    }

    private void accept() throws IOException {
        String position = "incarnation=" + ID + "\nactivation.id=" + ID + "\nterm=1\noffset=5\n";
        var crc = new CRC32C();
        crc.update(position.getBytes(UTF_8));
        Files.writeString(
                data.resolve(PositionFile.NAME), "#checksum=" + Long.toHexString(crc.getValue()) + "\n" + position);
        assertThat(typed.run("metadata accept " + data + " --confirm")).isZero();
    }

    private void writeCopy(int leaderEpoch) throws IOException {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(
                ClusterRecord.newBuilder().setClusterId(MetadataRecords.id(ID)).build()));
        delta.replay(MetadataRecords.of(TopicRecord.newBuilder()
                .setName("t")
                .setTopicId(MetadataRecords.id(ID))
                .build()));
        delta.replay(MetadataRecords.of(PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(ID))
                .addReplicas(1)
                .addIsr(1)
                .setLeader(1)
                .setLeaderEpoch(leaderEpoch)
                .build()));
        try (var out = Files.newOutputStream(data.resolve(MetadataCopyFormat.FILE_NAME))) {
            MetadataCopyFormat.writeStart(1, delta.apply(new MetadataProvenance(5, 1, 0)), out);
        }
    }
}
