package io.moldau.broker.lifecycle;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.quorum.StrictFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;
import java.util.zip.CRC32C;

/// Whose a data directory is: the content of its `meta.properties`, in Kafka's form (version 1, KIP-858).
///
/// From level 1 on the file also holds the directory's stamp, under the key `moldau.version`, which Kafka
/// ignores. One file for both means that one rename raises the stamp and locks all older releases out.
///
/// @param clusterId the cluster's id, 22 characters as a rule
/// @param nodeId the node's number
/// @param directoryId the directory's own id, unique in the cluster
record MetaProperties(String clusterId, int nodeId, Uuid directoryId) {

    static final String FILE_NAME = "meta.properties";

    static final String CHECKSUM = "#checksum=";

    /// Kafka's version 1, spelled so that releases without `moldau.version` refuse the directory: they compare
    /// the text, while Kafka parses the number.
    private static final String STAMPED_VERSION = "01";

    /// Reads the file of a directory; empty if the directory was never used.
    ///
    /// @throws StartException if the file is there but says something else than this version understands
    /// @throws IOException if it cannot be read
    static Optional<MetaProperties> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!StrictFiles.exists(file)) {
            return Optional.empty();
        }
        String content = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        if (!isIntact(content)) {
            throw new StartException(file + " is corrupt: its checksum is wrong. Put the right cluster.id, node.id and"
                    + " directory.id there, which the log of earlier starts and the cluster's other nodes"
                    + " have, and remove the first line.");
        }
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(content));
        } catch (IllegalArgumentException e) {
            throw new StartException(file + " is corrupt: " + e.getMessage() + ". Restore it.", e);
        }
        try {
            stamp(directory, properties);
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
        String version = required(file, properties, "version");
        if (!version.equals("1") && !version.equals(STAMPED_VERSION)) {
            throw new StartException(
                    file + " has version " + version + ", Moldau reads version 1. Use an empty directory in log.dirs.");
        }
        return Optional.of(new MetaProperties(
                required(file, properties, "cluster.id"),
                nodeId(file, required(file, properties, "node.id")),
                directoryId(file, required(file, properties, "directory.id"))));
    }

    /// Writes the file so that after a crash it is either whole or absent.
    void write(Path directory) throws IOException {
        String fields =
                "cluster.id=" + clusterId + "\ndirectory.id=" + directoryId + "\nnode.id=" + nodeId + "\nversion=1\n";
        String text = checksum(fields) + fields;
        Path temporary = directory.resolve(FILE_NAME + ".tmp");
        try (FileChannel channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(temporary, directory.resolve(FILE_NAME), StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /// Changes nothing.
    ///
    /// @throws NewerFormatException if the stamp is above this release's levels
    static void checkStamp(LogStorage storage, Path directory) throws IOException {
        if (storage.existsOrThrow(directory.resolve(FILE_NAME))) {
            stamp(directory, load(storage, directory));
        }
    }

    /// Durable on return; after a crash the file has the old stamp or the new one. Never creates the file:
    /// without it the disk is not the one that the node started with.
    ///
    /// @return the stamp, which may have been higher already
    static MoldauVersion raiseStamp(LogStorage storage, Path directory, MoldauVersion level) throws IOException {
        Properties properties = load(storage, directory);
        MoldauVersion stamp = stamp(directory, properties);
        if (stamp.isAtLeast(level)) {
            // An earlier attempt may have ended between its rename and this.
            storage.syncDirectory(directory);
            return stamp;
        }
        rewrite(storage, directory, properties, level);
        return level;
    }

    /// Keeps the stamp and the other ids. Durable on return.
    static void changeCluster(LogStorage storage, Path directory, Uuid clusterId) throws IOException {
        Properties properties = load(storage, directory);
        properties.setProperty("cluster.id", clusterId.toString());
        rewrite(storage, directory, properties, stamp(directory, properties));
    }

    private static void rewrite(LogStorage storage, Path directory, Properties properties, MoldauVersion level)
            throws IOException {
        var fields = new StringBuilder();
        for (String key : new String[] {"cluster.id", "directory.id", "node.id"}) {
            String value = properties.getProperty(key);
            if (value == null) {
                throw new IOException(directory.resolve(FILE_NAME) + " has no " + key);
            }
            fields.append(key).append('=').append(value.strip()).append('\n');
        }
        fields.append("# A release that refuses this version is too old: keep the directory and start a newer one.\n")
                .append("version=" + STAMPED_VERSION + "\n" + MoldauVersion.FEATURE + "=")
                .append(level.level())
                .append('\n');
        String text = checksum(fields.toString()) + fields;
        storage.replace(directory.resolve(FILE_NAME), text.getBytes(StandardCharsets.UTF_8), true);
    }

    private static Properties load(LogStorage storage, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        String content = new String(storage.readAll(file), StandardCharsets.UTF_8);
        if (!isIntact(content)) {
            throw new IOException(file + " is corrupt: its checksum is wrong");
        }
        var properties = new Properties();
        try {
            properties.load(new StringReader(content));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is corrupt: " + e.getMessage(), e);
        }
        return properties;
    }

    private static MoldauVersion stamp(Path directory, Properties properties) throws IOException {
        String text = properties.getProperty(MoldauVersion.FEATURE, "0").strip();
        if (!text.matches("\\d{1,9}")) {
            throw new IOException(directory.resolve(FILE_NAME) + ": " + MoldauVersion.FEATURE + "=" + text
                    + " is not a level. Restore the file.");
        }
        int level = Integer.parseInt(text);
        return MoldauVersion.of(level)
                .orElseThrow(() -> new NewerFormatException(
                        "Data directory " + directory, MoldauVersion.FEATURE, level, MoldauVersion.LATEST.level()));
    }

    private static boolean isIntact(String content) {
        int end = content.indexOf('\n') + 1;
        return !content.startsWith(CHECKSUM) || content.substring(0, end).equals(checksum(content.substring(end)));
    }

    /// A line that Kafka takes for a comment.
    private static String checksum(String fields) {
        CRC32C crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + Long.toHexString(crc.getValue()) + "\n";
    }

    private static String required(Path file, Properties properties, String key) {
        String value = properties.getProperty(key);
        if (value == null || value.isBlank()) {
            throw new StartException(file + " has no " + key
                    + ". Restore the file from another directory of this node, or use an empty directory in log.dirs.");
        }
        return value.strip();
    }

    private static int nodeId(Path file, String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new StartException(file + ": node.id=" + text + " is not a number.", e);
        }
    }

    private static Uuid directoryId(Path file, String text) {
        try {
            return Uuid.fromString(text);
        } catch (IllegalArgumentException e) {
            throw new StartException(file + ": directory.id=" + text + " is not an id of 22 characters.", e);
        }
    }
}
