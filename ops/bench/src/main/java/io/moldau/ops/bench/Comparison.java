package io.moldau.ops.bench;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.node.Stage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/// Runs cells with each broker in turn, A B A B inside each cell, so that both meet the same neighbours on the machine.
/// Owned by one thread.
public final class Comparison {

    private final List<Stage> stages;
    private final Clock clock;
    private final DoubleSupplier loadAverage;
    private final Consumer<String> notes;

    /// @param stages Moldau's first
    /// @param notes is told how far it is
    public Comparison(List<Stage> stages, Clock clock, DoubleSupplier loadAverage, Consumer<String> notes) {
        this.stages = List.copyOf(stages);
        this.clock = clock;
        this.loadAverage = loadAverage;
        this.notes = notes;
    }

    /// @param conditions as the report is to tell them
    public Report run(Map<String, ?> conditions, List<Cell> cells, int rounds) throws InterruptedException {
        List<String> names = stages.stream().map(it -> it.subject().name()).toList();
        return new Report(conditions, names, cells, run(cells, rounds));
    }

    /// A cell that fails with one broker is not tried again with it; all else goes on. When the clock is stopped, it
    /// ends with what there is by then.
    List<Round> run(List<Cell> cells, int rounds) throws InterruptedException {
        List<Round> results = new ArrayList<>();
        for (Cell cell : cells) {
            Set<Integer> failed = new HashSet<>();
            for (int number = 1; number <= rounds; number++) {
                for (int subject = 0; subject < stages.size(); subject++) {
                    if (clock.isStopped()) {
                        return results;
                    }
                    if (!failed.contains(subject)) {
                        Round round = measure(cell, number, subject);
                        if (clock.isStopped()) {
                            return results;
                        }
                        results.add(round);
                        round.failure().ifPresent(_ -> failed.add(round.subject()));
                    }
                }
            }
            if (cell != cells.getLast()) {
                makeRoom();
            }
        }
        return results;
    }

    /// Hours of records would else fill the disk, and drive what others read out of the page cache.
    private void makeRoom() {
        try {
            boolean deleted = false;
            for (Stage stage : stages) {
                stage.endCell();
                deleted |= stage.deleteTopics();
            }
            if (deleted) {
                clock.pause(Stage.DELETED_AFTER);
            }
        } catch (IOException | BenchFailure e) {
            notes.accept("topics of earlier cells stay: " + e.getMessage());
        }
    }

    private Round measure(Cell cell, int number, int subject) throws InterruptedException {
        Stage stage = stages.get(subject);
        String who = cell.name() + ", round " + number + ", " + stage.subject().name();
        notes.accept(who);
        double load = loadAverage.getAsDouble();
        try {
            return new Round(
                    cell.name(), subject, number, load, cell.measure(stage).values(), Optional.empty());
        } catch (IOException | RuntimeException e) {
            // Whatever it is, it is in the report, and the other cells go on.
            String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
            if (!clock.isStopped()) {
                notes.accept(who + " failed: " + why);
            }
            return new Round(cell.name(), subject, number, load, Map.of(), Optional.of(why));
        }
    }
}
