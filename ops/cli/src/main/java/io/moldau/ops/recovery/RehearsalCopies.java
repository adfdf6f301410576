package io.moldau.ops.recovery;

import io.moldau.broker.lifecycle.RehearsalDirectories;
import io.moldau.common.Uuid;
import io.moldau.metadata.recovery.Rehearsal;
import io.moldau.ops.cli.ToolException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What `moldau quorum recover --rehearsal --log-dirs` does to the copies of brokers' log directories.
///
/// @param clusterId the rehearsal's
/// @param changed false in a dry run
public record RehearsalCopies(Uuid clusterId, List<Path> directories, boolean changed) {

    /// Checks all directories before it changes one.
    ///
    /// @throws ToolException if one is in use or no log directory, or they are not of one cluster
    public static RehearsalCopies convert(List<Path> directories, boolean confirmed) throws IOException {
        Uuid clusterId = rehearsalId(directories.getFirst());
        for (Path directory : directories) {
            if (!rehearsalId(directory).equals(clusterId)) {
                throw new ToolException(
                        directory + " and " + directories.getFirst() + " belong to different clusters.",
                        "Name the copies of one cluster only.");
            }
            try (var target = new RecoveryTarget(directory)) {
                if (confirmed) {
                    target.checkOwner(System.getProperty("user.name", ""));
                }
            }
        }
        if (confirmed) {
            for (Path directory : directories) {
                try (var target = new RecoveryTarget(directory)) {
                    target.convertForRehearsal();
                }
            }
        }
        return new RehearsalCopies(clusterId, List.copyOf(directories), confirmed);
    }

    private static Uuid rehearsalId(Path directory) throws IOException {
        return Rehearsal.id(RehearsalDirectories.clusterId(directory)
                .orElseThrow(() -> new ToolException(
                        directory + " has no meta.properties.", "Name copies of log directories with --log-dirs.")));
    }

    public Map<String, Object> json() {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("converted", changed);
        value.put("clusterId", clusterId.toString());
        value.put("logDirs", directories.stream().map(Path::toString).toList());
        return value;
    }

    public String text() {
        return changed
                ? directories + " belong to the rehearsal's cluster " + clusterId + " now. Start their brokers without"
                        + " the controller role, and with the rehearsal's controller in"
                        + " controller.quorum.bootstrap.servers."
                : "Nothing was changed. With --confirm, " + directories + " leave their cluster for " + clusterId
                        + ". Check that they are copies.";
    }
}
