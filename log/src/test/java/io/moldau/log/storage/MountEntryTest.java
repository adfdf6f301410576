package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MountEntryTest {

    private static final byte[] MOUNT_INFO = """
            23 28 0:21 / /srv rw,nosuid shared:7 - btrfs /dev/before-root rw
            28 1 254:0 / / rw,relatime shared:1 - ext4 /dev/root rw
            40 28 0:35 / /data rw,relatime shared:20 master:3 - autofs systemd-1 rw,fd=51
            41 40 0:36 /logs /data rw,relatime - btrfs /dev/automounted rw,subvol=/logs
            42 28 0:37 / /mnt/old rw - btrfs /dev/hidden rw
            43 28 0:38 / /mnt rw - xfs /dev/above rw
            44 28 0:39 / /my\\040logs rw - btrfs /dev/disk/by-label/my\\134x20logs rw
            45 28 0:40 / /tmp rw - tmpfs  rw
            """.getBytes(StandardCharsets.UTF_8);

    @ParameterizedTest
    @CsvSource({
        "/var/lib/moldau, /dev/root",
        "/srv/moldau, /dev/before-root",
        "/data, /dev/automounted",
        "/data/1, /dev/automounted",
        "/data1, /dev/root",
        "/mnt/old/1, /dev/above",
        "/my logs/1, /dev/disk/by-label/my\\x20logs",
        "/tmp/1, ''"
    })
    void findsTheVisibleMount(String path, String source) {
        assertThat(MountEntry.find(MOUNT_INFO, path)).map(MountEntry::source).contains(source);
    }

    @Test
    void thousandsOfMountsCanBeStacked() {
        var lines = new StringBuilder();
        for (int id = 1; id <= 20_000; id++) {
            lines.append("%d %d 0:4 / /data rw - ext4 /dev/%d rw\n".formatted(id, id - 1, id));
        }

        assertThat(MountEntry.find(lines.toString().getBytes(StandardCharsets.UTF_8), "/data/1"))
                .map(MountEntry::source)
                .contains("/dev/20000");
    }

    @Test
    void aChrootCanLackTheMountOfItsRoot() {
        byte[] mountInfo = "50 28 0:4 / /proc rw - proc proc rw\n".getBytes(StandardCharsets.UTF_8);

        assertThat(MountEntry.find(mountInfo, "/data")).isEmpty();
    }
}
