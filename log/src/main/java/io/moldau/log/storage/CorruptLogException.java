package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Files of one partition contradict each other or what was known to be durable. The partition is refused;
/// others in the
/// same directory are not affected.
public final class CorruptLogException extends IOException {

    /// The log module cannot know whether another replica exists, so no message may advise deleting a log.
    public static final String KEEP_FILES =
            "Do not delete the partition's directory, which may be the only copy: if another replica"
                    + " is in sync, the broker copies the records from there automatically";

    /// What to do about a missing or corrupt file.
    public static final String REMEDY = "Restore the file from a backup and restart the broker. " + KEEP_FILES;

    private static final long serialVersionUID = 1L;

    private final transient @Nullable Path derivedFile;

    public CorruptLogException(String message) {
        super(message);
        derivedFile = null;
    }

    public CorruptLogException(String message, DiskException cause) {
        super(message, cause);
        derivedFile = null;
    }

    public CorruptLogException(Path derivedFile, String message) {
        super(message);
        this.derivedFile = derivedFile;
    }

    /// Not null if the corruption is in a file that a repair can rebuild from the records.
    public @Nullable Path derivedFile() {
        return derivedFile;
    }
}
