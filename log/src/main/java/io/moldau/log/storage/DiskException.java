package io.moldau.log.storage;

import io.moldau.common.FullDisk;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/// A read, write, truncation or force of an open file failed. The message begins with the file, since the
/// operating system's own text does not name it.
public final class DiskException extends IOException {

    private static final long serialVersionUID = 1L;

    private final transient Path file;
    private final boolean outOfSpace;
    private final boolean readError;
    private final boolean failedFsync;

    /// @param doing what was being done, like `write`
    public DiskException(Path file, String doing, IOException cause) {
        super("'" + file + "': " + doing + " failed: " + reason(cause), cause);
        this.file = file;
        this.failedFsync = doing.endsWith("sync");
        // After a failed force nobody knows what is on the disk, whatever the reason.
        this.outOfSpace = !failedFsync && FullDisk.says(cause);
        // A FileSystemException comes from opening the file, for example without permission.
        this.readError = doing.equals("read")
                && !(cause instanceof ClosedChannelException || cause instanceof FileSystemException);
    }

    private static String reason(IOException cause) {
        var message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }

    public Path file() {
        return file;
    }

    /// Whether the volume, or what this user may have of it, is full: the one failure that can end by itself.
    public boolean outOfSpace() {
        return outOfSpace;
    }

    /// Whether the disk failed to return bytes of the file, as it does at a bad sector.
    public boolean isReadError() {
        return readError;
    }

    /// For a caller that can do without the bytes of a bad sector.
    public void throwUnlessReadError() throws DiskException {
        if (!readError) {
            throw this;
        }
    }

    /// Whether a failure, or one of its causes, is of an fsync.
    public static boolean isFailedFsync(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof DiskException disk && disk.failedFsync) {
                return true;
            }
        }
        return false;
    }

    /// Whether a failure, or what it stems from, is a full volume.
    public static boolean isFull(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof DiskException disk) {
                return disk.outOfSpace();
            }
            if (at instanceof IOException io && FullDisk.says(io)) {
                return true;
            }
        }
        return false;
    }
}
