package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Identifies a mount of an ext4, XFS or Btrfs file system.
///
/// Linux creates `/sys/fs/TYPE/DEVICE` when it mounts a device, with an inode number that it does not reuse. Unlike the
/// ids in `mountinfo`, that number is the same in every container, so a container's restart does not change it.
final class LinuxMounts {

    private static final Logger LOG = LoggerFactory.getLogger(LinuxMounts.class);

    private static final Path SYSFS = Path.of("/sys");
    private static final Path MOUNT_INFO = Path.of("/proc/self/mountinfo");
    private static final List<String> TYPES = List.of("ext4", "xfs");

    private LinuxMounts() {}

    /// Empty for another file system, or without access to sysfs.
    static String idOf(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return "";
        }
        String id = idOf(SYSFS, (Long) Files.getAttribute(directory, "unix:dev"));
        return id.isEmpty() && btrfsSource(directory) instanceof Path source ? btrfsIdOf(SYSFS, source) : id;
    }

    private static @Nullable Path btrfsSource(Path path) {
        try {
            return MountEntry.find(
                            Files.readAllBytes(MOUNT_INFO), path.toRealPath().toString())
                    .filter(it -> it.type().equals("btrfs"))
                    .map(it -> Path.of(it.source()))
                    .orElse(null);
        } catch (IOException | InvalidPathException e) {
            // Other systems and sandboxes have no mount table, and the directory works without it.
            LOG.atLevel(Files.exists(MOUNT_INFO) ? Level.WARN : Level.DEBUG)
                    .log("A new mount of a Btrfs volume would not be recognised path={} cause={}", path, e.toString());
            return null;
        }
    }

    /// Btrfs names its folder after the file system's id, and its files have the number of no block device.
    ///
    /// @param source the device or a link to it; a container need not have that file
    static String btrfsIdOf(Path sysfs, Path source) throws IOException {
        String name = String.valueOf((Files.exists(source) ? source.toRealPath() : source).getFileName());
        for (Path mount : entriesOf(sysfs.resolve("fs/btrfs"))) {
            for (Path member : entriesOf(mount.resolve("devices"))) {
                Path mapperName = member.resolve("dm/name");
                if (member.endsWith(name)
                        || (Files.isReadable(mapperName)
                                && Files.readString(mapperName).strip().equals(name))) {
                    return Files.getAttribute(mount, "unix:ino").toString();
                }
            }
        }
        return "";
    }

    private static List<Path> entriesOf(Path folder) throws IOException {
        if (!Files.isDirectory(folder) || !Files.isReadable(folder)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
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
