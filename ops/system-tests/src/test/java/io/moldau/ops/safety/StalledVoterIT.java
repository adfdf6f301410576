package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.crash.DiskFaults;
import io.moldau.ops.crash.WatchedDisk;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// One of three voters is down and the other follower's disk hangs, so only the leader can store a change.
@Timeout(600)
@RunsIn(Part.VOTERS)
class StalledVoterIT {

    /// Longer than the 3 s after which a leader sends entries again.
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private static final Duration STALL = Duration.ofSeconds(20);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "FORCE"})
    void createTopicsFailsByItsTimeout(DiskFaults.Call call) throws Exception {
        assumeTrue(WatchedDisk.isPossible());
        var library = WatchedDisk.library(folder);
        var disks = new ArrayList<WatchedDisk>();
        for (int id = 1; id <= 3; id++) {
            disks.add(WatchedDisk.of(
                    library, folder.resolve("node-" + id).resolve("data"), folder.resolve("disk-" + id)));
        }
        var plan = Drill.unreplicated(folder)
                .combined(3)
                .environment(id -> disks.get(id - 1).environment());
        try (var drill = Drill.start(plan)) {
            int leader = drill.awaitActiveController();
            int stalled = leader % 3 + 1;
            int absent = stalled % 3 + 1;
            drill.node(absent).stop();
            drill.write("before", leader);
            var faults = disks.get(stalled - 1).faults();
            var slow = new DiskFaults.Outcome.Slow(Math.toIntExact(STALL.toMillis()));
            faults.set(new DiskFaults.Rule(call, slow, 0, 1, "log_inprogress"));

            long before = System.nanoTime();
            var result = createTopic(drill.node(leader), "unwritten");
            var waited = Duration.ofNanos(System.nanoTime() - before);

            assertThat(faults.hits(0)).as("stalled calls").isOne();
            assertThat(result).isEqualTo(Errors.REQUEST_TIMED_OUT);
            assertThat(waited).isLessThan(TIMEOUT.plusSeconds(3));
            drill.awaitHazard(stalled, "metadata_disk_stalled");
            drill.awaitReady(stalled, leader);
            drill.write("after", leader);
            drill.assertKept("before");
        }
    }

    /// By a socket of its own, because the admin client would time out by itself and hide a late response.
    private static Errors createTopic(NodeHandle broker, String topic) throws IOException {
        var data = new CreateTopicsRequestData().setTimeoutMs(Math.toIntExact(TIMEOUT.toMillis()));
        data.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(topic)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1));
        short version = 7;
        var header = new RequestHeader(ApiKeys.CREATE_TOPICS, version, "test", 1);
        var request = new CreateTopicsRequest(data, version).serializeWithHeader(header);
        try (var socket = new Socket(broker.plan().address(), broker.plan().clientPort())) {
            socket.setSoTimeout(Math.toIntExact(Drill.SOON.toMillis()));
            int size = request.remaining();
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + size)
                            .putInt(size)
                            .put(request)
                            .array());
            var in = new DataInputStream(socket.getInputStream());
            var response = (CreateTopicsResponse)
                    AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
            return Errors.forCode(response.data().topics().iterator().next().errorCode());
        }
    }
}
