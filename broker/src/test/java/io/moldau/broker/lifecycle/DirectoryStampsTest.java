package io.moldau.broker.lifecycle;

import static io.moldau.common.MoldauVersion.LEVEL_0;
import static io.moldau.common.MoldauVersion.LEVEL_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.metadata.properties.MetaPropertiesVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStampsTest {

    private static final Path DISK = Path.of("/disk");
    private static final Path FILE = DISK.resolve("meta.properties");
    private static final String IDENTITY =
            "cluster.id=4L6g3nShT-eMCtK--X86sw\ndirectory.id=cmV2aWV3LWNsdXN0ZXItMQ\nnode.id=1\nversion=1\n";

    private static SimulatedStorage disk(long seed) throws IOException {
        var storage = new SimulatedStorage(new MockTime(), new Random(seed));
        storage.createDirectories(DISK);
        storage.syncDirectory(Path.of("/"));
        storage.replace(FILE, IDENTITY.getBytes(UTF_8), true);
        return storage;
    }

    private static DirectoryStamps stamps(SimulatedStorage storage) {
        return new DirectoryStamps(storage, List.of(DISK), Runnable::run);
    }

    private static String content(SimulatedStorage storage) throws IOException {
        return new String(storage.readAll(FILE), UTF_8);
    }

    @Test
    void nothingIsWrittenBeforeALevelIsFinalized() throws IOException {
        var storage = disk(1);
        try (var stamps = stamps(storage)) {
            stamps.raiseTo(LEVEL_0);
        }
        assertThat(content(storage)).isEqualTo(IDENTITY);
    }

    @Test
    void aStampKeepsTheIdentityAndKafkaStillReadsIt(@TempDir Path directory) throws IOException {
        var before = DataDirectories.open(List.of(directory), null, 1, null, new Random(1));
        new DirectoryStamps(new NioLogStorage(), List.of(directory), Runnable::run).raiseTo(LEVEL_1);

        var after = DataDirectories.open(List.of(directory), null, 1, null, new Random(2));
        assertThat(after.clusterId()).isEqualTo(before.clusterId());
        assertThat(after.directoryIds()).isEqualTo(before.directoryIds());

        var properties = new Properties();
        properties.load(new StringReader(Files.readString(directory.resolve("meta.properties"))));
        assertThat(properties).containsEntry("moldau.version", "1");
        assertThat(properties.getProperty("version"))
                .as("releases without moldau.version accept only this text")
                .isNotEqualTo("1");
        var kafkas = new org.apache.kafka.metadata.properties.MetaProperties.Builder(properties).build();
        assertThat(kafkas.version()).isEqualTo(MetaPropertiesVersion.V1);
        assertThat(kafkas.clusterId()).contains(before.clusterId());
    }

    @Test
    void aPowerCutAtAnyStepLeavesTheOldFileOrTheNewOne() throws IOException {
        var whole = disk(0);
        stamps(whole).raiseTo(LEVEL_1);
        String stamped = content(whole);

        boolean crashed = true;
        for (int step = 1; crashed; step++) {
            for (int seed = 0; seed < 20; seed++) {
                var storage = disk(seed);
                var stamps = stamps(storage);
                storage.crashAt(step);
                stamps.raiseTo(LEVEL_1);
                crashed = storage.hasCrashed();
                storage.cutPower(SimulatedStorage.Unforced.RANDOM);

                assertThat(stamps.of(DISK)).isEqualTo(crashed ? LEVEL_0 : LEVEL_1);
                assertThat(content(storage)).isIn(crashed ? List.of(IDENTITY, stamped) : List.of(stamped));
                storage.crashAt(Integer.MAX_VALUE);
                stamps(storage).raiseTo(LEVEL_1);
                assertThat(content(storage)).isEqualTo(stamped);
            }
        }
    }

    @Test
    void aFullDiskStaysAtItsLevelUntilItHasSpace() throws IOException {
        var storage = disk(1);
        var stamps = stamps(storage);
        storage.capacity(IDENTITY.length());
        stamps.raiseTo(LEVEL_1);
        assertThat(stamps.of(DISK)).isEqualTo(LEVEL_0);
        assertThat(content(storage)).isEqualTo(IDENTITY);

        storage.capacity(1 << 20);
        stamps.raiseTo(LEVEL_1);
        assertThat(stamps.of(DISK)).isEqualTo(LEVEL_1);
        assertThat(content(storage)).contains("moldau.version=1");
    }

    @Test
    void aStampNeverGoesDownAndAnEmptiedDiskGetsNoIdentity() throws IOException {
        var storage = disk(1);
        stamps(storage).raiseTo(LEVEL_1);
        assertThat(MetaProperties.raiseStamp(storage, DISK, LEVEL_0)).isEqualTo(LEVEL_1);
        assertThat(content(storage)).contains("moldau.version=1");

        storage.delete(FILE);
        stamps(storage).raiseTo(LEVEL_1);
        assertThat(storage.list(DISK)).isEmpty();
    }
}
