package io.moldau.broker.replica.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.fetch.CommonPrefix.Result;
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
                    search = search.after(search.next() < fork ? Result.SAME : Result.DIFFERENT);
                }
                assertThat(search.provenBelow()).isEqualTo(Math.max(5, fork));
                assertThat(comparisons).isLessThanOrEqualTo(fork == end ? 1 : 8);
            }
        }
    }

    @Test
    void whatTheLeaderHasDeletedCountsOnlyIfALaterBatchIsTheSame() {
        for (long leaderStart = 0; leaderStart <= 40; leaderStart++) {
            for (long fork = 0; fork <= 30; fork++) {
                var search = CommonPrefix.within(0, 30);
                while (!search.isFound()) {
                    long at = search.next();
                    search = search.after(
                            at < leaderStart ? Result.DELETED : at < fork ? Result.SAME : Result.DIFFERENT);
                }
                assertThat(search.provenBelow()).isEqualTo(fork > leaderStart ? fork : 0);
            }
        }
    }
}
