package io.moldau.ops.bench.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.load.Traffic.Delivered;
import io.moldau.ops.bench.node.Nodes;
import io.moldau.ops.bench.node.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/// The list of cells, and the arithmetic of those on a cluster. No node is started.
class CellsTest {

    private static final Duration ROUND = Duration.ofSeconds(20);
    private static final Measure COST = Measure.less("processor time", "cpu-s/GB");
    private static final Optional<Usage> USED = Optional.of(new Usage(12, 2, 1_000, 1, 1));

    private final List<Cell> cells = Cells.all(List.of());

    @Test
    void everyCellHasAReadableNameOfItsOwn() {
        assertThat(cells)
                .extracting(Cell::title)
                .doesNotHaveDuplicates()
                .allMatch(it -> it.matches("[a-z][a-z0-9-]{3,}"));
        assertThat(cells)
                .filteredOn(it -> it.name().equals("P6"))
                .extracting(Cell::title)
                .containsExactly("produce-2000-partitions");
    }

    @Test
    void cellsThatShareNodesFollowEachOtherAndThoseWithManyPartitionsComeLast() {
        assertThat(cells).extracting(Cell::nodes).isSorted();
        assertThat(cells.stream().filter(it -> it.nodes() == Nodes.CLUSTER))
                .extracting(Cell::title)
                .startsWith("replicated")
                .endsWith("replicated-many", "replicated-idle");
    }

    @Test
    void aRateIsSustainedOnlyIfTheProducersAndTheConsumerKeepUp() {
        assertThat(delivered(1_000, 19.98, 1_000).percentOfOffered(ROUND)).isEqualTo(100);
        assertThat(delivered(600, 20, 1_000).percentOfOffered(ROUND)).isEqualTo(60);
        assertThat(delivered(1_000, 25, 1_000).percentOfOffered(ROUND)).isEqualTo(80);
    }

    @Test
    void onlyTheFirstMinuteCountsTheCompiler() {
        Delivered gigabyte = delivered(1_000, 20, 1_000);

        assertThat(TrafficCell.findings(gigabyte, ROUND, USED, Usage::workSeconds)
                        .values())
                .containsEntry(COST, 10.0)
                .containsEntry(Measure.SUSTAINED, 100.0);
        assertThat(TrafficCell.findings(gigabyte, ROUND, USED, Usage::cpuSeconds)
                        .ofFirstMinute()
                        .values())
                .containsEntry(Measure.less("first minute with JIT: processor time", "cpu-s/GB"), 12.0)
                .doesNotContainKey(COST);
    }

    @Test
    void throughputCountsUntilTheConsumerHasEverything() {
        Map<Measure, Double> values = TrafficCell.findings(delivered(1_000, 25, 0), ROUND, USED, Usage::workSeconds)
                .values();

        assertThat(values)
                .containsEntry(Measure.more("throughput", "MB/s"), 40.0)
                .doesNotContainKey(Measure.SUSTAINED);
    }

    @Test
    void aWarmUpEndsWhenTheCompilersAreKnownToBeQuiet() {
        Optional<Usage> little = Optional.of(new Usage(9, 0.2, 0, 0, 0));

        assertThat(WarmUp.isQuiet(little, 3, 5)).isTrue();
        assertThat(WarmUp.isQuiet(little, 1, 5)).isFalse();
        assertThat(WarmUp.isQuiet(Optional.empty(), 3, 5)).isFalse();
    }

    @Test
    void aWarmUpSpeedsUpOnlyWhileTheNodesKeepUp() {
        assertThat(WarmUp.nextSpeed(1, 100)).isEqualTo(2);
        assertThat(WarmUp.nextSpeed(4, 100)).isEqualTo(4);
        assertThat(WarmUp.nextSpeed(4, 60)).isEqualTo(2);
        assertThat(WarmUp.nextSpeed(1, 60)).isEqualTo(1);
    }

    /// Of requests of 1 MB.
    private static Delivered delivered(long requests, double seconds, double offered) {
        var sent = new Sent(requests, requests, requests * 1_000_000, requests, 20, new Histogram(3));
        return new Delivered(sent, seconds, offered, new Histogram(3));
    }
}
