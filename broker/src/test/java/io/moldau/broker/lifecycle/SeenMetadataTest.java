package io.moldau.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeenMetadataTest {

    private static final Uuid INCARNATION = new Uuid(5, 5);
    private static final Uuid ACTIVATION = new Uuid(6, 6);

    private final NioLogStorage storage = new NioLogStorage();

    @TempDir
    private Path data;

    @Test
    void eachDirectoryNeedsItsOwnPositionInTheHistory() throws IOException {
        Path current = directory("current", ACTIVATION, 50);
        Path abandoned = directory("abandoned", new Uuid(7, 7), 13);
        Path underAnOlderRelease = directory("older", Uuid.ZERO, 12);
        var seen = SeenMetadata.read(storage, List.of(current, abandoned, underAnOlderRelease));

        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(new Uuid(1, 1)))
                .setIncarnation(MetadataRecords.id(INCARNATION))
                .build()));
        delta.replay(MetadataHistory.activation(ACTIVATION, 10));
        MetadataImage image = delta.apply(new MetadataProvenance(60, 2, 0));

        assertThat(seen.isCoveredBy(current, image)).isTrue();
        assertThat(seen.isCoveredBy(abandoned, image)).isFalse();
        assertThat(seen.isCoveredBy(underAnOlderRelease, image)).isFalse();
    }

    @Test
    void aDirectoryThatMissedARecoveryDoesNotStopTheStart() throws IOException {
        Path missed = directory("missed", ACTIVATION, 50);
        Path joined = Files.createDirectory(data.resolve("joined"));
        var recovered = new MetadataPosition(new Uuid(8, 8), Uuid.ZERO, 9, 900);
        PositionFile.write(storage, joined, recovered, List.of(INCARNATION));

        assertThat(SeenMetadata.read(storage, List.of(missed, joined)).position())
                .isEqualTo(recovered);
    }

    private Path directory(String name, Uuid activation, long offset) throws IOException {
        Path directory = Files.createDirectory(data.resolve(name));
        PositionFile.write(storage, directory, new MetadataPosition(INCARNATION, activation, 1, offset));
        return directory;
    }
}
