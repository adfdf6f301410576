package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.log.FutureLog;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.metadata.record.TrashTopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A move from /a to /b is announced to the controller, and does not finish.
class InterruptedMoveTest {

    private static final Path A = Path.of("/a");
    private static final Path B = Path.of("/b");
    private static final Path C = Path.of("/c");
    private static final Map<Path, Uuid> IDS = Map.of(A, new Uuid(7, 1), B, new Uuid(7, 2), C, new Uuid(7, 3));
    private static final TopicPartition NAME = new TopicPartition("t", 0);
    private static final TopicIdPartition FIRST = new TopicIdPartition(new Uuid(1, 1), NAME);
    private static final TopicIdPartition RECREATED = new TopicIdPartition(new Uuid(2, 2), NAME);
    private static final TopicSettings SETTINGS = new TopicSettings(LogConfig.DEFAULTS, 1);

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new Random(1));
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final List<Uuid> requested = new ArrayList<>();
    private MetadataImage image = TestImages.empty();
    private LogDirs logs = open(Map.of());
    private PartitionRegistry partitions = registry();
    private final DirectoryAssignments assignments =
            new DirectoryAssignments(partitions, IDS, () -> 1, controller(), time, timer, Runnable::run, faults);
    private final ReplicaMoves moves =
            new ReplicaMoves(logs, partitions, assignments, IDS, ReplicationThrottle.unlimited(), time);

    InterruptedMoveTest() throws IOException {
        logs.prefer(NAME, A);
        publish(FIRST, registration(A, List.of()));
        partitions.online(NAME).log().truncateFullyAndStartAt(1);
        moves.move(NAME, B.toString());
        FutureLog copy = moves.underWay().iterator().next();
        moves.work(copy, ByteBuffer.allocate(4096));
        assertThat(nextRequests()).containsOnly(IDS.get(B));
        publish(FIRST, registration(B, List.of()));
        assertThat(nextRequests()).isEmpty();
    }

    @AfterEach
    void nothingFailed() {
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void theNextTopicOfThatNameIsAssignedWhereItsLogIs() {
        partitions.leaving().delete(NAME);
        logs.prefer(NAME, A);

        publish(RECREATED, registration(C, List.of()));

        assertThat(nextRequests()).containsOnly(IDS.get(A));
    }

    @Test
    void aMoveToAnotherDirectoryWithdrawsTheAnnouncement() {
        moves.move(NAME, C.toString());

        assertThat(nextRequests()).containsOnly(IDS.get(A));
    }

    @Test
    void aDeletionWithdrawsTheAnnouncementUntilTheTrashShowsThat() {
        partitions.leaving().trash(NAME, FIRST.topicId());
        publishTrashed(B);
        assertThat(nextRequests()).containsOnly(IDS.get(A));

        publishTrashed(A);
        assertThat(nextRequests()).isEmpty();
    }

    @Test
    void aMoveThatFinishesJustAfterTheDeletionKeepsItsTarget() {
        publishTrashed(B);
        assertThat(nextRequests()).containsOnly(IDS.get(A));
        FutureLog copy = moves.underWay().iterator().next();
        copy.prepare();
        assertThat(logs.moves().finish(copy)).isTrue();

        partitions.leaving().trash(NAME, FIRST.topicId());

        assertThat(nextRequests()).isEmpty();
    }

    @Test
    void aLogInTheTrashIsNotAssignedAwayFromADirectoryThatDoesNotWork() {
        partitions.leaving().trash(NAME, FIRST.topicId());
        failAppendsIn(B);

        publishTrashed(B);

        assertThat(nextRequests()).isEmpty();
    }

    @Test
    void aSourceThatFailsIsReported() {
        failAppendsIn(A);

        assertThat(nextRequests()).containsOnly(IDS.get(A));
    }

    @Test
    void anUndeleteReportsTheFailedSource() {
        partitions.leaving().trash(NAME, FIRST.topicId());
        failAppendsIn(A);

        publish(FIRST, registration(B, List.of()));

        assertThat(nextRequests()).containsOnly(IDS.get(A));
    }

    private void failAppendsIn(Path directory) {
        var other = new TopicIdPartition(new Uuid(3, 3), new TopicPartition("other", 0));
        logs.prefer(other.topicPartition(), directory);
        PartitionLog log = logs.getOrCreate(other, LogConfig.DEFAULTS);
        disk.failWrites(1);
        assertThatThrownBy(() -> log.truncateFullyAndStartAt(1)).isInstanceOf(StorageException.class);
    }

    @Test
    void theCopyKeepsTheReplicaOfflineIfItsSourceHasFailed() throws IOException {
        assertThat(afterTheSourceFailed(FIRST, List.of())).isInstanceOf(HostedPartition.Offline.class);
    }

    @Test
    void theCopyDoesNotBlockAReplicaThatIsAddedAgain() throws IOException {
        assertThat(afterTheSourceFailed(FIRST, List.of(1))).isInstanceOf(HostedPartition.Online.class);
    }

    @Test
    void theCopyDoesNotBlockAnUndeleteOfTheReplicaThatWasAddedAgain() throws IOException {
        afterTheSourceFailed(FIRST, List.of(1));
        partitions.online(NAME).log().truncateFullyAndStartAt(1);
        partitions.leaving().trash(NAME, FIRST.topicId());

        partitions.becomeFollower(FIRST, registration(B, List.of()), SETTINGS);

        assertThat(partitions.get(NAME)).isInstanceOf(HostedPartition.Online.class);
    }

    @Test
    void theCopyDoesNotBlockTheNextTopicOfThatName() throws IOException {
        assertThat(afterTheSourceFailed(RECREATED, List.of())).isInstanceOf(HostedPartition.Online.class);
    }

    private HostedPartition afterTheSourceFailed(TopicIdPartition id, List<Integer> adding) throws IOException {
        logs.close();
        logs = open(Map.of(A, new IOException("Input/output error")));
        partitions = registry();
        partitions.becomeFollower(id, registration(B, adding), SETTINGS);
        return partitions.get(NAME);
    }

    private static PartitionRegistration registration(Path directory, List<Integer> adding) {
        List<Integer> none = List.of();
        return new PartitionRegistration(
                List.of(1, 2),
                List.of(IDS.get(directory), Uuid.ZERO),
                List.of(2),
                none,
                adding,
                none,
                none,
                2,
                LeaderRecoveryState.RECOVERED,
                0,
                0);
    }

    private void publish(TopicIdPartition id, PartitionRegistration registration) {
        MetadataDelta delta = creation(id, registration);
        image = delta.apply(image.provenance());
        partitions.becomeFollower(id, registration, SETTINGS);
        assignments.onMetadataUpdate(delta, image, new LoaderManifest.Snapshot(image.provenance(), 0));
    }

    private void publishTrashed(Path directory) {
        MetadataDelta deletion = creation(FIRST, registration(directory, List.of()));
        deletion.replay(MetadataRecord.newBuilder()
                .setTrashTopic(TrashTopicRecord.newBuilder().setTopicId(MetadataRecords.id(FIRST.topicId())))
                .build());
        MetadataImage before = image;
        image = deletion.apply(image.provenance());
        assignments.onMetadataUpdate(
                MetadataDelta.between(before, image), image, new LoaderManifest.Snapshot(image.provenance(), 0));
    }

    private static MetadataDelta creation(TopicIdPartition id, PartitionRegistration registration) {
        var topicId = MetadataRecords.id(id.topicId());
        var delta = new MetadataDelta(TestImages.empty());
        delta.replay(MetadataRecords.of(
                TopicRecord.newBuilder().setName(id.topic()).setTopicId(topicId).build()));
        delta.replay(MetadataRecords.of(registration.toRecord(topicId, 0)));
        return delta;
    }

    /// The directories that the controller has been asked for since the last call.
    private List<Uuid> nextRequests() {
        time.advanceMillis(1_000);
        timer.advanceTo(time.nanoseconds());
        var taken = List.copyOf(requested);
        requested.clear();
        return taken;
    }

    private NodeToController controller() {
        return (NodeToController) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {NodeToController.class}, (_, _, arguments) -> {
                    ((AssignReplicasToDirsRequestData) arguments[1])
                            .directories()
                            .forEach(it -> requested.add(it.id()));
                    return CompletableFuture.completedFuture(null);
                });
    }

    private PartitionRegistry registry() {
        var tails = new TailCache(new HeapMemory(), 1 << 20, 1 << 16);
        return new PartitionRegistry(1, logs, IDS, () -> image, time, tails, faults, Replication.NONE);
    }

    private LogDirs open(Map<Path, IOException> failures) throws IOException {
        return LogDirs.openAtOnce(
                List.of(A, B, C), failures, disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }
}
