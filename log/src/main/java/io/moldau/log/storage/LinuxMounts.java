package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Identifies a mount of an ext4 or XFS file system.
///
/// Linux creates `/sys/fs/TYPE/DEVICE` when it mounts a device, with an inode number that it does not reuse. Unlike the
/// ids in `mountinfo`, that number is the same in every container, so a container's restart does not change it.
final class LinuxMounts {

    private static final Path SYSFS = Path.of("/sys");
    private static final List<String> TYPES = List.of("ext4", "xfs");

    private LinuxMounts() {}

    /// Empty for another file system, or without access to sysfs.
    static String idOf(Path directory) throws IOException {
        return directory.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? idOf(SYSFS, (Long) Files.getAttribute(directory, "unix:dev"))
                : "";
    }

    /// @param device as in `makedev(3)`
    static String idOf(Path sysfs, long device) throws IOException {
        long major = (device >>> 8) & 0xfff;
        long minor = (device & 0xff) | ((device >>> 12) & 0xffffff00L);
        Path link = sysfs.resolve("dev/block/" + major + ":" + minor);
        if (!Files.isDirectory(link)) {
            return "";
        }
        String name = String.valueOf(link.toRealPath().getFileName());
        for (String type : TYPES) {
            Path mount = sysfs.resolve("fs", type, name);
            if (Files.isDirectory(mount)) {
                return Files.getAttribute(mount, "unix:ino").toString();
            }
        }
        return "";
    }
}
