package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.common.hazard.Hazards;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Keeps dead letters in memory, if a test wants any.
public final class KeptLetters implements DeadLetters {

    public volatile boolean isWanted;
    public volatile boolean isBlocked;
    private final DeadLetterHazards hazards = new DeadLetterHazards(new Hazards());
    private final List<DeadRecords> kept = new ArrayList<>();
    private int blockedAttempts;

    @Override
    public boolean isWanted(String groupId) {
        return isWanted;
    }

    @Override
    public CompletableFuture<Attempt> write(String groupId, Partition from, List<DeadRecords> records) {
        return CompletableFuture.supplyAsync(() -> isBlocked ? reject() : keep(records));
    }

    @Override
    public DeadLetterHazards hazards() {
        return hazards;
    }

    private synchronized Attempt reject() {
        blockedAttempts++;
        return new Failed("blocked", null);
    }

    public synchronized int blockedAttempts() {
        return blockedAttempts;
    }

    private synchronized Attempt keep(List<DeadRecords> records) {
        kept.addAll(records);
        return new Done(records.getLast().last());
    }

    public synchronized List<DeadRecords> kept() {
        return List.copyOf(kept);
    }
}
