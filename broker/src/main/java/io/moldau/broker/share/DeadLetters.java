package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Where groups keep what they could not process. Any thread.
public interface DeadLetters {

    /// Nobody keeps anything.
    DeadLetters NONE = new DeadLetters() {
        @Override
        public boolean isWanted(String groupId) {
            return false;
        }

        @Override
        public CompletableFuture<Void> write(String groupId, Partition from, List<DeadRecords> records) {
            return CompletableFuture.completedFuture(null);
        }
    };

    boolean isWanted(String groupId);

    /// Writes a letter for each record, one at least: after a crash there may be more.
    ///
    /// @return done when they are written, or cannot be; never fails
    CompletableFuture<Void> write(String groupId, Partition from, List<DeadRecords> records);
}
