package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// The file by which `moldau adopt` releases a directory of Apache Kafka to Moldau. It stays until the node has
/// received the metadata of the adopted cluster ([AdoptionCheck]).
///
/// @param fingerprint of the node's KRaft log, which changes whenever Kafka runs
/// @param lastChangeOffset of the last record in that log that changed the metadata
/// @param refused the incarnation of the cluster whose metadata was found to be older, or zero
public record AdoptionMark(long fingerprint, long lastChangeOffset, Uuid refused) {

    public static final String FILE_NAME = "moldau-adopted";

    private static final Pattern TEXT =
            Pattern.compile("version=1\nfingerprint=(\\d{1,18})\noffset=(\\d{1,18})\n(?:refused=([\\w-]{22})\n)?");

    public AdoptionMark(long fingerprint, long lastChangeOffset) {
        this(fingerprint, lastChangeOffset, Uuid.ZERO);
    }

    /// Durable on return.
    public void write(LogStorage storage, Path directory) throws IOException {
        String text = "version=1\nfingerprint=" + fingerprint + "\noffset=" + lastChangeOffset + "\n"
                + (refused.equals(Uuid.ZERO) ? "" : "refused=" + refused + "\n");
        storage.replace(directory.resolve(FILE_NAME), text.getBytes(StandardCharsets.UTF_8), true);
    }

    /// Empty if the directory has none.
    public static Optional<AdoptionMark> read(LogStorage storage, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!storage.existsOrThrow(file)) {
            return Optional.empty();
        }
        var fields = TEXT.matcher(new String(storage.readAll(file), StandardCharsets.UTF_8));
        if (!fields.matches()) {
            throw new IOException(file + " is corrupt or of a newer release");
        }
        return Optional.of(new AdoptionMark(
                Long.parseLong(fields.group(1)),
                Long.parseLong(fields.group(2)),
                fields.group(3) == null ? Uuid.ZERO : Uuid.fromString(fields.group(3))));
    }

    /// Covers the length of each segment and the last election.
    public static long fingerprint(LogStorage storage, Path kraftLog) throws IOException {
        var crc = new CRC32C();
        for (String name : storage.list(kraftLog).stream().sorted().toList()) {
            if (name.endsWith(".log")) {
                crc.update((name + storage.size(kraftLog.resolve(name))).getBytes(StandardCharsets.UTF_8));
            } else if (name.equals("quorum-state")) {
                crc.update(storage.readAll(kraftLog.resolve(name)));
            }
        }
        return crc.getValue();
    }
}
