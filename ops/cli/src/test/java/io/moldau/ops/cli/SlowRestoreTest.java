package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.common.time.SystemTime;
import io.moldau.common.time.Time;
import io.moldau.testing.Await;
import io.moldau.testing.FreePorts;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker sees the metadata of a restore before it has created the replicas for it.
@RunsIn(Part.CI)
class SlowRestoreTest {

    /// Longer than the interval at which a broker looks for work of a restore.
    private static final Duration DELAY = Duration.ofSeconds(3);

    private final AtomicBoolean delayed = new AtomicBoolean();

    @TempDir
    private Path folder;

    @Test
    void aRestoreWaitsForTheReplicasOfASlowBroker() throws Exception {
        run("source", new SystemTime(), "topics create orders --partitions 2", "backup create");

        assertThat(run("target", new StallingTime(), "backup restore")).contains("is open");
        assertThat(delayed).isTrue();
    }

    /// Holds up the thread that creates the first replica. An empty log has no files, so a slow disk would not.
    private final class StallingTime implements Time {
        private final Time clock = new SystemTime();

        @Override
        public long milliseconds() {
            stallOnce();
            return clock.milliseconds();
        }

        @Override
        public long nanoseconds() {
            stallOnce();
            return clock.nanoseconds();
        }

        private void stallOnce() {
            boolean createsReplica = StackWalker.getInstance()
                    .walk(frames -> frames.anyMatch(it -> it.getMethodName().equals("becomeFollower")));
            if (createsReplica && delayed.compareAndSet(false, true)) {
                Await.pass(DELAY);
            }
        }
    }

    /// Runs the commands against a new node, and returns their output.
    private String run(String name, Time time, String... commands) throws Exception {
        String address = "127.0.0.1:" + FreePorts.next();
        var config = NodeConfig.fromProperties(Map.of(
                "log.dirs", folder.resolve(name).toString(),
                "listeners", "PLAINTEXT://" + address + ",CONTROLLER://127.0.0.1:" + FreePorts.next(),
                "moldau.backup.url", "file:" + folder.resolve("backups")));
        var output = new StringWriter();
        var out = new PrintWriter(output, true);
        try (var node =
                Node.start(config, NodeServices.real().withTime(time).withFaults(new FaultHandler.Recording()))) {
            node.awaitReady(Duration.ofMinutes(2));
            for (String command : commands) {
                int status = Tool.run(
                        InputStream.nullInputStream(), out, out, (command + " --timeout 120 -b " + address).split(" "));
                assertThat(status).as("%s", output).isZero();
            }
        }
        return output.toString();
    }
}
