package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.message.ControllerStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentLogsTest {

    @Test
    void aSurvivorThatMissesAResponseStillCountsForSomeSeconds() {
        var survivor = new PeerAddress("one", 9093);
        var empty = new PeerAddress("two", 9093);
        var withLog = ControllerStatus.newBuilder().setHasLog(true).build();
        var silence = new Survey(Map.of(), List.of(), List.of(survivor, empty));
        var recent = new RecentLogs();
        recent.complete(
                new Survey(
                        Map.of(survivor, withLog, empty, ControllerStatus.getDefaultInstance()), List.of(), List.of()),
                0);

        assertThat(recent.complete(silence, TimeUnit.SECONDS.toNanos(2)))
                .isEqualTo(new Survey(Map.of(survivor, withLog), List.of(), List.of(empty)));
        assertThat(recent.complete(silence, TimeUnit.SECONDS.toNanos(11))).isEqualTo(silence);
    }
}
