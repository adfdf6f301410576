package io.moldau.ops.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BalanceFindingsTest {

    @Test
    void blockedDrainsSlowBrokersAndAdviceAreFound() {
        var metrics = new Scraped("""
                moldau_balance_mode{mode="advise"} 1
                moldau_balance_planned_moves 3
                moldau_balance_blocked_replicas 2
                moldau_balance_slow_brokers 1
                """);

        assertThat(BalanceFindings.of(metrics))
                .extracting(Finding::text)
                .containsExactly(
                        "2 replicas cannot leave a draining broker.",
                        "The balancer has taken leadership from 1 broker with a slow disk.",
                        "The brokers are uneven: the balancer advises 3 moves.");
    }

    @Test
    void movesThatTheBalancerWillMakeAreNoFinding() {
        assertThat(BalanceFindings.of(
                        new Scraped("moldau_balance_mode{mode=\"on\"} 1\nmoldau_balance_planned_moves 3\n")))
                .isEmpty();
    }
}
