package io.moldau.ops.bench;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Findings;
import io.moldau.ops.bench.cell.Measure;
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
        return run(conditions, cells, rounds, _ -> {});
    }

    /// A cell that fails with one broker is not tried again with it; all else goes on. When the clock is stopped, it
    /// ends with what there is by then.
    ///
    /// @param afterCell gets the results so far after each cell
    public Report run(Map<String, ?> conditions, List<Cell> cells, int rounds, Consumer<Report> afterCell)
            throws InterruptedException {
        List<String> names = stages.stream().map(it -> it.subject().name()).toList();
        var progress = new Progress(notes, clock, cells.size());
        List<Round> results = new ArrayList<>();
        for (int i = 0; i < cells.size() && !clock.isStopped(); i++) {
            Cell cell = cells.get(i);
            progress.begin(cell);
            if (i > 0) {
                makeRoom(cell);
            }
            run(cell, rounds, progress, results);
            afterCell.accept(new Report(conditions, names, cells, List.copyOf(results)));
        }
        return new Report(conditions, names, cells, results);
    }

    private void run(Cell cell, int rounds, Progress progress, List<Round> results) throws InterruptedException {
        List<Round> prepared = new ArrayList<>();
        for (int subject = 0; subject < stages.size() && !clock.isStopped(); subject++) {
            prepared.add(attempt(cell, 1, subject, "preparation", progress, cell::prepare));
        }
        Set<Integer> failed = new HashSet<>();
        for (int number = 1; number <= rounds; number++) {
            for (int subject = 0; subject < stages.size() && !clock.isStopped(); subject++) {
                if (failed.contains(subject)) {
                    continue;
                }
                Round round = prepared.get(subject);
                if (round.failure().isEmpty()) {
                    Round measured = attempt(
                            cell, number, subject, "round " + number + " of " + rounds, progress, cell::measure);
                    round = number == 1 ? measured.with(round.values()) : measured;
                }
                if (clock.isStopped()) {
                    return;
                }
                results.add(round);
                if (round.failure().isPresent()) {
                    failed.add(subject);
                }
            }
        }
    }

    /// Hours of records would else fill the disk, and drive what others read out of the page cache.
    private void makeRoom(Cell next) {
        boolean deleted = false;
        for (Stage stage : stages) {
            try {
                stage.keepOnly(next.nodes());
                stage.endCell();
                deleted |= stage.deleteTopics();
                if (deleted && stage == stages.getLast()) {
                    clock.pause(Stage.DELETED_AFTER);
                }
            } catch (IOException | BenchFailure e) {
                notes.accept("topics of earlier cells stay: " + e.getMessage());
            }
        }
    }

    private interface Step {
        Findings run(Stage stage) throws IOException, InterruptedException;
    }

    private Round attempt(Cell cell, int number, int subject, String what, Progress progress, Step step)
            throws InterruptedException {
        Stage stage = stages.get(subject);
        String who = what + ", " + stage.subject().name();
        progress.note(who);
        double load = loadAverage.getAsDouble();
        try {
            Map<Measure, Double> values = step.run(stage).values();
            progress.figures(values);
            return new Round(cell.name(), subject, number, load, values, Optional.empty());
        } catch (IOException | RuntimeException e) {
            // Whatever it is, it is in the report, and the other cells go on.
            String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
            if (!clock.isStopped()) {
                progress.note(who + " failed: " + why);
            }
            return new Round(cell.name(), subject, number, load, Map.of(), Optional.of(why));
        }
    }
}
