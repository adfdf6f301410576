package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PendingCallsTest {
    private final PendingCalls calls = new PendingCalls();

    @Test
    void aCallThatHangsAgesAlthoughOthersReturn() {
        var hung = calls.begin();

        assertThat(IntStream.range(0, 4).map(_ -> {
                    calls.begin().decrement();
                    return calls.tick();
                }))
                .containsExactly(0, 1, 2, 3);

        hung.decrement();
        assertThat(calls.tick()).isZero();
    }

    @Test
    void aDiskThatIsNeverIdleIsNotStalled() {
        var pending = calls.begin();
        for (int i = 0; i < 5; i++) {
            assertThat(calls.tick()).isZero();
            var next = calls.begin();
            pending.decrement();
            pending = next;
        }
    }
}
