package io.moldau.broker.component.backup;

import static io.moldau.broker.component.backup.PartitionFaultsTest.id;
import static io.moldau.broker.component.backup.PartitionFaultsTest.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedStalePartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StaleChainsTest {
    private static final String SHARES = "__share_group_state";
    private static final SavedCut PREVIOUS = SavedCut.newBuilder()
            .addChains(chain("t", 10))
            .addChains(chain(SHARES, 10))
            .build();

    @Test
    void theChainThatReachesFurtherIsKept() {
        assertThat(choose("t", null)).isEqualTo(chain("t", 10));
        assertThat(choose("t", chain("t", 9))).isEqualTo(chain("t", 10));
        assertThat(choose("t", chain("t", 11))).isEqualTo(chain("t", 11));
        assertThat(choose("new", null).getEndOffset()).isZero();
    }

    @Test
    void anInternalTopicKeepsThePreviousChainWhole() {
        assertThat(choose(SHARES, chain(SHARES, 11))).isEqualTo(chain(SHARES, 10));
        assertThat(startIfTheLogStartsAt(SHARES, 4)).isZero();
    }

    @Test
    void whatTheClusterHasDeletedIsLeftOut() {
        assertThat(startIfTheLogStartsAt("t", 4)).isEqualTo(4);
        assertThat(startIfTheLogStartsAt("t", 40)).isEqualTo(10);
    }

    @Test
    void aChainFromBeforeAFullBackupIsKeptButNeverContinued() {
        SavedCut cut = PREVIOUS;
        for (int backup = 0; backup < 2; backup++) {
            var choice = new StaleChains(cut, 7).choose(target("t", 1), stale("t"), null);
            cut = SavedCut.newBuilder()
                    .setFull(7)
                    .addChains(choice.chain())
                    .addStale(choice.partition())
                    .build();

            assertThat(choice.chain()).isEqualTo(chain("t", 10));
            assertThat(StaleChains.continuable(cut, 7)).isEmpty();
        }
    }

    @Test
    void anotherHistorysChainMustNotStartLaterThanTheOwn() {
        var own = new StaleChains(PREVIOUS, 0).choose(target("t", 1), stale("t"), null);
        SavedChain longer = chain("t", 20);
        SavedChain later = longer.toBuilder().setStartOffset(18).build();

        assertThat(StaleChains.further(own, target("t", 1), longer).chain()).isEqualTo(longer);
        assertThat(StaleChains.further(own, target("t", 1), later)).isEqualTo(own);
    }

    private static long startIfTheLogStartsAt(String topic, long start) {
        var target = new Target(
                topic,
                1,
                target(topic, 1).offsets().toBuilder().setStartOffset(start).build());
        return new StaleChains(PREVIOUS, 0)
                .choose(target, stale(topic), null)
                .chain()
                .getStartOffset();
    }

    private static SavedChain choose(String topic, @Nullable SavedChain copied) {
        var choice = new StaleChains(PREVIOUS, 0).choose(target(topic, 1), stale(topic), copied);
        assertThat(choice.partition().getSuperseded()).isFalse();
        return choice.chain();
    }

    private static SavedStalePartition stale(String topic) {
        return SavedStalePartition.newBuilder().setTopicId(id(topic)).build();
    }

    private static SavedChain chain(String topic, long end) {
        return SavedChain.newBuilder().setTopicId(id(topic)).setEndOffset(end).build();
    }
}
