package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.share.DeadLetters.Attempt;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.testing.MockTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// The retries of dead letters, and their hazard.
class DeadLetterBacklogTest {

    private static final Attempt FAILED = new DeadLetters.Failed("no\ntopic", null);

    private final MockTime time = new MockTime();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final List<Boolean> hazardChanges = new ArrayList<>();
    private final Hazards hazards = new Hazards((_, active) -> hazardChanges.add(active));
    private final DeadLetterHazards ofGroups = new DeadLetterHazards(hazards);
    private final List<List<DeadRecords>> attempts = new ArrayList<>();
    private final List<DeadRecords> archived = new ArrayList<>();
    private Supplier<CompletableFuture<Attempt>> outcome = () -> CompletableFuture.completedFuture(FAILED);

    private DeadLetterBacklog backlogOf(DeadRecords records) {
        var owner = new DeadLetterBacklog.Owner("g", this::write, archived::addAll, () -> {});
        var backlog = new DeadLetterBacklog(owner, ofGroups, time, timer, Runnable::run);
        backlog.add(List.of(records));
        return backlog;
    }

    private CompletableFuture<Attempt> write(List<DeadRecords> records) {
        attempts.add(records);
        return outcome.get();
    }

    private static DeadRecords dead(long first, long last) {
        return new DeadRecords(first, last, 1, true);
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            time.advanceMillis(100);
            timer.advanceTo(time.nanoseconds());
        }
    }

    @Test
    void oneLoopRetriesUntilTheWriteSucceeds() {
        DeadLetterBacklog backlog = backlogOf(dead(0, 0));
        backlog.add(List.of(dead(1, 1)));
        advanceSeconds(14);
        assertThat(hazards.all()).isEmpty();
        advanceSeconds(586);
        assertThat(attempts).hasSizeBetween(115, 130);
        assertThat(archived).isEmpty();
        assertThat(hazards.all().getFirst().subject()).isEqualTo("g");
        assertThat(hazards.all().getFirst().text()).contains("no?topic");

        outcome = () -> CompletableFuture.completedFuture(new DeadLetters.Done(1));
        advanceSeconds(6);
        assertThat(archived).containsExactly(dead(0, 0), dead(1, 1));
        assertThat(hazardChanges).containsExactly(true, false);
    }

    @Test
    void theEndOfADownloadStartsTheNextAttemptAtOnce() {
        List<CompletableFuture<Void>> downloads = new ArrayList<>();
        outcome = () -> {
            downloads.add(new CompletableFuture<>());
            return CompletableFuture.completedFuture(new DeadLetters.Failed("not yet", downloads.getLast()));
        };
        DeadLetterBacklog backlog = backlogOf(dead(0, 0));

        downloads.getFirst().complete(null);
        assertThat(attempts).hasSize(2);

        backlog.close();
        advanceSeconds(5);
        assertThat(attempts).hasSize(2);
        assertThat(downloads).allMatch(CompletableFuture::isDone);
    }

    @Test
    void anExceptionIsRetriedUntilTheLastPartitionOfTheGroupEnds() {
        outcome = () -> {
            throw new IllegalStateException("planted");
        };
        DeadLetterBacklog first = backlogOf(dead(0, 0));
        DeadLetterBacklog second = backlogOf(dead(0, 0));
        advanceSeconds(20);
        first.close();
        assertThat(hazards.all()).hasSize(1);
        second.close();
        attempts.clear();
        advanceSeconds(60);
        assertThat(hazards.all()).isEmpty();
        assertThat(attempts).isEmpty();
        assertThat(archived).isEmpty();
    }

    @Test
    void anAttemptArchivesOnlyWhatItHasWritten() {
        var running = new CompletableFuture<Attempt>();
        outcome = () -> running;
        backlogOf(dead(5, 9)).add(List.of(dead(0, 0)));
        outcome = CompletableFuture::new;
        running.complete(new DeadLetters.Done(6));
        assertThat(archived).containsExactly(dead(5, 6));
        assertThat(attempts.getLast()).containsExactly(dead(0, 0), dead(7, 9));
    }
}
