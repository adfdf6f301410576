package io.moldau.log.recovery;

import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// The `.kafka_cleanshutdown` file of a log directory: there while nothing in the directory is in doubt. It
/// holds the epoch of the broker that stopped (KIP-966), as JSON.
public final class CleanShutdownMarker {

    public static final String FILE_NAME = ".kafka_cleanshutdown";

    private static final Pattern BROKER_EPOCH = Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\d{1,18})\\b");

    /// Kafka ignores this field, and replaces the file whenever it has used the directory.
    private static final String WRITER = "\"writer\":\"moldau\"";

    private CleanShutdownMarker() {}

    public static void write(LogStorage storage, Path logDir, long brokerEpoch) throws IOException {
        var json = "{\"version\":0,\"brokerEpoch\":" + brokerEpoch + "," + WRITER + "}";
        storage.replace(logDir.resolve(FILE_NAME), json.getBytes(StandardCharsets.UTF_8), true);
    }

    /// Whether the marker, which must exist, shows that no other program has used the directory since it was written.
    public static boolean isOwn(LogStorage storage, Path logDir) throws IOException {
        return new String(storage.readAll(logDir.resolve(FILE_NAME)), StandardCharsets.UTF_8).contains(WRITER);
    }

    /// The epoch in the marker, -1 in one without or with a bad sector; nothing if there is no marker.
    public static OptionalLong read(LogStorage storage, Path logDir) throws IOException {
        return readFile(storage, logDir.resolve(FILE_NAME));
    }

    /// [#read] for a marker that has been renamed.
    public static OptionalLong readFile(LogStorage storage, Path path) throws IOException {
        if (!storage.exists(path)) {
            return OptionalLong.empty();
        }
        byte[] content = DerivedFiles.readInLogDir(storage, () -> storage.readAll(path));
        var found = BROKER_EPOCH.matcher(content == null ? "" : new String(content, StandardCharsets.UTF_8));
        return OptionalLong.of(found.find() ? Long.parseLong(found.group(1)) : -1L);
    }
}
