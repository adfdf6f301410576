package io.moldau.broker.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeThreadsTest {

    @Test
    void periodicWorkSharesWakeUpsAndPausesForHalfAnInterval() {
        assertThat(10_003 + NodeThreads.delayNanos(10_003, 1_000)).isEqualTo(11_000);
        assertThat(10_520 + NodeThreads.delayNanos(10_520, 500)).isEqualTo(11_000);
        assertThat(NodeThreads.delayNanos(10_990, 500)).isEqualTo(510);
        assertThat(NodeThreads.delayNanos(-900, 500)).isEqualTo(400);
    }
}
