package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Where groups keep what they could not process. Any thread.
public interface DeadLetters {

    /// The outcome of one attempt to write dead letters.
    sealed interface Attempt {}

    /// The records up to this offset may be archived.
    record Done(long lastOffset) implements Attempt {}

    /// @param reason the cause and its remedy, for an operator
    /// @param download null unless the original records are in tiered storage. It completes when another attempt
    ///     may find them, and the caller completes it if it stops waiting
    record Failed(String reason, @Nullable CompletableFuture<Void> download) implements Attempt {}

    boolean isWanted(String groupId);

    /// Makes one attempt for the first records, with a deadline. May wait for the disk.
    ///
    /// @param records in the order of offsets; not empty
    CompletableFuture<Attempt> write(String groupId, Partition from, List<DeadRecords> records);

    DeadLetterHazards hazards();
}
