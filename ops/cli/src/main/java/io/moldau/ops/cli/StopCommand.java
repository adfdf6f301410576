package io.moldau.ops.cli;

import io.moldau.ops.json.JsonText;
import io.moldau.ops.text.PlainText;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau stop`: stops a node of this machine in order, if wanted only when nobody is hurt by it.
@Command(
        name = "stop",
        description = {
            "Shuts down a node on this machine gracefully, as Ctrl-C does, and waits until it has" + " exited.",
            "",
            "With --when-safe it first waits until the node reports that neither the quorum nor any"
                    + " min.insync.replicas depends on it. The process that owns the admin listener gets"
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

    private static final int MOST_REASONS = 3;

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
        if (whenSafe) {
            awaitSafe();
        }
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
        context.print(json, Map.of("pid", process, "stopped", true), "The node (process " + process + ") has stopped.");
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

    private void awaitSafe() {
        URI question = node.resolve("/safe-to-stop");
        String told = "";
        for (int second = 0; ; second++) {
            Machine.Answer answer = context.machine().get(question);
            if (answer.status() == 200) {
                return;
            }
            if (answer.status() != 503) {
                throw new ToolException(
                        question + " does not report whether it is safe: "
                                + (answer.status() == 0 ? answer.body() : "status " + answer.status()) + ".",
                        "Check that this is the node's admin listener, which it prints at its start.");
            }
            String reasons = reasons(answer.body());
            if (second >= timeoutSeconds) {
                throw new ToolException(
                        "It is not safe to stop the node, after " + timeoutSeconds + " s: " + reasons + ".",
                        "'moldau doctor' shows what is wrong with the cluster. Without --when-safe the node is"
                                + " stopped anyway.");
            }
            if (!reasons.equals(told)) {
                context.note("not safe yet: " + reasons);
                told = reasons;
            }
            context.machine().pause(STEP);
        }
    }

    private static String reasons(String body) {
        Object response;
        try {
            response = JsonText.read(body);
        } catch (IllegalArgumentException e) {
            // A proxy's own page says more than the parser's complaint.
            response = null;
        }
        if (!(response instanceof Map<?, ?> members && members.get("reasons") instanceof List<?> reasons)) {
            return PlainText.line(body.strip());
        }
        return PlainText.line(reasons.stream()
                        .limit(MOST_REASONS)
                        .map(String::valueOf)
                        .collect(Collectors.joining("; ")))
                + (reasons.size() > MOST_REASONS ? "; and more" : "");
    }
}
