package io.moldau.ops.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.data.RawClient;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Condition;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.FindCoordinatorResponseData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A node with a topic, a group and a transactional id of a quiet client, who must be served whatever others do.
final class StrainedNode implements AutoCloseable {
    private static final String QUIET = "quiet";

    private NodeProcess process;

    StrainedNode(Map<String, String> environment, Path data, String... settings) {
        var options = new ArrayList<>(List.of(
                "admin.listener=",
                "offsets.topic.num.partitions=4",
                "transaction.state.log.num.partitions=4",
                // Members of the test never send a heartbeat, and must not leave while they are counted.
                "group.consumer.max.session.timeout.ms=1800000",
                "group.consumer.session.timeout.ms=1800000",
                "group.consumer.min.session.timeout.ms=1000"));
        options.addAll(List.of(settings));
        process = NodeProcess.start(environment, data, options.toArray(String[]::new));
        try (var client = connect()) {
            assertThat(Growth.create(client, Growth.TOPIC, Growth.PARTITIONS_OF_TOPIC))
                    .isZero();
            for (byte type = 0; type < 2; type++) {
                var request = new FindCoordinatorRequestData().setKeyType(type).setKey(QUIET);
                await(
                        "a coordinator",
                        () -> client.call(ApiKey.FIND_COORDINATOR, 3, request, FindCoordinatorResponseData.class)
                                        .errorCode()
                                == 0);
            }
        }
        serveQuietClient();
    }

    static void await(String what, Condition condition) {
        Await.until(what, Duration.ofSeconds(60), condition, () -> "");
    }

    RawClient connect() {
        String bootstrap = process.bootstrap();
        return new RawClient(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(bootstrap.substring(bootstrap.indexOf(':') + 1))));
    }

    /// Runs a command against this node.
    Ran command(String... words) throws IOException, InterruptedException {
        var all = new ArrayList<>(List.of(words));
        all.addAll(List.of("-b", process.bootstrap()));
        return Ran.command(all.toArray(String[]::new));
    }

    /// With ids that fall on every shard, so that all of them have loaded afterwards.
    void serveQuietClient() {
        try (var client = connect()) {
            Growth.fill(client, Growth.TOPIC, Growth.PARTITIONS_OF_TOPIC);
            for (String id : List.of(QUIET + 0, QUIET + 1, QUIET + 2, QUIET + 3)) {
                await(
                        "a commit of " + id,
                        () -> Growth.committed(client.call(
                                        ApiKey.OFFSET_COMMIT, 8, Growth.commit(id, 1), OffsetCommitResponseData.class))
                                == 1);
                await(
                        "an epoch for " + id,
                        () -> client.call(ApiKey.INIT_PRODUCER_ID, 4, Growth.init(id), InitProducerIdResponseData.class)
                                        .errorCode()
                                == 0);
            }
        }
    }

    void killAndStart() {
        process.kill();
        assertThat(output()).doesNotContain("OutOfMemoryError", "ERROR");
        process = process.startAgain();
    }

    void restartWithHeap(String size) {
        process.kill();
        process = process.startAgain(Map.of("MOLDAU_HEAP", size));
    }

    String output() {
        return process.output();
    }

    /// After a full collection.
    long liveHeapBytes() throws IOException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var lines = new ProcessBuilder(jcmd, Long.toString(process.pid()), "GC.class_histogram")
                .start()
                .inputReader()) {
            String total = lines.lines()
                    .filter(line -> line.startsWith("Total"))
                    .findFirst()
                    .orElseThrow();
            return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
