package io.moldau.common.disk;

import java.io.IOException;

/// A newer release wrote the file. It is not corrupt, so it must not be repaired, skipped or deleted.
public final class NewerFormatException extends IOException {

    private static final long serialVersionUID = 1L;

    private final String what;
    private final long found;
    private final long latest;

    /// @param file names the file or directory
    /// @param what the kind of version
    public NewerFormatException(Object file, String what, long found, long latest) {
        super(file + " was written by a newer release: it has " + what + " " + found + ", and this release reads up to "
                + latest + ". Keep the files as they are, and use that release or a later one.");
        this.what = what;
        this.found = found;
        this.latest = latest;
    }

    /// The kind of version.
    public String what() {
        return what;
    }

    /// The same finding, for a caller that knows which file the bytes came from.
    public NewerFormatException in(Object file) {
        return new NewerFormatException(file, what, found, latest);
    }
}
