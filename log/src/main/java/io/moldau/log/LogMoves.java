package io.moldau.log;

import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// How often a partition has moved between the log directories of its node, in the file
/// `moldau-moves` of its directory. After a crash in the middle of a move, or where a disk comes
/// back that was away during one, a partition is found in two log directories; the one with the
/// greater number is the partition, the other is what it left behind.
///
/// Version 1 is the number alone. A later one begins with `version=N`.
public final class LogMoves {

    static final String FILE_NAME = "moldau-moves";

    private static final Pattern VERSION = Pattern.compile("version=(\\d{1,9})");

    private LogMoves() {}

    /// 0 for a partition that never moved.
    ///
    /// @param directory of the partition
    /// @throws IOException if the file cannot be read, or holds no number
    public static long number(LogStorage storage, Path directory) throws IOException {
        var file = directory.resolve(FILE_NAME);
        if (!storage.existsOrThrow(file)) {
            return 0;
        }
        var text = new String(storage.readAll(file), StandardCharsets.US_ASCII).strip();
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            var version = VERSION.matcher(text);
            if (version.lookingAt()) {
                FileFormat.LOG_MOVES.checkReadable(file, Integer.parseInt(version.group(1)));
            }
            throw new CorruptLogException("'" + file + "' holds no number. Remove it if the partition has no folder in"
                    + " another log directory of this broker, including offline ones");
        }
    }

    /// Durable on return, the file's name included.
    static void write(LogStorage storage, Path directory, long number) throws IOException {
        storage.replace(directory.resolve(FILE_NAME), (number + "\n").getBytes(StandardCharsets.US_ASCII), true);
    }
}
