package io.moldau.log.recovery;

import java.io.IOException;
import java.nio.file.Path;

/// The cause of a log's refusal if the free disk space was too small for the copy of its [DiscardedTail]. Nothing was
/// truncated, so the recovery can be repeated.
public final class TailSpaceException extends IOException {

    private static final long serialVersionUID = 1L;

    /// Asks the disk again.
    @FunctionalInterface
    public interface SpaceCheck {
        boolean copyFits() throws IOException;
    }

    private final transient Path file;
    private final transient SpaceCheck check;

    public TailSpaceException(Path file, SpaceCheck check) {
        super("no space for a copy of the end of '" + file + "'");
        this.file = file;
        this.check = check;
    }

    public Path file() {
        return file;
    }

    public SpaceCheck check() {
        return check;
    }
}
