package io.moldau.ops.cli;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau stop`: stops a node of this machine in order, if wanted only when nobody is hurt by it.
@Command(
        name = "stop",
        description = {
            "Shuts down a node on this machine gracefully, as Ctrl-C does, and waits until it has" + " exited.",
            "",
            "With --when-safe it first waits until the active controller grants the stop: neither the quorum nor any"
                    + " min.insync.replicas may depend on the node, counting others with a grant as stopped. The process that owns the admin listener gets"
                    + " SIGTERM."
        },
        footer = {
            "",
            "Examples:",
            "  moldau stop --when-safe",
            "  moldau stop --node http://127.0.0.1:9645 --when-safe --timeout 600",
            "  moldau stop --pid 4711"
        })
final class StopCommand implements Callable<Integer> {

    private static final Duration STEP = Duration.ofSeconds(1);

    private final ToolContext context;

    @Option(
            names = "--node",
            paramLabel = "URL",
            defaultValue = "http://127.0.0.1:9644",
            description = "The node's admin listener, as printed at its start (default: ${DEFAULT-VALUE}).")
    private URI node = URI.create("http://127.0.0.1:9644");

    @Option(
            names = "--pid",
            paramLabel = "PID",
            description = "The node's process id, on systems that do not show which process owns a port.")
    private @Nullable Long pid;

    @Option(names = "--when-safe", description = "Wait until it is safe.")
    private boolean whenSafe;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "300",
            description = "How long to wait until it is safe, and again until it has exited (default:"
                    + " ${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    StopCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        long process = process();
        boolean granted = whenSafe && new SafeStop(context, node).await(timeoutSeconds);
        if (!context.machine().terminate(process)) {
            throw new ToolException(
                    "Process " + process + " cannot be signalled: it has exited, or belongs to another user.",
                    "Run the command as the user that runs the node.");
        }
        for (int second = 0; context.machine().isAlive(process); second++) {
            if (second >= timeoutSeconds) {
                throw new ToolException(
                        "Process " + process + " was asked to stop and is still running after " + timeoutSeconds
                                + " s.",
                        "It may be flushing a lot of data; check its log. --timeout waits longer.");
            }
            if (second > 0 && second % 10 == 0) {
                context.note("process " + process + " is stopping, " + second + " s");
            }
            context.machine().pause(STEP);
        }
        context.print(
                json,
                Map.of("pid", process, "stopped", true, "granted", granted),
                "The node (process " + process + ") has stopped.");
        return ClusterCommand.DONE;
    }

    private long process() {
        Long given = pid;
        if (given != null) {
            if (!context.machine().isAlive(given)) {
                throw new ToolException("There is no process " + given + ".", "Find the node's process with 'ps'.");
            }
            return given;
        }
        int port = node.getPort();
        OptionalLong listener =
                port < 0 ? OptionalLong.empty() : context.machine().listener(port);
        if (listener.isEmpty()) {
            throw new ToolException(
                    "No process of this machine and user is known to listen at " + node + ".",
                    "Give the node's admin listener with --node, or its process with --pid.");
        }
        return listener.getAsLong();
    }
}
