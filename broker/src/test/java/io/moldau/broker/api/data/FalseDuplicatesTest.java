package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AppendOutcome;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The topic was deleted as `old` at the time 1000.
class FalseDuplicatesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a new batch after one from before the deletion, new, 999, true",
        "a retry with the same timestamp, new, -1, false",
        "a retry that has the current time, new, 1001, false",
        "a retry across an undelete under the same name, old, 999, false"
    })
    void onlyABatchThatWasStoredUnderAnotherNameIsNoDuplicate(
            String what, String topic, long otherTimestamp, boolean expected) {
        var duplicate = new AppendOutcome.Duplicate(0, 0, -1, 0, otherTimestamp);

        assertThat(FalseDuplicates.isOfFormerName(duplicate, topic, Map.of("old", 1000L)))
                .isEqualTo(expected);
    }
}
