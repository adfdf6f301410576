package io.moldau.common;

import io.moldau.common.os.SystemError;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Tells a full disk from others that fail: it is the one failure that can end by itself. Functions.
public final class FullDisk {

    private FullDisk() {}

    /// Whether this failure says that the volume, or what this user may have of it, is full.
    public static boolean says(IOException failure) {
        return SystemError.DISK_FULL.matches(failure);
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
