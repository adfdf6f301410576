package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowStallTest {

    /// One character for each check, 10 s apart.
    @ParameterizedTest
    @CsvSource({"xxxx, ..xx", "xx.xx.xx, ........", "xxx.x.x, ..xxxxx", "xxx..xxx, ..xx...x"})
    void aHazardBeginsAndEndsOnlyWithALastingChange(String full, String expected) {
        var stall = new WindowStall();
        var raised = new StringBuilder();
        for (int i = 0; i < full.length(); i++) {
            stall.update(full.charAt(i) == 'x' ? WindowStall.Limit.RECORDS : null, TimeUnit.SECONDS.toNanos(10L * i));
            raised.append(stall.describe("g", new TopicPartition("t", 0)) == null ? '.' : 'x');
        }
        assertThat(raised).hasToString(expected);
    }
}
