package io.moldau.log.storage;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// There was no file descriptor for a file. The file is unchanged and the disk is sound, so the step can be repeated.
public final class OutOfDescriptorsException extends IOException {

    private static final long serialVersionUID = 1L;

    /// @param cause the system's error; null if the budget refused first
    public OutOfDescriptorsException(Path file, @Nullable IOException cause) {
        super(
                "No file descriptor is free for '" + file
                        + "'. Retry, or raise the limit (ulimit -n) and restart the node.",
                cause);
    }

    /// Whether this is the failure or one of its causes.
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof OutOfDescriptorsException) {
                return true;
            }
        }
        return false;
    }

    /// The retriable error that fails the request.
    public ApiException asApiException() {
        return new ApiException(Errors.KAFKA_STORAGE_ERROR, String.valueOf(getMessage()), this);
    }

    /// Fails while nothing has changed yet if no descriptor is available. The fsync after the rename of this folder
    /// needs one, and cannot fail without taking the log directory offline.
    public static void checkBeforeRename(LogStorage storage, Path folder) throws IOException {
        if (storage.isDirectory(folder)) {
            storage.probe(folder);
        }
    }
}
