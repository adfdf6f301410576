package io.moldau.ops.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Findings;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.bench.cell.Measure.Better;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReportTest {

    private static final Measure COST = new Measure("processor time", "cpu-s/GB", Better.LESS);
    private static final Measure RATE = new Measure("throughput", "MB/s", Better.MORE);
    private static final Measure OTHER = new Measure("JIT compiler", "cpu-s", Better.NEITHER);

    private record Named(String name, String description) implements Cell {
        @Override
        public Findings measure(Stage stage) {
            throw new AssertionError("nothing is measured here");
        }
    }

    @Test
    void theMedianIsTheOneInTheMiddleOrTheMeanOfTwo() {
        assertThat(new Series(List.of(9.0, 1.0, 2.0)).median()).isEqualTo(2);
        assertThat(new Series(List.of(9.0, 1.0, 2.0, 4.0)).median()).isEqualTo(3);
    }

    @Test
    void aRatioAboveOneMeansALead() {
        var two = new Series(List.of(2.0));
        var six = new Series(List.of(6.0));

        assertThat(two.lead(six, Better.LESS)).hasValue(3);
        assertThat(six.lead(two, Better.MORE)).hasValue(3);
        assertThat(two.lead(six, Better.MORE)).hasValue(2.0 / 6);
        assertThat(two.lead(six, Better.NEITHER)).isEmpty();
        assertThat(two.lead(new Series(List.of(0.0)), Better.LESS))
                .as("nothing can be divided by it")
                .isEmpty();
    }

    @Test
    void figuresOfAllRoundsMeetInTheTableAndInJson() {
        var report = new Report(
                Map.of("processors", 2),
                List.of("Moldau", "Other"),
                List.of(new Named("P1", "produce"), new Named("F1", "read")),
                List.of(
                        round("P1", 0, 1, Map.of(COST, 2.0)),
                        round("P1", 1, 1, Map.of(COST, 9.0)),
                        round("P1", 0, 2, Map.of(COST, 4.0)),
                        round("P1", 1, 2, Map.of(COST, 6.0)),
                        round("P1", 0, 3, Map.of(COST, 3.0, OTHER, 0.5)),
                        round("P1", 1, 3, Map.of(COST, 7.5)),
                        round("F1", 0, 1, Map.of(RATE, 1234.0)),
                        new Round("F1", 1, 1, 0.5, Map.of(), Optional.of("it has ended"))));

        assertThat(report.table().lines().map(line -> line.replaceAll(" {2,}", "|")))
                .contains(
                        "cell|measure|unit|Moldau|Other|ratio",
                        "produce|processor time|cpu-s/GB|3.00 [2.00..4.00]|7.50 [6.00..9.00]|2.50",
                        "produce|JIT compiler|cpu-s|0.500|-|-",
                        "read-large|throughput|MB/s|1234|-|-",
                        "produce (P1)|produce",
                        "read-large failed with Other: it has ended");
        assertThat(report.isComplete()).isFalse();
        assertThat(Json.line(report.json()))
                .contains("\"moldau\":\"Moldau\",\"peer\":\"Other\"")
                .contains("\"better\":\"less\"", "\"ratio\":2.5", "\"ratio\":null")
                .contains("\"broker\":\"peer\",\"round\":1,\"loadAverage\":0.5,\"failure\":\"it has ended\"");
    }

    @Test
    void aRateThatWasNotSustainedIsReported() {
        Measure first = Measure.SUSTAINED.ofFirstMinute();
        var report = new Report(
                Map.of(),
                List.of("Moldau", "Other"),
                List.of(new Named("C3", "three nodes")),
                List.of(
                        round("C3", 0, 1, Map.of(Measure.SUSTAINED, 99.5, first, 100.0)),
                        round("C3", 1, 1, Map.of(Measure.SUSTAINED, 100.0, first, 40.0)),
                        round("C3", 0, 2, Map.of(Measure.SUSTAINED, 100.0)),
                        round("C3", 1, 2, Map.of(Measure.SUSTAINED, 80.0))));

        assertThat(report.table())
                .contains("replicated-produce-only: Other did not sustain the rate in 1 of 2 rounds")
                .contains("Other did not sustain the rate in its first minute")
                .doesNotContain("Moldau did not sustain");
        assertThat(Json.line(report.json()))
                .contains("\"name\":\"C3\",\"title\":\"replicated-produce-only\"", "\"firstMinute\":true")
                .containsOnlyOnce("\"sustained\":false");
    }

    private static Round round(String cell, int subject, int number, Map<Measure, Double> values) {
        return new Round(cell, subject, number, 0.5, values, Optional.empty());
    }
}
