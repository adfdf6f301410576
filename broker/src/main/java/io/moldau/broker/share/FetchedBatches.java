package io.moldau.broker.share;

import java.util.ArrayList;
import java.util.List;

/// Where the record batches lie that were read from a log, and which of them are not for consumers.
///
/// @param batches in the order of the log, at least one
public record FetchedBatches(List<Batch> batches) {

    /// @param hidden holds markers, or records of an aborted transaction that the group must not see
    public record Batch(long first, long last, boolean hidden) {}

    public FetchedBatches {
        batches = List.copyOf(batches);
    }

    long first() {
        return batches.getFirst().first();
    }

    long last() {
        return batches.getLast().last();
    }

    /// Whether each batch begins where the previous one ends.
    boolean areContiguous() {
        long next = first();
        for (Batch batch : batches) {
            if (batch.first() != next) {
                return false;
            }
            next = batch.last() + 1;
        }
        return true;
    }

    /// The end of the batch that `offset` is in, or `offset` itself if it is in none.
    long endOfBatchAt(long offset) {
        for (Batch batch : batches) {
            if (batch.last() >= offset) {
                return batch.first() <= offset ? batch.last() : offset;
            }
        }
        return offset;
    }

    /// Cuts records of one delivery where batches begin, so that no part but the last has fewer than `size`. Members
    /// acknowledge part by part.
    List<AcquiredRecords> cut(AcquiredRecords whole, int size) {
        if (whole.last() - whole.first() + 1 <= size) {
            return List.of(whole);
        }
        var parts = new ArrayList<AcquiredRecords>();
        long from = whole.first();
        for (Batch batch : batches) {
            if (batch.first() > whole.last()) {
                break;
            }
            if (batch.first() - from >= size) {
                parts.add(new AcquiredRecords(from, batch.first() - 1, whole.deliveryCount()));
                from = batch.first();
            }
        }
        parts.add(new AcquiredRecords(from, whole.last(), whole.deliveryCount()));
        return parts;
    }
}
