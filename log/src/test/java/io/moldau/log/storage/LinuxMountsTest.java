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

    @ParameterizedTest
    @ValueSource(strings = {"dev/sdb1", "dev/mapper/data", "by-label"})
    void anotherMountOfBtrfsHasAnotherId(String device) throws IOException {
        Files.createSymbolicLink(sysfs.resolve("by-label"), Files.createFile(sysfs.resolve("sdb1")));
        Path source = sysfs.resolve(device);
        Files.createDirectories(sysfs.resolve("fs/btrfs/features"));
        Files.createDirectories(sysfs.resolve("fs/btrfs/other/devices/sdb"));
        assertThat(LinuxMounts.btrfsIdOf(sysfs, source)).as("not mounted").isEmpty();

        Path mount = mountBtrfs();
        String first = LinuxMounts.btrfsIdOf(sysfs, source);
        assertThat(LinuxMounts.btrfsIdOf(sysfs, source)).isNotEmpty().isEqualTo(first);

        Files.move(mount, sysfs.resolve("unmounted"));
        mountBtrfs();
        assertThat(LinuxMounts.btrfsIdOf(sysfs, source)).isNotEmpty().isNotEqualTo(first);
    }

    private Path mountBtrfs() throws IOException {
        Path mount = sysfs.resolve("fs/btrfs/ours");
        Files.createDirectories(mount.resolve("devices/sdb1"));
        Files.writeString(
                Files.createDirectories(mount.resolve("devices/dm-3/dm")).resolve("name"), "data\n");
        return mount;
    }
}
