package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.time.SystemTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StepsTest {
    private final Steps steps = new Steps(Runnable::run, new SystemTime(), (_, _) -> {
        throw new AssertionError("No step pauses.");
    });
    private final List<CompletableFuture<Boolean>> started = new ArrayList<>();
    private final CompletableFuture<Void> all = steps.each(List.of(1, 2, 3), 2, _ -> {
        started.add(new CompletableFuture<>());
        return started.getLast();
    });

    @Test
    void aFreeLaneTakesTheNextItem() {
        assertThat(started).hasSize(2);
        started.get(1).complete(true);
        started.get(2).complete(true);
        assertThat(all).isNotDone();

        started.get(0).complete(true);
        assertThat(all).isCompleted();
    }

    @Test
    void aFailureStartsNoFurtherItemAndWaitsForTheRunningOnes() {
        started.get(0).completeExceptionally(Steps.passing("The store is down."));
        assertThat(all).isNotDone();

        started.get(1).complete(true);
        assertThat(started).hasSize(2);
        assertThat(all).isCompletedExceptionally();
    }
}
