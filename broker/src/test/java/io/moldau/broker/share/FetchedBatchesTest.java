package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchedBatchesTest {

    /// Batches of ten records at these base offsets.
    @ParameterizedTest
    @CsvSource({"70, true", "70 80, true", "66 80, false", "70 81, false", "70 79, false", "70 80 91, false"})
    void batchesAreContiguousWithoutAGapOrAnOverlap(String baseOffsets, boolean contiguous) {
        var batches = new FetchedBatches(Stream.of(baseOffsets.split(" "))
                .map(Long::parseLong)
                .map(base -> new FetchedBatches.Batch(base, base + 9, false))
                .toList());

        assertThat(batches.areContiguous()).isEqualTo(contiguous);
    }
}
