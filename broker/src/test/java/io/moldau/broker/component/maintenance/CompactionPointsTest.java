package io.moldau.broker.component.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.peer.PartitionClient.ListedOffset;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.ExpiryGate;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Broker 1 has compacted its log up to offset 10.
class CompactionPointsTest {

    private static final Uuid TOPIC = new Uuid(4, 4);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final Map<Integer, ListedOffset> responses = new HashMap<>();
    private final List<Integer> requested = new ArrayList<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private LogDirs logs;
    private PartitionLog log;
    private CompactionPoints points;

    @BeforeEach
    void compact() throws IOException {
        var time = new MockTime();
        var random = new Random(1);
        logs = LogDirs.open(
                List.of(Path.of("/data")),
                new SimulatedStorage(time, random),
                time,
                LogDirsConfig.defaults(random),
                LogMetrics.NONE);
        log = logs.getOrCreate(
                new TopicIdPartition(TOPIC, PARTITION),
                LogConfig.DEFAULTS.toBuilder().compact(true).build());
        for (int i = 0; i < 10; i++) {
            log.appendAsLeader(
                    new BatchBuilder().append(1, new byte[1], new byte[1]).build(), 1, AppendOrigin.CLIENT, 1);
        }
        try (var segments = Objects.requireNonNull(log.pinSegments())) {
            log.cleaned(segments, 10);
        }
        points = new CompactionPoints(1, logs, () -> image, (broker, _) -> {
            requested.add(broker);
            return CompletableFuture.completedFuture(
                    Map.of(PARTITION, responses.getOrDefault(broker, new ListedOffset(Errors.NONE, 50))));
        });
        publish(MetadataRecords.of(TopicRecord.newBuilder()
                .setName("t")
                .setTopicId(MetadataRecords.id(TOPIC))
                .build()));
    }

    @AfterEach
    void close() {
        logs.close();
    }

    @Test
    void theLowestReplicaCountsAndRequestsEndWhenAllHaveCaughtUp() {
        assign(ALL, ALL, 1);
        responses.put(3, new ListedOffset(Errors.NONE, 4));
        assertThat(refreshed()).isEqualTo(4);
        responses.clear();
        assertThat(refreshed()).isEqualTo(10);

        assertThat(refreshed()).isEqualTo(10);
        assertThat(requested).containsExactly(2, 3, 2, 3);
    }

    @Test
    void anOlderReleaseOrAReplicaOutsideTheIsrLeavesItUnknown() {
        assign(ALL, List.of(1, 2), 1);
        assertThat(refreshed()).isEqualTo(-1);

        assign(ALL, ALL, 1);
        responses.put(3, new ListedOffset(Errors.UNSUPPORTED_VERSION, 50));
        assertThat(refreshed()).isEqualTo(-1);
    }

    @Test
    void aPointOutlastsAnOutageButNotItsLeaderEpoch() {
        assign(ALL, ALL, 1);
        assertThat(refreshed()).isEqualTo(10);
        assign(ALL, List.of(1), 1);
        assertThat(refreshed()).isEqualTo(10);

        assign(ALL, List.of(1), 2);

        assertThat(refreshed()).isEqualTo(-1);
    }

    @Test
    void onlyAnAssignedSoleReplicaWaitsForNoOther() {
        assertThat(refreshed()).isEqualTo(-1);
        assign(List.of(1), List.of(1), 1);
        assertThat(refreshed()).isEqualTo(ExpiryGate.NO_OTHER_REPLICA);
        assertThat(requested).isEmpty();
    }

    private long refreshed() {
        points.refresh();
        return points.ofOtherReplicas(log);
    }

    private void assign(List<Integer> replicas, List<Integer> isr, int leaderEpoch) {
        var partition = new PartitionRegistration(
                replicas,
                Collections.nCopies(replicas.size(), Uuid.ZERO),
                isr,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                1,
                LeaderRecoveryState.RECOVERED,
                leaderEpoch,
                (int) image.offset() + 1);
        publish(MetadataRecords.of(partition.toRecord(MetadataRecords.id(TOPIC), 0)));
    }

    private void publish(MetadataRecord record) {
        var delta = new MetadataDelta(image);
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 0));
    }
}
