package io.moldau.ops.queue;

import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Debian's RabbitMQ with its default settings, its own directories, and all its ports on the loopback interface.
final class RabbitServer implements AutoCloseable {

    static final String HOST = "127.0.0.1";

    /// The script in /usr/sbin changes to the service's user and directories.
    private static final Path SCRIPT = Path.of("/usr/lib/rabbitmq/bin/rabbitmq-server");

    private final int port = NodeProcess.freePort();
    private final List<Process> processes = new ArrayList<>();

    private RabbitServer() {}

    static boolean isInstalled() {
        return Files.isExecutable(SCRIPT);
    }

    static RabbitServer start(Path folder) throws IOException {
        var server = new RabbitServer();
        try {
            server.launch(Files.createDirectories(folder));
            return server;
        } catch (Throwable e) {
            server.close();
            throw e;
        }
    }

    private void launch(Path folder) throws IOException {
        int epmdPort = NodeProcess.freePort();
        Path config =
                Files.writeString(folder.resolve("rabbitmq.conf"), "listeners.tcp.1 = " + HOST + ":" + port + "\n");
        Map<String, String> environment = Map.ofEntries(
                Map.entry("HOME", folder.toString()),
                Map.entry("ERL_EPMD_ADDRESS", HOST),
                Map.entry("ERL_EPMD_PORT", Integer.toString(epmdPort)),
                Map.entry("RABBITMQ_NODENAME", "benchmark@localhost"),
                Map.entry("RABBITMQ_DIST_PORT", Integer.toString(NodeProcess.freePort())),
                Map.entry("RABBITMQ_CONFIG_FILE", config.toString()),
                Map.entry("RABBITMQ_CONF_ENV_FILE", folder.resolve("env.conf").toString()),
                Map.entry(
                        "RABBITMQ_ENABLED_PLUGINS_FILE",
                        folder.resolve("plugins").toString()),
                Map.entry("RABBITMQ_MNESIA_BASE", folder.resolve("data").toString()),
                Map.entry("RABBITMQ_LOG_BASE", folder.resolve("logs").toString()),
                Map.entry("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-kernel inet_dist_use_interface {127,0,0,1}"));
        // Erlang would start epmd as a daemon, which outlives the test.
        run(folder, environment, epmdPort, "epmd");
        run(folder, environment, port, SCRIPT.toString());
    }

    private void run(Path folder, Map<String, String> environment, int listensOn, String program) throws IOException {
        Path output = folder.resolve("output-" + listensOn);
        var builder = new ProcessBuilder(program)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        processes.add(process);
        Await.until(program, Duration.ofMinutes(2), () -> {
            if (!process.isAlive()) {
                throw new AssertionError(program + " ended:\n" + Files.readString(output));
            }
            new Socket(HOST, listensOn).close();
            return true;
        });
    }

    int port() {
        return port;
    }

    /// Erlang's virtual machine.
    ProcessHandle process() {
        return processes
                .getLast()
                .descendants()
                .filter(it -> it.info().command().orElse("").endsWith("beam.smp"))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        for (Process process : processes.reversed()) {
            process.descendants().toList().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
