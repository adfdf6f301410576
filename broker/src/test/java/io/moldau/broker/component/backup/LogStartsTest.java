package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.metadata.message.CutResponse.Offsets;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogStartsTest {
    @Test
    void partitionsAtRiskComeFirstWithinABound() {
        var starts = new LogStarts(SavedCut.newBuilder()
                .addChains(
                        SavedChain.newBuilder().setPartition(0).setEndOffset(10).setCompleteMs(1))
                .addChains(
                        SavedChain.newBuilder().setPartition(1).setEndOffset(10).setCompleteMs(1))
                .addChains(SavedChain.newBuilder().setPartition(2).setEndOffset(10))
                .build());
        Target safe = target("safe", 0, 9, 1);
        Target exposed = target("exposed", 1, 10, 2);
        Target incomplete = target("incomplete", 2, 5, 3);
        Target large = target("large", 3, 1, LogStarts.MAX_URGENT_BYTES);
        Target state = target("__share_group_state", 4, 0, 2 * LogStarts.MAX_URGENT_BYTES);
        List<Target> all = List.of(safe, large, exposed, incomplete, state);

        assertThat(starts.urgent(all)).containsExactly(state, incomplete, exposed);
        assertThat(starts.inCopyOrder(all)).containsExactly(state, incomplete, exposed, large, safe);
        starts.noteOvertaken(safe);
        assertThat(starts.urgent(all)).containsExactly(state, safe, incomplete, exposed);
    }

    @Test
    void internalTopicsHaveNeitherGapsNorMissedOffsets() {
        var starts = new LogStarts(SavedCut.getDefaultInstance());
        for (String topic : List.of("__consumer_offsets", "__transaction_state", "__share_group_state")) {
            Target target = target(topic, 0, 5, 1);
            assertThat(LogStarts.allowsGap(target)).as(topic).isFalse();
            assertThat(starts.missedOffsets(
                            target, SavedChain.newBuilder().setStartOffset(5).build()))
                    .isZero();
        }
    }

    private static Target target(String topic, int partition, long start, long bytes) {
        return new Target(
                topic,
                1,
                Offsets.newBuilder()
                        .setPartition(partition)
                        .setStartOffset(start)
                        .setLogBytes(bytes)
                        .build());
    }
}
