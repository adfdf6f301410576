package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DivergenceSearchTest {
    private static final long END = 1_000_000;

    /// Batches have ten records, and each read needs a download first.
    @ParameterizedTest
    @ValueSource(longs = {0, 10, 123_450, END - 10, END})
    void findsTheFirstBatchOfALaterEpochWithFewDownloads(long divergence) throws IOException {
        var downloads = new HashSet<Long>();
        DivergenceSearch.Batches batches = offset -> {
            long base = offset / 10 * 10;
            return downloads.add(base) ? null : new DivergenceSearch.Batch(base, base + 10, base < divergence ? 3 : 4);
        };
        var search = new DivergenceSearch(3, END);

        while (!search.advance(0, batches)) {
            assertThat(downloads).hasSizeLessThanOrEqualTo(divergence == END ? 1 : 20);
        }

        assertThat(search.result()).isEqualTo(divergence == END ? Long.MAX_VALUE : divergence);
    }
}
