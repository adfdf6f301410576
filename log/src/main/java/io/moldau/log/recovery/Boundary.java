package io.moldau.log.recovery;

/// A byte of a segment between two batches, and the offset that the next batch follows on.
record Boundary(int position, long offset) {}
