package io.moldau.ops;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.common.config.ConfigException;
import io.moldau.common.hazard.Hazard;
import io.moldau.ops.logging.LoggingProvider;
import io.moldau.ops.settings.Findings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;

/// Where a node's process begins and ends. The launcher `bin/moldau` calls it.
///
/// Exit status: 1 when the node cannot start, 2 when the command line or the configuration is wrong; after a signal
/// the JVM's own, 128 and the signal's number.
public final class Main {

    private static final int CANNOT_START = 1;
    private static final int WRONG_USE = 2;
    private static final Duration STALLED_STOP_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private Main() {}

    /// @param words the command and its arguments
    public static void main(String[] words) throws InterruptedException {
        LoggingProvider.use();
        var arguments = List.of(words);
        var command = arguments.isEmpty() ? "" : arguments.getFirst();
        switch (command) {
            case "start" -> start(arguments.subList(1, arguments.size()));
            case "version" -> System.out.println("Moldau " + version());
            case "--version" -> System.out.println("Moldau " + version() + " (commit " + BuildCommit.read() + ")");
            default -> refuse("Unknown command '" + command + "'; it is one of start, version.", WRONG_USE);
        }
    }

    private static void start(List<String> words) throws InterruptedException {
        NameCache.shorten();
        NodeSettings.Loaded loaded;
        try {
            ProcessOutput.checkSettings();
            loaded = NodeSettings.load(StartArguments.parse(words), System.getenv(), Path.of("/"));
        } catch (UsageException e) {
            refuse(Objects.requireNonNullElse(e.getMessage(), e.toString()), WRONG_USE);
            return;
        }
        Findings findings = loaded.findings();
        try {
            if (findings.errors().isEmpty()) {
                run(NodeConfig.fromProperties(loaded.settings()), loaded);
            }
        } catch (ConfigException e) {
            findings.error(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        } catch (StartException e) {
            refuse(findings.redact(Objects.requireNonNullElse(e.getMessage(), e.toString())), CANNOT_START);
        }
        // The full check reads key stores and directories, so a start that succeeds does without it.
        SettingsCheck check = SettingsCheck.of(loaded);
        check.warnings().forEach(ProcessOutput::warning);
        check.errors().forEach(ProcessOutput::error);
        System.exit(WRONG_USE);
    }

    /// Returns only by an exception: a signal ends the process.
    private static void run(NodeConfig config, NodeSettings.Loaded loaded) throws InterruptedException {
        ProcessOutput.logUncaughtExceptions();
        SettingsCheck.checkScramUser(config, loaded.findings());
        loaded.findings().warnings().forEach(ProcessOutput::warning);
        NodeServices services = AdministeredNode.processServices();
        var started = new CompletableFuture<StatusFile.Started>();
        StatusFile.keep(System.getenv(), services.hazards(), started);
        var node = AdministeredNode.start(config, services, version());
        // SIGTERM, SIGINT and System.exit all come by here.
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform().name("moldau-stop").unstarted(() -> stop(node)));
        awaitReady(node);
        started.complete(new StatusFile.Started(
                Objects.requireNonNullElse(node.adminUrl(), ""),
                node.node().view().serving()));
        ProcessOutput.status(
                Announcement.of(node.node(), node.adminUrl(), version(), NodeSettings.dataOf(loaded.settings())));
        var _ = node.dialItself();
        new CountDownLatch(1).await();
    }

    private static void awaitReady(AdministeredNode node) throws InterruptedException {
        // One more period after the operator has acted, so that the node has the usual time to become ready.
        boolean waitedForOperator = false;
        while (true) {
            try {
                node.node().awaitReady(READY_TIMEOUT);
                return;
            } catch (StartException e) {
                boolean waitsForOperator = node.hazards().awaitsOperator();
                if (!(e.getCause() instanceof TimeoutException) || !(waitsForOperator || waitedForOperator)) {
                    throw e;
                }
                waitedForOperator = waitsForOperator;
            }
        }
    }

    private static void stop(AdministeredNode node) {
        Thread closing = Thread.ofPlatform().name("moldau-close").daemon().start(() -> {
            node.close();
            ProcessOutput.status("Moldau has stopped.");
        });
        try {
            for (Duration wait = STALLED_STOP_TIMEOUT; !closing.join(wait); wait = Duration.ofSeconds(1)) {
                if (node.hazards().count(Hazard.LOG_DIRECTORY_STALLED) > 0) {
                    ProcessOutput.error("A log directory does not respond, so Moldau ends without a clean shutdown.");
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void refuse(String message, int status) {
        ProcessOutput.error(message);
        System.exit(status);
    }

    private static String version() {
        return Objects.requireNonNullElse(Main.class.getPackage().getImplementationVersion(), "(from classes)");
    }
}
