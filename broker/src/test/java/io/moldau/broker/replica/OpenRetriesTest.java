package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A topic has been deleted and created again on a disk that is too full to rename its old log.
class OpenRetriesTest {

    private static final Uuid OLD = new Uuid(4, 4);
    private static final Uuid NEW = new Uuid(5, 5);
    private static final TopicPartition PARTITION = LocalReplicas.PARTITION;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private LocalReplicas local;
    private RecoveryGate gate;

    @BeforeEach
    void createAgain() throws IOException {
        start();
        create(OLD);
        local.append(1);
        storage.quota(0);
        local.deleteTopic(OLD);
        create(NEW);
        assertThat(local.partitions.get(PARTITION)).isInstanceOf(HostedPartition.Offline.class);
    }

    @AfterEach
    void close() {
        local.close();
    }

    @Test
    void theReplicaComesOnlineOnceThereIsSpace() {
        retryLater();
        assertThat(local.partitions.get(PARTITION)).isInstanceOf(HostedPartition.Offline.class);

        storage.quota(Long.MAX_VALUE);
        retryLater();

        HostedPartition online = local.partitions.get(PARTITION);
        assertThat(online).isInstanceOfSatisfying(HostedPartition.Online.class, it -> {
            assertThat(it.partition().topicId()).isEqualTo(NEW);
            assertThat(it.partition().logEndOffset()).isZero();
        });
        retryLater();
        assertThat(local.partitions.get(PARTITION)).isSameAs(online);
    }

    @Test
    void aLeaderIsReportedWhileItKeepsFailing() {
        assertThat(local.partitions.unopenedLeaders()).isEmpty();
        retryLater();
        retryLater();
        assertThat(local.partitions.unopenedLeaders()).containsOnlyKeys(PARTITION);

        storage.quota(Long.MAX_VALUE);
        retryLater();

        assertThat(local.partitions.unopenedLeaders()).isEmpty();
    }

    @Test
    void theReplicaOfADeletedTopicIsNotRetried() {
        local.deleteTopic(NEW);
        storage.quota(Long.MAX_VALUE);

        retryLater();

        assertThat(local.partitions.get(PARTITION))
                .isNotInstanceOfAny(HostedPartition.Online.class, HostedPartition.Offline.class);
    }

    @Test
    void aCorruptLogIsNotRetried() throws IOException {
        storage.quota(Long.MAX_VALUE);
        retryLater();
        local.append(1);
        local.close();
        start();
        create(NEW);
        local.append(1);
        local.abandon();
        storage.killProcess();
        storage.delete(Path.of("/data/t-0/00000000000000000000.log"));
        start();
        create(NEW);
        HostedPartition offline = local.partitions.get(PARTITION);
        assertThat(offline).isInstanceOf(HostedPartition.Offline.class);

        retryLater();

        assertThat(local.partitions.get(PARTITION)).isSameAs(offline);
    }

    private void start() throws IOException {
        local = new LocalReplicas(storage, time);
        gate = new RecoveryGate(local.logs.recovery(), Runnable::run, List.of(local.changes));
        local.publishers.set(0, gate);
    }

    private void retryLater() {
        time.advanceMillis(5_000);
        local.partitions.retryOffline(gate);
    }

    private void create(Uuid id) {
        List<Integer> only = List.of(1);
        List<Integer> none = List.of();
        var partition = new PartitionRegistration(
                only, List.of(Uuid.ZERO), only, none, none, none, none, 1, LeaderRecoveryState.RECOVERED, 1, 1);
        local.createTopic(id);
        local.publish(MetadataRecords.of(partition.toRecord(MetadataRecords.id(id), 0)));
    }
}
