package io.moldau.broker.replica;

import static io.moldau.broker.replica.RejectedSequences.KEPT_NANOS;
import static io.moldau.broker.replica.RejectedSequences.MOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.RejectedSequences.Place;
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
    @CsvSource({
        "5, 6, BEHIND_REJECTED",
        "5, 5, RETRY",
        "5, 4, RETRY",
        "2147483640, 3, BEHIND_REJECTED",
        "3, 2147483640, RETRY"
    })
    void onlyALaterSequenceOvertakes(int rejected, int next, Place place) {
        sequences.rejected(7, 0, NAME, rejected, 0);

        assertThat(sequences.placeOf(7, 0, PARTITION, next, 0)).isEqualTo(place);
    }

    @Test
    void aLowerSequenceOfTheNextEpochIsNoRetry() {
        sequences.rejected(7, 0, PARTITION.topicPartition(), 500, 0);

        assertThat(sequences.placeOf(7, 1, PARTITION, 1, 0)).isEqualTo(Place.UNKNOWN);
    }

    @Test
    void batchesBehindARetryPassUntilTheNextRejection() {
        sequences.rejected(7, 0, NAME, 5, 0);

        assertThat(sequences.placeOf(7, 0, PARTITION, 5, 0)).isEqualTo(Place.RETRY);
        assertThat(sequences.placeOf(7, 0, PARTITION, 6, 0)).isEqualTo(Place.RETRY);
        sequences.rejected(7, 0, PARTITION.topicId(), NAME.partition(), 6, 0);
        assertThat(sequences.placeOf(7, 0, PARTITION, 7, 0)).isEqualTo(Place.BEHIND_REJECTED);
    }

    @Test
    void aRejectionOfAnUnknownTopicIdCountsOnceTheTopicExists() {
        sequences.rejected(7, 0, PARTITION.topicId(), NAME.partition(), 0, 0);

        assertThat(sequences.placeOf(8, 0, PARTITION, 1, 0)).isEqualTo(Place.UNKNOWN);
        assertThat(sequences.placeOf(7, 0, PARTITION, 1, 0)).isEqualTo(Place.BEHIND_REJECTED);
    }

    @Test
    void topicsWithTheSameHashCodeAreKeptApart() {
        var first = new TopicIdPartition(new Uuid(5, 1), new TopicPartition("Aa", 0));
        var second = new TopicIdPartition(new Uuid(5, 2), new TopicPartition("BB", 0));
        sequences.rejected(7, 0, first.topicPartition(), 0, 0);

        assertThat(sequences.placeOf(7, 0, second, 1, 0)).isEqualTo(Place.UNKNOWN);
        assertThat(sequences.placeOf(7, 0, first, 1, 0)).isEqualTo(Place.BEHIND_REJECTED);
    }

    @Test
    void rejectionsExpire() {
        sequences.rejected(7, 0, NAME, 0, 0);
        sequences.rejected(8, 0, NAME, 0, 1);

        assertThat(sequences.placeOf(7, 0, PARTITION, 1, KEPT_NANOS)).isEqualTo(Place.UNKNOWN);
        assertThat(sequences.any(KEPT_NANOS)).isTrue();
        assertThat(sequences.any(KEPT_NANOS + 1)).isFalse();
        assertThat(sequences.size()).isZero();
    }

    @Test
    void theOldestAreEvicted() {
        for (int producer = 0; producer <= MOST; producer++) {
            sequences.rejected(producer, 0, NAME, 0, 0);
        }

        assertThat(sequences.size()).isEqualTo(MOST);
        assertThat(sequences.hasSpace()).isFalse();
        assertThat(sequences.placeOf(0, 0, PARTITION, 1, 0)).isEqualTo(Place.UNKNOWN);
        assertThat(sequences.placeOf(1, 0, PARTITION, 1, 0)).isEqualTo(Place.BEHIND_REJECTED);
    }
}
