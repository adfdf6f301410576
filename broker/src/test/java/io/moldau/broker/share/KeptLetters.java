package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Keeps dead letters in memory, if a test wants any.
public final class KeptLetters implements DeadLetters {

    public volatile boolean isWanted;
    private final List<DeadRecords> kept = new ArrayList<>();

    @Override
    public boolean isWanted(String groupId) {
        return isWanted;
    }

    @Override
    public CompletableFuture<Void> write(String groupId, Partition from, List<DeadRecords> records) {
        return CompletableFuture.runAsync(() -> keep(records));
    }

    private synchronized void keep(List<DeadRecords> records) {
        kept.addAll(records);
    }

    public synchronized List<DeadRecords> kept() {
        return List.copyOf(kept);
    }
}
