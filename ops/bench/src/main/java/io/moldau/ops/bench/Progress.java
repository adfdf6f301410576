package io.moldau.ops.bench;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.bench.load.Clock;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Shows how far a comparison is, and the main figures of each round. Owned by one thread.
final class Progress {

    private static final int SHOWN_FIGURES = 6;

    private final Consumer<String> notes;
    private final Clock clock;
    private final int cells;
    private final long began;
    private int number;
    private String title = "";

    Progress(Consumer<String> notes, Clock clock, int cells) {
        this.notes = notes;
        this.clock = clock;
        this.cells = cells;
        this.began = clock.nanos();
    }

    void begin(Cell cell) {
        number++;
        title = cell.title();
    }

    void note(String text) {
        long seconds = (long) clock.secondsSince(began);
        notes.accept(String.format(
                Locale.ROOT, "%d:%02d cell %d of %d, %s, %s", seconds / 60, seconds % 60, number, cells, title, text));
    }

    void figures(Map<Measure, Double> values) {
        if (!values.keySet().stream().allMatch(Measure::isOfFirstMinute)) {
            notes.accept(values.entrySet().stream()
                    .filter(it -> !it.getKey().isOfFirstMinute())
                    .limit(SHOWN_FIGURES)
                    .map(it -> (it.getKey().name() + " " + Report.number(it.getValue()) + " "
                                    + it.getKey().unit())
                            .strip())
                    .collect(Collectors.joining("; ", "  ", "")));
        }
    }
}
