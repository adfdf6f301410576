package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs({OS.LINUX, OS.MAC})
class LinuxMountsTest {

    /// 259:300, whose minor number is split over both fields.
    private static final long DEVICE = 0x11032cL;

    @TempDir
    private Path sysfs;

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void anotherMountOfADeviceHasAnotherId(String type) throws IOException {
        assertThat(LinuxMounts.idOf(sysfs, DEVICE)).as("without sysfs").isEmpty();
        Files.createSymbolicLink(
                Files.createDirectories(sysfs.resolve("dev/block")).resolve("259:300"),
                Files.createDirectories(sysfs.resolve("devices/nvme1n1")));
        assertThat(LinuxMounts.idOf(sysfs, DEVICE)).as("another file system").isEmpty();

        Path mount = Files.createDirectories(sysfs.resolve("fs", type, "nvme1n1"));
        String first = LinuxMounts.idOf(sysfs, DEVICE);
        assertThat(LinuxMounts.idOf(sysfs, DEVICE)).isNotEmpty().isEqualTo(first);

        Files.move(mount, sysfs.resolve("unmounted"));
        Files.createDirectory(mount);
        assertThat(LinuxMounts.idOf(sysfs, DEVICE)).isNotEmpty().isNotEqualTo(first);
    }
}
