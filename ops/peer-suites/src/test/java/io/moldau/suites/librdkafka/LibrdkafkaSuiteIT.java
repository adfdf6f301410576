package io.moldau.suites.librdkafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.suites.Outcome;
import io.moldau.suites.SuiteNode;
import io.moldau.suites.SuiteRun;
import io.moldau.testing.FreePorts;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// librdkafka's tests in their quick mode, each against three fresh brokers. `librdkafka.txt` lists the exceptions.
@RunsIn(Part.LIBRDKAFKA_SUITE)
class LibrdkafkaSuiteIT {
    private static final Duration PATIENCE = Duration.ofMinutes(20);
    private static final int BROKERS = 3;
    private static final Path INSTALLED = cache().resolve("moldau/suite-librdkafka");
    private static final Path TESTS = INSTALLED.resolve("tests");

    @TempDir
    Path folder;

    @TestFactory
    List<DynamicTest> librdkafka() throws IOException, InterruptedException {
        String missing = "The tests of librdkafka are not installed; `.ci/run suites` builds and runs them.";
        boolean installed = Files.exists(INSTALLED.resolve("installed"));
        assumeTrue(installed || "true".equals(System.getenv("CI")), missing);
        assertThat(installed).as(missing).isTrue();

        var suite = new SuiteRun("librdkafka");
        KafkaHome.create(folder);
        // Tests would do this themselves, but at the same time.
        Path buildLog = suite.log("make-java");
        assertThat(execute(List.of("make", "java"), Map.of(), buildLog))
                .as("see %s", buildLog)
                .isZero();
        Map<String, Callable<Outcome>> tests = new TreeMap<>(Comparator.reverseOrder()); // the longest begin first
        for (Case test : Case.find(TESTS)) {
            tests.put(test.name(), () -> run(test, suite.log(test.name())));
        }
        return suite.run(tests);
    }

    private Outcome run(Case test, Path log) throws IOException, InterruptedException {
        Path data = Files.createDirectory(folder.resolve(test.name()));
        List<String> brokers =
                Stream.generate(LibrdkafkaSuiteIT::freeAddress).limit(BROKERS).toList();
        String controller = freeAddress();
        List<SuiteNode> nodes = IntStream.rangeClosed(1, BROKERS)
                .mapToObj(id -> node(test, id, brokers.get(id - 1), controller, data))
                .toList();
        String bootstrap = String.join(",", brokers);
        Path config = Files.writeString(data.resolve("test.conf"), "bootstrap.servers=" + bootstrap + "\n");
        try {
            SuiteNode.startAll(nodes);
            // After a failure the runner aborts, which would lose its table if that were still in a buffer.
            int status = execute(
                    List.of("stdbuf", "-oL", "./test-runner", "-Q", "-L", "-p1", "-s", test.scenario()),
                    Map.of(
                            "TESTS",
                            test.number(),
                            "BROKERS",
                            bootstrap,
                            "RDKAFKA_TEST_CONF",
                            config.toString(),
                            "TEST_CONSUMER_GROUP_PROTOCOL",
                            test.protocol()),
                    log);
            return test.outcome(status, Files.readString(log, StandardCharsets.ISO_8859_1));
        } finally {
            SuiteNode.stopAll(nodes);
            Utils.delete(data.toFile());
        }
    }

    /// Node 1 is also the controller.
    private static SuiteNode node(Case test, int id, String address, String controller, Path data) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", Integer.toString(id));
        settings.put("process.roles", id == 1 ? "broker,controller" : "broker");
        settings.put("listeners", "PLAINTEXT://" + address + (id == 1 ? ",CONTROLLER://" + controller : ""));
        settings.put("controller.quorum.voters", "1@" + controller);
        settings.put("log.dirs", data.resolve("node-" + id).toString());
        // As librdkafka's own scripts set up their brokers.
        settings.put("broker.rack", "RACK" + id);
        settings.put("num.partitions", "4");
        settings.put("default.replication.factor", "3");
        settings.put(
                "auto.create.topics.enable", Boolean.toString(test.scenario().equals("default")));
        settings.put("group.share.min.record.lock.duration.ms", "1000");
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("allow.everyone.if.no.acl.found", "true");
        settings.put("super.users", "User:admin");
        // Every test pays for making these anew.
        settings.put("offsets.topic.num.partitions", "3");
        settings.put("transaction.state.log.num.partitions", "3");
        settings.put("share.coordinator.state.topic.num.partitions", "3");
        return new SuiteNode(settings);
    }

    private int execute(List<String> command, Map<String, String> variables, Path log)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command)
                .directory(TESTS.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.putAll(variables);
        // With this the tests allow for a slow machine.
        environment.put("CI", "true");
        environment.put("TEST_KAFKA_VERSION", "4.4.0");
        environment.put("KAFKA_PATH", folder.toString());
        environment.put("LD_LIBRARY_PATH", INSTALLED.resolve("src") + ":" + INSTALLED.resolve("src-cpp"));
        environment.put("PATH", System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
        Process process = builder.start();
        try {
            return process.waitFor(PATIENCE) ? process.exitValue() : -1;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.next();
    }

    private static Path cache() {
        String set = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        return set.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(set);
    }
}
