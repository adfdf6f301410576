package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.FaultHandler;
import io.moldau.common.FullDisk;
import io.moldau.common.Uuid;
import io.moldau.common.time.SystemTime;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.op.Bootstrap;
import io.moldau.metadata.quorum.QuorumListener;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.transport.InMemoryRaftNetwork;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// What a voter writes besides its log, where there is no space for it: that is no reason to end, and leaves nothing
/// behind that takes room. The disk is `/dev/full`, in the place of the file.
@EnabledOnOs(OS.LINUX)
class FullMetadataDiskTest {

    private static final Time TIME = new SystemTime();
    private static final Uuid CLUSTER = new Uuid(31, 32);
    private static final Path FULL = Path.of("/dev/full");
    private static final long WAIT_SECONDS = 30;

    @TempDir
    Path root;

    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final InMemoryRaftNetwork network = new InMemoryRaftNetwork();
    private final CompletableFuture<Integer> ready = new CompletableFuture<>();
    private RatisQuorum quorum;
    private QuorumDirectory directory;

    @BeforeEach
    void start() throws Exception {
        directory = QuorumDirectory.open(root, 1, CLUSTER, new SplittableRandom(3));
        var self = new Voter(1, directory.directoryId(), "", 0);
        var config = new RatisQuorumConfig(
                directory.raftDirectory(),
                CLUSTER,
                self,
                List.of(self),
                500,
                1000,
                20 << 20,
                3_600_000,
                Map.ofEntries(OperatedQuorum.IGNORE_PAUSES));
        quorum = new RatisQuorum(config, directory, network.from(1), TIME, QuorumMetrics.NONE, faults);
        quorum.start(new QuorumListener() {
            @Override
            public void onLeaderReady(int epoch) {
                ready.complete(epoch);
            }

            @Override
            public void onLeadershipLost() {}

            @Override
            public void onLeaderChanged(int leaderId) {}
        });
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    /// @return the index of the entry
    private long write() throws Exception {
        int epoch = ready.get(WAIT_SECONDS, TimeUnit.SECONDS);
        quorum.append(MetadataBatch.newBuilder()
                        .setEpoch(epoch)
                        .setControllerId(1)
                        .setCreatedMs(1)
                        .addAllRecords(Bootstrap.records(CLUSTER, ControllerSettings.DEFAULTS, new SplittableRandom(1)))
                        .build())
                .get(WAIT_SECONDS, TimeUnit.SECONDS);
        return quorum.applied().position().index();
    }

    private void awaitMark(long index) throws Exception {
        Await.whileTrue(() -> {
            CommitMark.Mark mark = directory.commitMark().read();
            return mark == null || mark.index() < index;
        });
    }

    @Test
    void theCommitMarkWaitsForSpace() throws Exception {
        long first = write();
        awaitMark(first);
        Path next = root.resolve("commit.mark.tmp");
        Files.createSymbolicLink(next, FULL);
        long second = write();
        // Upkeep comes by every second, and tells nobody.
        Await.pass(Duration.ofMillis(2_500));
        assertThat(faults.faults()).isEmpty();
        assertThat(directory.commitMark().read())
                .isNotNull()
                .extracting(CommitMark.Mark::index)
                .isEqualTo(first);
        Files.delete(next);
        awaitMark(second);
    }

    @Test
    void halfASnapshotIsNotLeftBehind() throws Exception {
        write();
        var position = quorum.applied().position();
        Path snapshots = snapshots();
        Path prepared = snapshots.resolve("prepared." + position.term() + "_" + position.index());
        Files.createSymbolicLink(prepared, FULL);
        assertThatThrownBy(() -> quorum.takeSnapshot().get(WAIT_SECONDS, TimeUnit.SECONDS))
                .satisfies(e -> assertThat(FullDisk.isCauseOf(e)).isTrue());
        assertThat(Files.exists(prepared, LinkOption.NOFOLLOW_LINKS)).isFalse();
        assertThat(quorum.takeSnapshot().get(WAIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(position.index());
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void aStartWithoutSpaceDoesNotAdviseMovingTheMetadataAway() throws Exception {
        write();
        quorum.close();
        Path current = directory.groupDirectory().resolve("current");
        Files.delete(current.resolve("raft-meta"));
        Files.createSymbolicLink(current.resolve("raft-meta.tmp"), FULL);
        var files = new RaftFiles(
                root,
                directory.groupDirectory(),
                CLUSTER,
                directory.directoryId(),
                directory.commitMark(),
                directory.voteMark());

        assertThatThrownBy(files::check).hasMessageEndingWith("Free disk space there, then start this node again");
    }

    private Path snapshots() throws IOException {
        try (var files = LiveFiles.walk(directory.raftDirectory())) {
            return files.filter(file -> file.endsWith("sm")).findFirst().orElseThrow();
        }
    }
}
