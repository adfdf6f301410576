package io.moldau.log.piece;

import java.io.IOException;

/// A batch that was to be uploaded is corrupt.
public final class CorruptBatchException extends IOException {

    private static final long serialVersionUID = 1L;

    private final long offset;

    CorruptBatchException(long offset, String what) {
        super("the batch at offset " + offset + " " + what);
        this.offset = offset;
    }

    /// The first offset after the intact batches.
    public long offset() {
        return offset;
    }
}
