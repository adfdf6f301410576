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
import org.slf4j.LoggerFactory;

/// Reports the progress of a start to a service manager, in one line: `starting`, `waiting` for the quorum or
/// an operator, or `ready` and the admin listener's URL. Its thread ends when the node is ready.
final class StatusFile {

    static final String VARIABLE = "MOLDAU_STATUS_FILE";

    private static final long STEP_MS = 200;

    private final Path file;
    private String written = "";
    private boolean warned;

    private StatusFile(Path file) {
        this.file = file;
    }

    /// Does nothing unless the environment names a file.
    ///
    /// @param ready completes with the admin listener's URL, which is empty if there is none
    static void keep(Map<String, String> environment, Hazards hazards, CompletableFuture<String> ready) {
        String name = environment.getOrDefault(VARIABLE, "");
        if (!name.isEmpty()) {
            var status = new StatusFile(Path.of(name));
            Thread.ofPlatform().name("moldau-status").daemon().start(() -> status.follow(hazards, ready));
        }
    }

    private void follow(Hazards hazards, CompletableFuture<String> ready) {
        while (!ready.isDone()) {
            write(isWaiting(hazards) ? "waiting" : "starting");
            ready.copy().completeOnTimeout("", STEP_MS, TimeUnit.MILLISECONDS).join();
        }
        write("ready " + ready.join());
    }

    static boolean isWaiting(Hazards hazards) {
        return hazards.awaitsOperator() || hazards.count(Hazard.WAITING_FOR_CONTROLLER) > 0;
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
