package io.moldau.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.lifecycle.MetadataCopy.Urgency;
import io.moldau.common.MoldauVersion;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.message.MetadataEntry;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.recovery.MetadataCopyFormat;
import io.moldau.metadata.recovery.RecoverySource;
import io.moldau.testing.MockTime;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetadataCopyTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FILE = DIRECTORY.resolve(MetadataCopyFormat.FILE_NAME);

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new SplittableRandom(1));
    private final ArrayDeque<Runnable> background = new ArrayDeque<>();
    private Executor awaited = Runnable::run;
    private Urgency urgency = Urgency.NONE;
    private MetadataImage image = TestImages.empty();
    private final MetadataCopy copy = new MetadataCopy(
            new MetadataCopyFile(4, disk, List.of(DIRECTORY), _ -> true, time),
            (_, _) -> urgency,
            background::add,
            task -> awaited.execute(task));

    @BeforeEach
    void nothingIsWrittenBelowLevel2() throws IOException {
        disk.createDirectories(DIRECTORY);
        disk.syncDirectory(DIRECTORY.getRoot());
        publish(level(1));
        runBackground();
        assertThat(disk.list(DIRECTORY)).isEmpty();
        publish(level(2));
        runBackground();
    }

    @Test
    @RunsIn(Part.CI)
    void theLoaderWaitsOnceForADiskThatHangs() throws IOException {
        long size = disk.size(FILE);
        var hung = new ArrayDeque<Runnable>();
        awaited = hung::add;
        urgency = Urgency.FSYNC;

        publish(setting("a"));
        publish(setting("b"));

        assertThat(hung).hasSize(1);
        runBackground();
        assertThat(disk.size(FILE)).isGreaterThan(size);
    }

    @Test
    void anOrdinaryChangeIsDurableAfterTheBackgroundHasRun() throws IOException {
        long size = disk.size(FILE);
        publish(setting("a"));
        assertThat(disk.size(FILE)).isEqualTo(size);

        runBackground();
        publish(MetadataRecords.noOp());
        assertThat(background).isEmpty();
        disk.cutPower(SimulatedStorage.Unforced.LOST);

        assertIsCurrent();
    }

    @Test
    void aNewLogSurvivesAKillWithoutAnFsyncAndWithAllThatCameBefore() throws IOException {
        publish(setting("a"));
        int fsyncs = disk.forces();
        urgency = Urgency.WRITE;
        publish(setting("b"));
        disk.killProcess();

        assertThat(disk.forces()).isEqualTo(fsyncs);
        assertIsCurrent();
    }

    @Test
    void aNewLogOfAFlushedTopicSurvivesAPowerLoss() throws IOException {
        urgency = Urgency.FSYNC;
        publish(setting("a"));
        disk.cutPower(SimulatedStorage.Unforced.LOST);

        assertIsCurrent();
    }

    @Test
    void theFileStaysBounded() throws IOException {
        for (int i = 0; i < 100; i++) {
            publish(setting(i + "x".repeat(30_000)));
            runBackground();
            assertThat(disk.size(FILE)).isLessThan(MetadataCopyFile.MIN_ENTRY_BYTES + 100_000);
        }
        assertIsCurrent();
    }

    @Test
    void aFullDiskKeepsTheOlderCopyUntilThereIsSpace() throws IOException {
        MetadataImage older = image;
        disk.capacity(disk.totalBytes(DIRECTORY) - disk.usableBytes(DIRECTORY));
        urgency = Urgency.FSYNC;
        publish(setting("x".repeat(20_000)));
        assertThat(read(disk.readAll(FILE)).image().sameContents(older)).isTrue();
        assertThat(disk.list(DIRECTORY)).containsExactly(MetadataCopyFormat.FILE_NAME);
        assertThat(copy.isOutdated()).isTrue();

        disk.capacity(Long.MAX_VALUE);
        time.advanceMillis(6_000);
        copy.retry();
        runBackground();
        assertThat(copy.isOutdated()).isFalse();

        assertIsCurrent();
    }

    @Test
    void aTornOrCorruptTailLeavesWhatIsBeforeIt() throws IOException {
        MetadataImage older = image;
        publish(setting("a"));
        runBackground();
        byte[] bytes = disk.readAll(FILE);

        RecoverySource torn = read(Arrays.copyOf(bytes, bytes.length - 1));
        bytes[bytes.length - 1] ^= 1;
        RecoverySource corrupt = read(bytes);

        assertThat(torn.image().offset()).isEqualTo(corrupt.image().offset()).isEqualTo(older.offset());
        assertThat(torn.corruption()).isEmpty();
        assertThat(corrupt.corruption()).contains("checksum");
        assertThatThrownBy(() -> read(new byte[100])).hasMessageContaining("does not begin like");
    }

    private void assertIsCurrent() throws IOException {
        RecoverySource stored = read(disk.readAll(FILE));
        assertThat(stored.nodeId()).isEqualTo(4);
        assertThat(stored.image().sameContents(image)).isTrue();
    }

    private static RecoverySource read(byte[] bytes) throws IOException {
        return MetadataCopyFormat.read("copy", new ByteArrayInputStream(bytes));
    }

    private void publish(MetadataRecord record) {
        var delta = new MetadataDelta(image);
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 0));
        MetadataEntry entry = MetadataEntry.newBuilder()
                .setIndex(image.offset())
                .setTerm(1)
                .setBatch(MetadataBatch.newBuilder().addRecords(record))
                .build();
        copy.onMetadataUpdate(delta, image, new LoaderManifest.LogDelta(image.provenance(), 1, 0, List.of(entry)));
    }

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    private static MetadataRecord level(int level) {
        return MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(level)
                .build());
    }

    private static MetadataRecord setting(String value) {
        return MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(ConfigResource.Type.GROUP.code())
                .setResourceName("group")
                .setName("key")
                .setValue(value)
                .build());
    }
}
