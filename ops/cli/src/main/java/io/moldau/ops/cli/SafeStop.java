package io.moldau.ops.cli;

import io.moldau.ops.json.JsonText;
import io.moldau.ops.text.PlainText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Waits until a node may stop. The node requests the controller's permission while this command keeps the file
/// fresh that `/safe-to-stop` names. Owned by the command's thread.
final class SafeStop {

    private static final Duration STEP = Duration.ofSeconds(1);
    private static final int MOST_REASONS = 3;
    private static final String ORDER = "stop.order";

    private final ToolContext context;
    private final URI url;
    private @Nullable Path order;

    SafeStop(ToolContext context, URI node) {
        this.context = context;
        this.url = node.resolve("/safe-to-stop");
    }

    /// Returns whether the controller has granted the stop; if not, only the node has judged it.
    boolean await(int timeoutSeconds) {
        try {
            return poll(timeoutSeconds);
        } finally {
            withdraw();
        }
    }

    private boolean poll(int timeoutSeconds) {
        String reported = "";
        for (int second = 0; ; second++) {
            Machine.Answer response = get();
            if (response.status() == 503
                    && Boolean.FALSE.equals(fields(response).get("waitingHelps"))) {
                throw new ToolException(
                        "It is not safe to stop the node, and waiting cannot change that: " + reasons(response) + ".",
                        "Add replicas or voters, or lower min.insync.replicas. Without --when-safe the node is"
                                + " stopped anyway.");
            }
            if (response.status() == 200) {
                String obstacle = order(fields(response).get("orderFile"));
                if (obstacle != null) {
                    context.note("The controller was not consulted, because " + obstacle
                            + ". Do not stop another node at the same time.");
                    return false;
                }
                response = get();
                withdraw();
                if (response.status() == 200
                        && Boolean.TRUE.equals(fields(response).get("granted"))) {
                    return true;
                }
            }
            String reasons = response.status() == 200 ? "the node does not see " + ORDER : reasons(response);
            if (second >= timeoutSeconds) {
                throw new ToolException(
                        "It is not safe to stop the node, after " + timeoutSeconds + " s: " + reasons + ".",
                        "'moldau doctor' shows what is wrong with the cluster. Without --when-safe the node is"
                                + " stopped anyway.");
            }
            if (!reasons.equals(reported)) {
                context.note("not safe yet: " + reasons);
                reported = reasons;
            }
            context.machine().pause(STEP);
        }
    }

    private Machine.Answer get() {
        Machine.Answer response = context.machine().get(url);
        if (response.status() != 200 && response.status() != 503) {
            throw new ToolException(
                    url + " does not report whether it is safe: "
                            + (response.status() == 0 ? response.body() : "status " + response.status()) + ".",
                    "Check that this is the node's admin listener, which it prints at its start.");
        }
        return response;
    }

    /// Returns why the file cannot be written, or null.
    private @Nullable String order(@Nullable Object named) {
        if (!(named instanceof String name) || !name.endsWith("/" + ORDER)) {
            return "the cluster is below level 2 ('moldau upgrade status')";
        }
        try {
            Path file = Path.of(name);
            // Root may run this in a directory that the node's user controls.
            Files.newByteChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)
                    .close();
            order = file;
            Files.setLastModifiedTime(file, FileTime.fromMillis(context.time().milliseconds()));
            return null;
        } catch (IOException e) {
            return PlainText.line(name + " cannot be written (" + e + ")");
        }
    }

    private void withdraw() {
        Path file = order;
        order = null;
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            context.note(file + " cannot be deleted; it has no effect after ten seconds: " + e);
        }
    }

    /// Empty for a proxy's own page, whose text says more than a parser's complaint.
    private static Map<?, ?> fields(Machine.Answer response) {
        try {
            return JsonText.read(response.body()) instanceof Map<?, ?> members ? members : Map.of();
        } catch (IllegalArgumentException e) {
            return Map.of();
        }
    }

    private static String reasons(Machine.Answer response) {
        if (!(fields(response).get("reasons") instanceof List<?> reasons)) {
            return PlainText.line(response.body().strip());
        }
        return PlainText.line(reasons.stream()
                        .limit(MOST_REASONS)
                        .map(String::valueOf)
                        .collect(Collectors.joining("; ")))
                + (reasons.size() > MOST_REASONS ? "; and more" : "");
    }
}
