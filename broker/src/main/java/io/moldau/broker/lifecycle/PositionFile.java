package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataPosition;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The file in which a data directory stores its [MetadataPosition]: properties behind a checksum line. A reader
/// ignores keys that it does not know.
public final class PositionFile {

    public static final String NAME = "moldau-metadata-position";

    private PositionFile() {}

    /// Empty if the directory has none.
    ///
    /// @throws IOException if it cannot be read, is corrupt, or is of a newer version
    public static Optional<MetadataPosition> read(LogStorage storage, Path directory) throws IOException {
        return readAll(storage, directory).map(Content::position);
    }

    /// The incarnations that a recovery has replaced by that of the stored position.
    static List<Uuid> predecessors(LogStorage storage, Path directory) throws IOException {
        return readAll(storage, directory).map(Content::predecessors).orElse(List.of());
    }

    private record Content(MetadataPosition position, List<Uuid> predecessors) {}

    private static Optional<Content> readAll(LogStorage storage, Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!storage.existsOrThrow(file)) {
            return Optional.empty();
        }
        String content = new String(storage.readAll(file), StandardCharsets.UTF_8);
        String fields = content.substring(content.indexOf('\n') + 1);
        if (!content.equals(withChecksum(fields))) {
            throw new IOException(file + " is corrupt: its checksum is wrong");
        }
        try {
            var properties = new Properties();
            properties.load(new StringReader(fields));
            FileFormat.METADATA_POSITION.checkReadable(file, Long.parseLong(properties.getProperty("version", "1")));
            var position = new MetadataPosition(
                    Uuid.fromString(properties.getProperty("incarnation", "")),
                    Uuid.fromString(properties.getProperty("activation.id", "")),
                    Integer.parseInt(properties.getProperty("term", "")),
                    Long.parseLong(properties.getProperty("offset", "")));
            List<Uuid> predecessors = Stream.of(
                            properties.getProperty("predecessors", "").split(",", -1))
                    .filter(id -> !id.isEmpty())
                    .map(Uuid::fromString)
                    .toList();
            return Optional.of(new Content(position, predecessors));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is corrupt: " + e.getMessage(), e);
        }
    }

    static void write(LogStorage storage, Path directory, MetadataPosition position) throws IOException {
        write(storage, directory, position, List.of());
    }

    static void write(LogStorage storage, Path directory, MetadataPosition position, List<Uuid> predecessors)
            throws IOException {
        String fields = "incarnation=" + position.incarnation() + "\nactivation.id=" + position.activationId()
                + "\nterm=" + position.term() + "\noffset=" + position.offset() + "\nversion="
                + FileFormat.METADATA_POSITION.version() + "\n";
        if (!predecessors.isEmpty()) {
            fields +=
                    "predecessors=" + predecessors.stream().map(Uuid::toString).collect(Collectors.joining(",")) + "\n";
        }
        storage.replace(directory.resolve(NAME), withChecksum(fields).getBytes(StandardCharsets.UTF_8), true);
    }

    private static String withChecksum(String fields) {
        var crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.UTF_8));
        return "#checksum=" + Long.toHexString(crc.getValue()) + "\n" + fields;
    }
}
