package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceChecksumTest {

    @ParameterizedTest
    @CsvSource({
        "10000, 0, 10000",
        "10000, 1, 10",
        "10000, 4095, 2",
        "10000, 4096, 4096",
        "10000, 9999, 5000",
        "10000, 10001, 7",
        "8192, 8000, 5000",
        "3000000, 77, 1048576"
    })
    void itCoversAnyRangeOfAFileThatIsNotFsynced(int size, int position, int length, @TempDir Path directory)
            throws IOException {
        var bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        Path file = Files.write(directory.resolve("file"), bytes);
        var expected = new CRC32C();
        expected.update(bytes, Math.min(position, size), Math.clamp(size - position, 0, length));

        assertThat(new NioLogStorage().checksumOnDevice(file, position, length)).isEqualTo(expected.getValue());
    }
}
