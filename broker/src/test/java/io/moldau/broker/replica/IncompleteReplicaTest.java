package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.TestMetadata;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When broker 1 stops reporting a log that a recovery has truncated at a corrupt batch.
class IncompleteReplicaTest {
    private static final TopicIdPartition ID = new TopicIdPartition(TestMetadata.id("t"), new TopicPartition("t", 0));

    private final TestMetadata metadata = TestMetadata.oneBroker();

    @Test
    void notWhileItIsOutOfSyncOrTheTopicIsUnknown() {
        assertThat(isSettled()).isFalse();

        metadata.topic("t").partition("t", 0, 2, List.of(1, 2), List.of(2));
        assertThat(isSettled()).isFalse();
    }

    @Test
    void onceItIsReassignedAndThePartitionHasALeader() {
        metadata.topic("t").partition("t", 0, -1, List.of(2), List.of(2));
        assertThat(isSettled()).isFalse();

        metadata.partition("t", 0, 2, List.of(2), List.of(2));
        assertThat(isSettled()).isTrue();
    }

    @Test
    void onceItsTopicIsDeletedForGood() {
        metadata.topic("t").partition("t", 0, 2, List.of(1, 2), List.of(2)).publish();
        metadata.removeTopic("t");

        assertThat(isSettled()).isTrue();
    }

    private boolean isSettled() {
        return LeaderlessReplicas.isSettled(ID, 1, metadata.publish().cache().image());
    }
}
