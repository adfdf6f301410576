package io.moldau.broker.replica.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommonPrefixTest {

    @Test
    void findsEveryOffsetAtWhichLogsCanBeginToDiffer() {
        for (long end = 5; end <= 70; end++) {
            for (long fork = 0; fork <= end; fork++) {
                var search = CommonPrefix.within(5, end);
                int comparisons = 0;
                for (; !search.isFound(); comparisons++) {
                    assertThat(search.next()).isBetween(5L, end - 1);
                    search = search.after(search.next() < fork);
                }
                assertThat(search.agreedBelow()).isEqualTo(Math.max(5, fork));
                assertThat(comparisons).isLessThanOrEqualTo(fork == end ? 1 : 8);
            }
        }
    }
}
