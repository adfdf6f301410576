package io.moldau.log.recovery;

import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The `.kafka_cleanshutdown` file of a log directory: there while nothing in the directory is in doubt. It
/// holds the epoch of the broker that stopped (KIP-966), as JSON.
public final class CleanShutdownMarker {

    public static final String FILE_NAME = ".kafka_cleanshutdown";

    private static final Pattern BROKER_EPOCH = Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\d{1,18})\\b");
    private static final Pattern RUN = Pattern.compile("\"run\":\"(\\d{1,18})/(\\d{1,18})\"");

    /// Kafka ignores this field, and replaces the file whenever it has used the directory.
    private static final String WRITER = "\"writer\":\"moldau\"";

    private CleanShutdownMarker() {}

    /// The directory's run mark at the stop.
    public record Run(long brokerEpoch, long writeCount) {}

    /// @param brokerEpoch -1 in a marker without one, or with a bad sector
    /// @param run null if Kafka or an earlier release wrote the marker, or the directory had no mark
    public record Content(long brokerEpoch, @Nullable Run run) {}

    public static void write(LogStorage storage, Path logDir, long brokerEpoch) throws IOException {
        write(storage, logDir, new Content(brokerEpoch, null));
    }

    public static void write(LogStorage storage, Path logDir, Content content) throws IOException {
        String run =
                content.run() instanceof Run(long epoch, long count) ? ",\"run\":\"" + epoch + "/" + count + "\"" : "";
        var json = "{\"version\":0,\"brokerEpoch\":" + content.brokerEpoch() + "," + WRITER + run + "}";
        storage.replace(logDir.resolve(FILE_NAME), json.getBytes(StandardCharsets.UTF_8), true);
    }

    /// Whether the marker, which must exist, shows that no other program has used the directory since it was written.
    public static boolean isOwn(LogStorage storage, Path logDir) throws IOException {
        return new String(storage.readAll(logDir.resolve(FILE_NAME)), StandardCharsets.UTF_8).contains(WRITER);
    }

    /// The epoch in the marker, -1 in one without or with a bad sector; nothing if there is no marker.
    public static OptionalLong read(LogStorage storage, Path logDir) throws IOException {
        Content content = readFile(storage, logDir.resolve(FILE_NAME));
        return content == null ? OptionalLong.empty() : OptionalLong.of(content.brokerEpoch());
    }

    /// Reads a marker under any name; null if there is none.
    public static @Nullable Content readFile(LogStorage storage, Path path) throws IOException {
        if (!storage.exists(path)) {
            return null;
        }
        byte[] content = DerivedFiles.readInLogDir(storage, () -> storage.readAll(path));
        String json = content == null ? "" : new String(content, StandardCharsets.UTF_8);
        var epoch = BROKER_EPOCH.matcher(json);
        var run = RUN.matcher(json);
        return new Content(
                epoch.find() ? Long.parseLong(epoch.group(1)) : -1L,
                run.find() ? new Run(Long.parseLong(run.group(1)), Long.parseLong(run.group(2))) : null);
    }
}
