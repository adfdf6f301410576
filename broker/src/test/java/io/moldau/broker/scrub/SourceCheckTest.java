package io.moldau.broker.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.peer.PartitionClient.CompactionState;
import io.moldau.common.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceCheckTest {

    /// Offsets 10 to 19 are corrupt.
    @ParameterizedTest
    @CsvSource({
        "50, 30, NONE,                30,  0, USABLE",
        "50, 30, NONE,                29,  0, SOURCE_IS_BEHIND",
        "50, 10, NONE,                 0,  0, USABLE",
        "20,  0, NONE,                50, 30, USABLE",
        "19,  0, NONE,                50, 30, LOG_IS_BEHIND",
        "15,  0, NONE,                50, 15, USABLE",
        " 0,  0, NONE,                50, 10, USABLE",
        "50, 30, UNSUPPORTED_VERSION, -1, -1, USABLE",
        "50, 30, OFFSET_OUT_OF_RANGE, -1, -1, USABLE",
        "50, 30, FENCED_LEADER_EPOCH, -1, -1, UNKNOWN"
    })
    void bothLogsMustHaveCompactedPastWhatTheOtherHasDropped(
            long compacted,
            long expired,
            Errors error,
            long sourceCompacted,
            long sourceExpired,
            SourceCheck expected) {
        var log = new CompactionState(Errors.NONE, compacted, expired);
        var source = new CompactionState(error, sourceCompacted, sourceExpired);

        assertThat(SourceCheck.of(log, source, 10, 20)).isEqualTo(expected);
    }
}
