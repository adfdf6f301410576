package io.moldau.broker.replica;

/// How a read treats the batches in a partition's files.
public enum ReadMode {
    /// All batches, without a copy or a checksum if this process wrote or verified them lately.
    PLAIN,
    /// As [#PLAIN], but begins after the batches that compaction has emptied. KafkaJS repeats a fetch forever if the
    /// response has only batches without records.
    SKIP_EMPTY,
    /// All batches, each verified against the log. For a backup or a repair, which keeps them for good and cannot
    /// verify their offsets and leader epochs itself.
    VERIFIED,
    /// As [#VERIFIED], for a reader that jumps about: the tier downloads little more than is wanted.
    SCATTERED
}
