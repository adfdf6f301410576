package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.log.FutureLog;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.StalledFsyncs;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.MockTime;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowMoveTest {

    /// The last step of a move holds the log's lock over fsyncs.
    @Test
    void appendsNeverWaitWhileALogMovesToAnotherDirectory(@TempDir Path root) throws Exception {
        var time = new MockTime();
        var fsyncs = new StalledFsyncs();
        var faults = new FaultHandler.Recording();
        var directories = List.of(root.resolve("a"), root.resolve("b"));
        var config = LogDirsConfig.defaults(new Random(1));
        var tails = new TailCache(new HeapMemory(), 1 << 20, 1 << 16);
        var id = new TopicPartition("t", 0);
        try (var logs = LogDirs.open(directories, fsyncs.storage(), time, config, LogMetrics.NONE);
                var partitions = new PartitionRegistry(1, logs, () -> MetadataImage.EMPTY, time, tails, faults);
                var threads = Executors.newCachedThreadPool()) {
            partitions.becomeLeader(
                    new TopicIdPartition(new Uuid(1, 1), id), ledHere(), new TopicSettings(LogConfig.DEFAULTS, 1));
            Partition partition = partitions.online(id);
            Runnable append = () -> partition.appendAsLeader(
                    HeapRecords.of(
                            new BatchBuilder().append(1, null, new byte[10]).build()),
                    AppendTerms.CLIENT_LEADER,
                    _ -> {});
            append.run();
            ReplicaMoves moves = moves(logs, partitions, time, faults);
            Path target = directories.get(partition.log().logDir().endsWith("a") ? 1 : 0);
            moves.move(id, target.toString());
            FutureLog copy = moves.underWay().iterator().next();

            fsyncs.stall();
            try {
                var moving = CompletableFuture.supplyAsync(() -> moves.work(copy, ByteBuffer.allocate(4096)), threads);
                int appended = fsyncs.duringEach(
                        moving,
                        () -> assertThat(CompletableFuture.runAsync(append, threads))
                                .succeedsWithin(10, TimeUnit.SECONDS));

                assertThat(moving).isCompletedWithValue(ReplicaMoves.ENDED);
                assertThat(partition.log().logDir()).isEqualTo(target);
                assertThat(LogFixture.records(partition.log())).hasSize(1 + appended);
            } finally {
                fsyncs.release();
            }
        }
        assertThat(faults.faults()).isEmpty();
    }

    /// Until the swap, the controller would count on a directory that does not have the log.
    @Test
    void aThrottledMoveIsAnnouncedOnlyWhenItCanFinish() throws Exception {
        var time = new MockTime();
        var faults = new FaultHandler.Recording();
        var directories = List.of(Path.of("/a"), Path.of("/b"));
        var config = LogDirsConfig.defaults(new Random(1));
        var tails = new TailCache(new HeapMemory(), 1 << 20, 1 << 16);
        var id = new TopicPartition("t", 0);
        try (var logs = LogDirs.open(
                        directories, new SimulatedStorage(time, new Random(1)), time, config, LogMetrics.NONE);
                var partitions = new PartitionRegistry(1, logs, () -> MetadataImage.EMPTY, time, tails, faults)) {
            logs.prefer(id, directories.getFirst());
            partitions.becomeLeader(
                    new TopicIdPartition(new Uuid(1, 1), id), ledHere(), new TopicSettings(LogConfig.DEFAULTS, 1));
            Runnable append = () -> partitions
                    .online(id)
                    .appendAsLeader(
                            HeapRecords.of(new BatchBuilder()
                                    .append(1, null, new byte[50_000])
                                    .build()),
                            AppendTerms.CLIENT_LEADER,
                            _ -> {});
            var throttle = new ReplicationThrottle(time::nanoseconds, 11, TimeUnit.SECONDS.toNanos(1));
            throttle.limit(10);
            Path target = directories.getLast();
            var assignments = assignments(partitions, time, faults);
            var moves = new ReplicaMoves(logs, partitions, assignments, Map.of(target, new Uuid(2, 2)), throttle, time);
            append.run();
            moves.move(id, target.toString());
            FutureLog copy = moves.underWay().iterator().next();
            var buffer = ByteBuffer.allocate(4096);

            moves.work(copy, buffer);
            assertThat(assignments.isArriving(copy)).isFalse();

            time.advanceMillis(TimeUnit.HOURS.toMillis(2));
            // Each turn of a busy log exceeds the limit again.
            append.run();
            moves.work(copy, buffer);
            assertThat(assignments.isArriving(copy)).isTrue();

            for (int i = 0; i < 2; i++) {
                append.run();
                moves.work(copy, buffer);
                assertThat(copy.offsetLag()).isZero();
            }
        }
        assertThat(faults.faults()).isEmpty();
    }

    private static PartitionRegistration ledHere() {
        List<Integer> none = List.of();
        return new PartitionRegistration(
                List.of(1),
                List.of(Uuid.ZERO),
                List.of(1),
                none,
                none,
                none,
                none,
                1,
                LeaderRecoveryState.RECOVERED,
                0,
                0);
    }

    /// The directories have no ids, so no controller is asked.
    private static ReplicaMoves moves(LogDirs logs, PartitionRegistry partitions, MockTime time, FaultHandler faults) {
        return new ReplicaMoves(
                logs,
                partitions,
                assignments(partitions, time, faults),
                Map.of(),
                ReplicationThrottle.unlimited(),
                time);
    }

    private static DirectoryAssignments assignments(PartitionRegistry partitions, MockTime time, FaultHandler faults) {
        var controller = (NodeToController) Proxy.newProxyInstance(
                SlowMoveTest.class.getClassLoader(), new Class<?>[] {NodeToController.class}, (_, method, _) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
        return new DirectoryAssignments(
                partitions,
                Map.of(),
                () -> 1,
                controller,
                time,
                new HashedWheelTimer(0, () -> {}),
                Runnable::run,
                faults);
    }
}
