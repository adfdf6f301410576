package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.MockTime;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProduceLatencyTest {

    private final MockTime time = new MockTime();
    private final ProduceLatency latency = new ProduceLatency(time);

    private void respondAfter(int millis) {
        long received = time.nanoseconds();
        time.advanceMillis(millis);
        latency.responded(received);
        time.advanceMillis(10);
    }

    @Test
    void theP95IgnoresRareOutliersAndNeedsTenSamples() {
        IntStream.range(0, 9).forEach(_ -> respondAfter(2));
        assertThat(latency.takeP95()).isZero();

        IntStream.range(0, 90).forEach(_ -> respondAfter(2));
        respondAfter(500);

        assertThat(latency.takeP95()).isEqualTo(2_000);
        assertThat(latency.takeP95()).isZero();
    }
}
