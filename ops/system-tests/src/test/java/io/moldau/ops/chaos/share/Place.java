package io.moldau.ops.chaos.share;

/// Where a record lies in the topic.
record Place(int partition, long offset) {}
