package io.moldau.broker.share;

import io.moldau.wire.record.DecompressionLimitException;

/// A work queue needs the keys or headers of a batch that this node cannot decompress.
final class OversizedBatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long nextOffset;

    OversizedBatchException(DecompressionLimitException cause, long nextOffset) {
        super(cause.getMessage(), cause);
        this.nextOffset = nextOffset;
    }

    /// The offset after the batch.
    long nextOffset() {
        return nextOffset;
    }
}
