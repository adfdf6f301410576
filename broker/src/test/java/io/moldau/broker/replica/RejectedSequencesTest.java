package io.moldau.broker.replica;

import static io.moldau.broker.replica.RejectedSequences.KEPT_NANOS;
import static io.moldau.broker.replica.RejectedSequences.MOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejectedSequencesTest {

    private static final TopicPartition NAME = new TopicPartition("t", 3);
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(5, 9), NAME);

    private final RejectedSequences sequences = new RejectedSequences();

    @ParameterizedTest
    @CsvSource({"5, 6, true", "5, 5, false", "5, 4, false", "2147483640, 3, true", "3, 2147483640, false"})
    void onlyALaterSequenceOvertakes(int rejected, int next, boolean overtakes) {
        sequences.rejected(7, NAME, rejected, 0);

        assertThat(sequences.overtakes(7, PARTITION, next, 0)).isEqualTo(overtakes);
        assertThat(sequences.size()).isZero();
    }

    @Test
    void aRejectionOfAnUnknownTopicIdCountsOnceTheTopicExists() {
        sequences.rejected(7, PARTITION.topicId(), NAME.partition(), 0, 0);

        assertThat(sequences.overtakes(8, PARTITION, 1, 0)).isFalse();
        assertThat(sequences.overtakes(7, PARTITION, 1, 0)).isTrue();
    }

    @Test
    void topicsWithTheSameHashCodeAreKeptApart() {
        var first = new TopicIdPartition(new Uuid(5, 1), new TopicPartition("Aa", 0));
        var second = new TopicIdPartition(new Uuid(5, 2), new TopicPartition("BB", 0));
        sequences.rejected(7, first.topicPartition(), 0, 0);

        assertThat(sequences.overtakes(7, second, 1, 0)).isFalse();
        assertThat(sequences.overtakes(7, first, 1, 0)).isTrue();
    }

    @Test
    void rejectionsExpire() {
        sequences.rejected(7, NAME, 0, 0);
        sequences.rejected(8, NAME, 0, 1);

        assertThat(sequences.overtakes(7, PARTITION, 1, KEPT_NANOS)).isFalse();
        assertThat(sequences.any(KEPT_NANOS)).isTrue();
        assertThat(sequences.any(KEPT_NANOS + 1)).isFalse();
        assertThat(sequences.size()).isZero();
    }

    @Test
    void theOldestAreEvicted() {
        for (int producer = 0; producer <= MOST; producer++) {
            sequences.rejected(producer, NAME, 0, 0);
        }

        assertThat(sequences.size()).isEqualTo(MOST);
        assertThat(sequences.overtakes(0, PARTITION, 1, 0)).isFalse();
        assertThat(sequences.overtakes(1, PARTITION, 1, 0)).isTrue();
    }
}
