package io.moldau.ops;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Reports the progress of a start to a service manager, in one line: `starting`, `waiting` for the quorum or
/// an operator, or `ready` and the admin listener's URL. Its thread ends when the node is ready.
final class StatusFile {

    static final String VARIABLE = "MOLDAU_STATUS_FILE";

    private static final String READY = "ready ";
    private static final long STEP_MS = 200;

    private final Path file;
    private String written = "";
    private boolean warned;

    private StatusFile(Path file) {
        this.file = file;
    }

    /// @param adminUrl empty if there is no admin listener
    /// @param ready as `/ready` decides it. A controller has started long before it votes
    record Started(String adminUrl, BooleanSupplier ready) {}

    /// Does nothing unless the environment names a file.
    static void keep(Map<String, String> environment, Hazards hazards, CompletableFuture<Started> started) {
        String name = environment.getOrDefault(VARIABLE, "");
        if (!name.isEmpty()) {
            var status = new StatusFile(Path.of(name));
            Thread.ofPlatform().name("moldau-status").daemon().start(() -> status.follow(hazards, started));
        }
    }

    private void follow(Hazards hazards, CompletableFuture<Started> started) {
        while (true) {
            String line = line(hazards, started.isDone() ? started.join() : null);
            write(line);
            if (line.startsWith(READY)) {
                return;
            }
            new CompletableFuture<String>()
                    .completeOnTimeout("", STEP_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    static String line(Hazards hazards, @Nullable Started started) {
        if (started != null) {
            return started.ready().getAsBoolean() ? READY + started.adminUrl() : "waiting";
        }
        return hazards.awaitsOperator() || hazards.count(Hazard.WAITING_FOR_CONTROLLER) > 0 ? "waiting" : "starting";
    }

    private void write(String line) {
        if (line.equals(written)) {
            return;
        }
        try {
            Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), line + "\n");
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            written = line;
        } catch (IOException e) {
            if (!warned) {
                warned = true;
                LoggerFactory.getLogger(StatusFile.class)
                        .warn("Cannot write {}, so the start is not reported. Check {}.", file, VARIABLE, e);
            }
        }
    }
}
