package io.moldau.ops.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.time.SystemTime;
import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Findings;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.node.CommandSubject;
import io.moldau.ops.bench.node.PortFinder;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Stage.Effort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Who is measured when. No cell here starts a node.
class ComparisonTest {

    private final List<String> measured = new ArrayList<>();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Clock clock = new Clock(new SystemTime(), stopped::get);
    private final List<Stage> stages = Stream.of("A", "B")
            .map(name -> new Stage(
                    new CommandSubject(name, "never run", ""),
                    Path.of("never made"),
                    new PortFinder(0),
                    clock,
                    new Effort(Duration.ofSeconds(1), 1)))
            .toList();

    private final class Noted implements Cell {
        private final String name;
        private final String failsWith;

        private Noted(String name, String failsWith) {
            this.name = name;
            this.failsWith = failsWith;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public String description() {
            return "";
        }

        @Override
        public Findings measure(Stage stage) {
            String who = stage.subject().name();
            measured.add(name + who);
            if (failsWith.equals(who)) {
                throw new BenchFailure("no luck");
            }
            return new Findings().put(Measure.less("cost", "s"), measured.size());
        }
    }

    private Report run(Cell... cells) throws InterruptedException {
        return new Comparison(stages, clock, () -> 0.5, _ -> {}).run(Map.of(), List.of(cells), 3);
    }

    @Test
    void bothTakeTurnsInsideEachCell() throws Exception {
        Report report = run(new Noted("x", ""), new Noted("y", ""));

        assertThat(measured).containsExactly("xA", "xB", "xA", "xB", "xA", "xB", "yA", "yB", "yA", "yB", "yA", "yB");
        assertThat(report.rounds()).extracting(Round::loadAverage).containsOnly(0.5);
        assertThat(report.isComplete()).isTrue();
    }

    @Test
    void whatFailsIsNotTriedAgainAndStopsNothingElse() throws Exception {
        Report report = run(new Noted("x", "A"), new Noted("y", ""));

        assertThat(measured).containsExactly("xA", "xB", "xB", "xB", "yA", "yB", "yA", "yB", "yA", "yB");
        assertThat(report.isComplete()).isFalse();
        assertThat(report.table()).contains("x failed with A: no luck");
    }

    private record Prepared(Noted cell, List<String> steps, String failsWith) implements Cell {
        @Override
        public String name() {
            return cell.name();
        }

        @Override
        public String description() {
            return "";
        }

        @Override
        public Findings prepare(Stage stage) {
            steps.add("warm" + stage.subject().name());
            if (failsWith.equals(stage.subject().name())) {
                throw new BenchFailure("does not start");
            }
            return new Findings().put(Measure.told("warm-up", "s"), 7);
        }

        @Override
        public Findings measure(Stage stage) {
            return cell.measure(stage);
        }
    }

    @Test
    void bothAreWarmBeforeEitherIsMeasured() throws Exception {
        Report report = run(new Prepared(new Noted("x", ""), measured, ""));

        assertThat(measured).startsWith("warmA", "warmB", "xA", "xB");
        assertThat(report.rounds()).extracting(it -> it.values().size()).containsExactly(2, 2, 1, 1, 1, 1);
    }

    @Test
    void aBrokerThatCannotBePreparedIsNotMeasured() throws Exception {
        Report report = run(new Prepared(new Noted("x", ""), measured, "B"));

        assertThat(measured).containsExactly("warmA", "warmB", "xA", "xA", "xA");
        assertThat(report.table()).containsOnlyOnce("x failed with B: does not start");
    }

    @Test
    void resultsAndProgressComeWhileItRuns() throws Exception {
        List<Report> saved = new ArrayList<>();
        List<String> notes = new ArrayList<>();

        new Comparison(stages, clock, () -> 0.5, notes::add)
                .run(Map.of(), List.of(new Noted("x", ""), new Noted("y", "")), 2, saved::add);

        assertThat(saved).extracting(it -> it.rounds().size()).containsExactly(4, 8);
        assertThat(notes)
                .anyMatch(it -> it.endsWith("cell 2 of 2, y, round 1 of 2, B"))
                .contains("  cost 8.00 s");
    }

    @Test
    void whenStoppedItTellsWhatThereIs() throws Exception {
        var stopping = new Cell() {
            @Override
            public String name() {
                return "stopping";
            }

            @Override
            public String description() {
                return "";
            }

            @Override
            public Findings measure(Stage stage) {
                stopped.set(true);
                throw new BenchFailure("stopped");
            }
        };

        Report report = run(new Noted("x", ""), stopping, new Noted("y", ""));

        assertThat(measured).hasSize(6).allMatch(it -> it.startsWith("x"));
        assertThat(report.rounds()).hasSize(6);
        assertThat(report.isComplete()).isFalse();
    }
}
