package io.moldau.log.dir;

import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;

/// Checks the format versions of the files that describe a log directory as a whole.
public final class LogDirFormats {

    private LogDirFormats() {}

    /// Changes nothing. Corrupt files pass: their readers deal with them.
    ///
    /// @throws NewerFormatException if a newer release wrote one of them
    public static void check(LogStorage storage, Path directory) throws IOException {
        RunMarks.checkVersion(storage, directory);
        LogDirJournal.checkVersions(storage, directory);
    }
}
