package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.retention.RetentionPolicy;
import io.moldau.metadata.message.SavedRange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ten pieces of 100 bytes, with the timestamps 0 to 9, at time 10.
class RetainedBytesTest {
    @ParameterizedTest
    @CsvSource({"-1, 250, 250", "-1, 5000, 900", "4, -1, 200", "4, 150, 150", "0, -1, 0", "100, -1, 900"})
    void onlyWhatBothLimitsKeepIsCounted(long retentionMs, long retentionBytes, long expected) throws Exception {
        List<SavedRange> pieces = IntStream.range(0, 10)
                .mapToObj(i ->
                        SavedRange.newBuilder().setBaseOffset(i).setBytes(100).build())
                .toList();
        var local = new RetentionPolicy(retentionMs, retentionBytes, true, 0);

        assertThat(RetainedBytes.of(pieces, local, SavedRange::getBaseOffset, 10))
                .isEqualTo(expected);
    }

    @Test
    void aTimestampThatRetentionDoesNotBelieveKeepsNothing() throws Exception {
        SavedRange piece = SavedRange.newBuilder().setBytes(100).build();
        var local = new RetentionPolicy(4, -1, true, 5);

        assertThat(RetainedBytes.of(List.of(piece, piece), local, _ -> 15, 10)).isEqualTo(100);
        assertThat(RetainedBytes.of(List.of(piece, piece), local, _ -> 16, 10)).isZero();
    }
}
