package io.moldau.broker.replica;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.dir.LogDirs;
import java.nio.file.Path;
import java.util.List;

/// Keeps the hazard raised for as long as a log directory holds logs that were set aside, across restarts, and clears
/// it when a person has removed them. Called periodically by one thread that may wait for the disk.
public final class StrayReport {

    private static final int MAX_NAMED = 10;

    private final LogDirs logs;
    private final Hazards hazards;

    public StrayReport(LogDirs logs, Hazards hazards) {
        this.logs = logs;
        this.hazards = hazards;
    }

    public void refresh() {
        logs.strays().forEach((directory, names) -> {
            if (names.isEmpty()) {
                hazards.clear(Hazard.STRAY_LOGS, directory.toString());
            } else {
                hazards.raise(Hazard.STRAY_LOGS, directory.toString(), text(directory, names));
            }
        });
    }

    private static String text(Path directory, List<String> names) {
        return "Logs that the metadata does not assign to this broker, that were in two of its directories, or that are"
                + " corrupt and were not copied again in full, and records that a recovery truncated at a corrupt"
                + " batch, are kept in " + directory + ": "
                + String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())))
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "")
                + ". They may hold the only copy of acknowledged records, and Moldau never deletes them. Inspect them"
                + " with 'moldau log dump', and remove them when they are not needed."
                + (names.stream().anyMatch(name -> name.endsWith(".pending-stray"))
                        ? " Keep a folder while its name ends with .pending-stray."
                        : "");
    }
}
