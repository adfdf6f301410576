package io.moldau.ops.adopt;

import static io.moldau.ops.adopt.KafkaFiles.CLUSTER;
import static io.moldau.ops.adopt.KafkaFiles.DIRECTORY;
import static io.moldau.ops.adopt.KafkaFiles.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.ops.adopt.kraft.AbortTransactionRecord;
import io.moldau.ops.adopt.kraft.BeginTransactionRecord;
import io.moldau.ops.adopt.kraft.ClearElrRecord;
import io.moldau.ops.adopt.kraft.ConfigRecord;
import io.moldau.ops.adopt.kraft.DelegationTokenRecord;
import io.moldau.ops.adopt.kraft.EndTransactionRecord;
import io.moldau.ops.adopt.kraft.PartitionChangeRecord;
import io.moldau.ops.adopt.kraft.PartitionRecord;
import io.moldau.ops.adopt.kraft.RemoveDelegationTokenRecord;
import io.moldau.ops.adopt.kraft.TopicRecord;
import io.moldau.wire.protocol.Message;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class KraftReplayTest {

    private static MetadataImage replay(Message... records) {
        var replay = new KraftReplay(CLUSTER, new Findings());
        replay.accept(new TopicRecord().setName("orders").setTopicId(ORDERS));
        replay.accept(new PartitionRecord()
                .setTopicId(ORDERS)
                .setPartitionId(0)
                .setReplicas(List.of(1, 2, 3))
                .setIsr(List.of(1, 2, 3))
                .setLeader(1)
                .setLeaderEpoch(10)
                .setPartitionEpoch(20));
        List.of(records).forEach(replay::accept);
        return replay.finish(100);
    }

    private static PartitionRegistration partition(Message... records) {
        return Objects.requireNonNull(replay(records).topics().partition(ORDERS, 0));
    }

    private static PartitionChangeRecord change() {
        return new PartitionChangeRecord().setTopicId(ORDERS).setPartitionId(0);
    }

    @Test
    void onlyAChangeThatNamesALeaderRaisesTheLeaderEpoch() {
        var partition = partition(change().setIsr(List.of(2, 3)), change().setLeader(2));
        assertThat(partition.isr()).containsExactly(2, 3);
        assertThat(partition.hasLeader()).isFalse();
        // Each count includes the change that removes the leader.
        assertThat(partition.leaderEpoch()).isEqualTo(12);
        assertThat(partition.partitionEpoch()).isEqualTo(23);
    }

    @Test
    void reservedDirectoriesAreTranslated() {
        assertThat(partition(change().setDirectories(List.of(new Uuid(0, 1), new Uuid(0, 2), DIRECTORY)))
                        .directories())
                .containsExactly(Uuid.ZERO, PartitionRegistration.LOST, DIRECTORY);
        assertThat(partition(change().setReplicas(List.of(1, 2, 3, 4))).directories())
                .hasSize(4)
                .containsOnly(Uuid.ZERO);
    }

    @Test
    void eligibleLeadersAreClearedForOneTopicOrAll() {
        var eligible = change().setIsr(List.of(1)).setEligibleLeaderReplicas(List.of(2));
        assertThat(partition(eligible, new ClearElrRecord().setTopicName("other"))
                        .elr())
                .containsExactly(2);
        assertThat(partition(eligible, new ClearElrRecord().setTopicName("orders"))
                        .elr())
                .isEmpty();
        assertThat(partition(eligible, new ClearElrRecord().setTopicName("")).elr())
                .isEmpty();
    }

    @Test
    void aTransactionCountsOnlyIfItEnds() {
        var begin = new BeginTransactionRecord();
        var shrink = change().setIsr(List.of(1));
        assertThat(partition(begin, shrink, new EndTransactionRecord()).isr()).hasSize(1);
        assertThat(partition(begin, shrink, new AbortTransactionRecord()).isr()).hasSize(3);
        assertThat(partition(begin, shrink).isr()).hasSize(3);
    }

    @Test
    void tokensAndSettingsOfGroupsAndClientMetricsAreKept() {
        MetadataImage image = replay(
                new DelegationTokenRecord()
                        .setTokenId("kept")
                        .setOwner("User:a")
                        .setRequester("User:a"),
                new DelegationTokenRecord()
                        .setTokenId("gone")
                        .setOwner("User:a")
                        .setRequester("User:a"),
                new RemoveDelegationTokenRecord().setTokenId("gone"),
                new ConfigRecord()
                        .setResourceType((byte) 32)
                        .setResourceName("g")
                        .setName("consumer.session.timeout.ms")
                        .setValue("50000"),
                new ConfigRecord()
                        .setResourceType((byte) 16)
                        .setResourceName("m")
                        .setName("interval.ms")
                        .setValue("1000"));
        assertThat(image.security().delegationTokens().tokens()).containsOnlyKeys("kept");
        assertThat(image.configs().resources()).hasSize(2);
    }
}
