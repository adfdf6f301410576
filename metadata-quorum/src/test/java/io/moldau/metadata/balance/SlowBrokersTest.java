package io.moldau.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.image.BrokerMode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlowBrokersTest {

    private static final long FAST = 1_000;
    private static final long SLOW = 200_000;

    private final SlowBrokers brokers = new SlowBrokers();

    /// Lets every broker report so many times, and applies the decisions. Returns the brokers that are slow.
    private List<Integer> probe(LoadedCluster cluster, int times, long... micros) {
        for (int i = 0; i < times; i++) {
            for (int id = 0; id < micros.length; id++) {
                brokers.probed(id, micros[id], cluster.image().cluster());
            }
            brokers.changes(cluster.image().cluster(), BalanceMode.ON)
                    .forEach((id, slow) ->
                            cluster.replay(BrokerMode.DEFAULT.withSlow(slow).toRecord(id)));
        }
        return List.copyOf(cluster.image().cluster().modeMap().keySet());
    }

    @Test
    void singleSlowProbesDoNotCount() {
        var cluster = LoadedCluster.of(3);
        for (int i = 0; i < 10; i++) {
            probe(cluster, 1, FAST, FAST, FAST);
            assertThat(probe(cluster, 2, FAST, SLOW, FAST)).isEmpty();
        }
        assertThat(probe(cluster, 1, FAST, SLOW, FAST)).containsExactly(1);
    }

    @Test
    void nobodyIsSlowWhereAllAre() {
        assertThat(probe(LoadedCluster.of(3), 20, SLOW, 4 * SLOW, 2 * SLOW)).isEmpty();
    }

    @Test
    void atMostAThirdOfTheBrokersIsDemotedTheSlowestFirst() {
        var cluster = LoadedCluster.of(5);
        probe(cluster, 1, FAST, FAST, FAST, FAST, FAST);

        assertThat(probe(cluster, 20, FAST, FAST, FAST, SLOW, 2 * SLOW)).containsExactly(4);
    }

    @Test
    void aRelapseDoublesTheWaitForLeadership() {
        var cluster = LoadedCluster.of(3);
        probe(cluster, 4, FAST, FAST, SLOW);
        assertThat(probe(cluster, 4, FAST, FAST, FAST)).isEmpty();

        probe(cluster, 4, FAST, FAST, SLOW);

        assertThat(probe(cluster, 7, FAST, FAST, FAST)).containsExactly(2);
        assertThat(probe(cluster, 1, FAST, FAST, FAST)).isEmpty();
    }

    @Test
    void aModeThatMovesNoLeadersClearsTheFlag() {
        var cluster = LoadedCluster.of(3);
        probe(cluster, 4, FAST, FAST, SLOW);

        assertThat(brokers.changes(cluster.image().cluster(), BalanceMode.ADVISE))
                .containsExactly(Map.entry(2, false));
    }

    @Test
    void anUnregisteredBrokerLosesTheFlag() {
        var cluster =
                LoadedCluster.of(3).replay(BrokerMode.DEFAULT.withSlow(true).toRecord(7));

        assertThat(probe(cluster, 1, FAST, FAST, FAST)).isEmpty();
    }
}
