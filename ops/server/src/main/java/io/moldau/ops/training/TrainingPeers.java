package io.moldau.ops.training;

import io.moldau.ops.logging.LoggingProvider;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Brokers 2 and 3 of a training run, in a process of their own. Owned by one thread.
///
/// Every node keeps the whole cache in memory. In the trained JVM these brokers would add what only a node without the
/// active controller needs, such as Protobuf's descriptors.
final class TrainingPeers implements AutoCloseable {

    private static final String READY = "peers are ready, broker 2 on port ";
    private static final long STOP_SECONDS = 30;

    private final Process process;
    private final BufferedReader output;

    TrainingPeers(Path folder, int controllerPort) throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        TrainingPeers.class.getName(),
                        folder.toString(),
                        Integer.toString(controllerPort))
                .redirectErrorStream(true)
                .start();
        output = process.inputReader(StandardCharsets.UTF_8);
    }

    /// Waits until both serve, and returns the port of broker 2. They end by themselves if that takes too long.
    int awaitReady() throws IOException {
        var log = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(READY)) {
                return Integer.parseInt(line.substring(READY.length()));
            }
            log.append('\n').append(line);
        }
        throw new IOException("The other brokers of the training run did not start:" + log);
    }

    @Override
    public void close() throws IOException {
        try (output) {
            process.getOutputStream().close();
            var _ = process.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }

    /// Runs until standard input ends, as it does when the training run dies.
    ///
    /// @param words the folder for the nodes' data, and the controller's port
    public static void main(String[] words) throws IOException, InterruptedException {
        LoggingProvider.use();
        var settings = Map.of(
                "process.roles",
                "broker",
                "listeners",
                TrainingRun.LISTENER,
                "admin.listener",
                "",
                "controller.quorum.bootstrap.servers",
                "127.0.0.1:" + words[1]);
        try (var second = TrainingRun.start(Path.of(words[0]), 2, settings);
                var third = TrainingRun.start(Path.of(words[0]), 3, settings)) {
            second.node().awaitReady(TrainingRun.READY_TIMEOUT);
            third.node().awaitReady(TrainingRun.READY_TIMEOUT);
            System.out.println(READY + TrainingRun.port(second.node(), false));
            var _ = System.in.read();
        }
    }
}
