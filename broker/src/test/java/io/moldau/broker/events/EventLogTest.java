package io.moldau.broker.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.runtime.CoordinatorMetrics;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.testing.MockTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventLogTest {

    private final MockTime time = new MockTime();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final List<String> lines = new ArrayList<>();
    private final EventLog log = new EventLog(time, timer, lines::add);

    @Test
    void aGroupInALoopDoesNotCrowdOutOthersAndIsNamed() {
        for (int i = 0; i < 1_000; i++) {
            log.write(new Event("Rebalance started", "looping"));
        }
        log.write(new Event("Rebalance started", "quiet").with("group", "quiet"));
        assertThat(lines).hasSize(EventLog.LINES_PER_SUBJECT + 1).endsWith("Rebalance started group=quiet");

        advance(61);

        assertThat(lines).endsWith("Log lines suppressed event=\"Rebalance started\" suppressed=980 mostOften=looping");
        log.write(new Event("Rebalance started", "looping"));
        assertThat(lines).endsWith("Rebalance started");
    }

    @Test
    void manySubjectsShareALimitAndAStopReportsTheRest() {
        for (int i = 0; i < 10_000; i++) {
            log.write(new Event("Topic created", "topic-" + i));
        }
        log.write(new Event("Broker fenced"));
        log.close();

        assertThat(lines)
                .hasSize(EventLog.LINES_PER_TITLE + 2)
                .endsWith("Broker fenced", "Log lines suppressed event=\"Topic created\" suppressed=9800");
    }

    @Test
    void clientsTextCannotPassForFurtherFields() {
        log.write(new Event("Group created").with("group", "a\" type=\\").with("member", "x".repeat(30_000)));

        assertThat(lines.getFirst())
                .startsWith("Group created group=\"a\\\" type=\\\\\" member=xxx")
                .hasSizeLessThan(600);
    }

    @Test
    void coordinatorsThatLoadTogetherShareALine() {
        var loads = new CoordinatorLoadLog(CoordinatorMetrics.NONE, log, time, timer);
        for (int partition = 0; partition < 50; partition++) {
            loads.shardLoaded(new TopicPartition("__consumer_offsets", partition), 2, partition * 1_000_000L);
        }

        advance(4);

        assertThat(lines)
                .containsExactly(
                        "Coordinators loaded topics=__consumer_offsets partitions=50 records=100 slowestMs=49");
    }

    private void advance(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
        timer.advanceTo(time.nanoseconds());
    }
}
