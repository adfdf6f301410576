package io.moldau.common;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Tells a full disk from others that fail: it is the one failure that can end by itself. Functions.
public final class FullDisk {

    private FullDisk() {}

    /// Whether this failure says that the volume, or what this user may have of it, is full. Java has no type for it,
    /// only the text that the operating system's error stands for.
    public static boolean says(IOException failure) {
        String reason = failure.getMessage();
        return reason != null && (reason.contains("No space left on device") || reason.contains("Disk quota exceeded"));
    }

    /// Whether the failure, or what it stems from, says so.
    public static boolean isCauseOf(Throwable failure) {
        for (@Nullable Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof IOException io && says(io)) {
                return true;
            }
        }
        return false;
    }
}
