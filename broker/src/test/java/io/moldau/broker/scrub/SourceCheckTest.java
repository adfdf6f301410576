package io.moldau.broker.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.scrub.SourceCheck.Replica;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceCheckTest {

    /// The corrupt range begins at offset 10.
    @ParameterizedTest
    @CsvSource({
        "50, 30, 30,  0, true",
        "50, 30, 29,  0, false",
        "50, 30,  0, 30, true",
        "50, 10,  0,  0, true",
        "30,  0, 50, 30, true",
        "29,  0, 50, 30, false",
        " 0,  0, 50, 10, true"
    })
    void eachLogMustHaveCompactedPastWhatTheOtherHasDropped(
            long cleaned, long expired, long sourceCleaned, long sourceExpired, boolean expected) {
        var log = new Replica(cleaned, expired);
        var source = new Replica(sourceCleaned, sourceExpired);

        assertThat(SourceCheck.isCompatible(log, source, 10)).isEqualTo(expected);
    }
}
