package io.moldau.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.controller.ControllerRequests;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.dir.LatestDirectories;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.dir.RunMarks;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.message.LatestRun;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.TopicReplicas;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DirectoryEvidenceTest {

    private static final Path KEPT = Path.of("/kept");
    private static final Path REMOVED = Path.of("/removed");
    private static final Map<Path, Uuid> IDS = Map.of(KEPT, new Uuid(7, 1));

    private final MockTime time = new MockTime();
    private final Random random = new Random(1);
    private final SimulatedStorage disk = new SimulatedStorage(time, random);

    @Test
    void theLogsAreListedWhenOnlyTheControllerKnowsThatADirectoryIsGone() throws IOException {
        var id = new TopicIdPartition(new Uuid(1, 1), new TopicPartition("t", 3));
        LogDirs logs = open(KEPT, REMOVED);
        logs.runMarks().registered(5);
        logs.prefer(id.topicPartition(), KEPT);
        logs.getOrCreate(id, LogConfig.DEFAULTS).truncateFullyAndStartAt(1);
        logs.close(5);

        var request = RegisterBrokerRequest.newBuilder();
        new DirectoryEvidence(1, new Uuid(2, 2), open(KEPT), IDS).addTo(request);

        assertThat(request.getLatestRun().getReplicasList())
                .containsExactly(TopicReplicas.newBuilder()
                        .setTopicId(MetadataRecords.id(id.topicId()))
                        .addPartitionIds(3)
                        .build());
    }

    @Test
    void theLongestListLeavesAThirdOfAFrameForTheRestOfTheRegistration() {
        var name = new TopicPartition("t", Integer.MAX_VALUE);
        List<TopicIdPartition> logs = Stream.generate(() -> new TopicIdPartition(Uuid.random(random), name))
                .limit(DirectoryEvidence.MAX_LISTED + 1)
                .toList();
        var inventory = new LatestDirectories(List.of(KEPT), 5, new RunMarks.Previous(5, true, true, 1), logs, true);

        LatestRun message = DirectoryEvidence.toMessage(inventory, IDS);

        assertThat(message.getReplicasCount()).isEqualTo(DirectoryEvidence.MAX_LISTED);
        assertThat(message.getSerializedSize()).isLessThan(ControllerRequests.MIN_FRAME_LIMIT_BYTES / 3 * 2);
    }

    @Test
    void theFlushedTopicsTakeLessThanAQuarterOfAFrame() {
        var message = DirectoryEvidence.toMessage(Stream.generate(() -> Uuid.random(random))
                .limit(DirectoryEvidence.MAX_FLUSHED_TOPICS + 1)
                .collect(Collectors.toSet()));

        assertThat(message.getIdsCount()).isEqualTo(DirectoryEvidence.MAX_FLUSHED_TOPICS);
        assertThat(message.getSerializedSize()).isLessThan(ControllerRequests.MIN_FRAME_LIMIT_BYTES / 4);
    }

    private LogDirs open(Path... directories) throws IOException {
        return LogDirs.open(List.of(directories), disk, time, LogDirsConfig.defaults(random), LogMetrics.NONE);
    }
}
