package io.moldau.ops.cli;

import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.log.dir.RunMarks;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.ops.report.TextTable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau metadata accept`: a person's decision that the metadata a node has seen is lost for good.
@Command(
        name = "accept",
        description = {
            "Lets a stopped node accept metadata that it refuses: that of a new cluster, or of controllers that were"
                    + " restored from an older copy. It is the last resort when the newer metadata is lost for good, and 'moldau quorum recover' finds no copy of it.",
            "",
            "Back up the data directories first. At its next start the node sets aside every log that the metadata"
                    + " does not know. For the other logs it applies that metadata's retention settings and leaders,"
                    + " which can delete or truncate records. Without --confirm nothing is changed."
        },
        footer = {
            "",
            "Examples:",
            "  moldau metadata accept data",
            "  moldau metadata accept /disk1/moldau /disk2/moldau --confirm"
        })
final class MetadataAcceptCommand implements Callable<Integer> {

    private final ToolContext context;
    private final LogStorage storage = new NioLogStorage();

    @Parameters(paramLabel = "DIR", arity = "1..*", description = "All of the node's log.dirs.")
    private List<Path> directories = List.of();

    @Option(names = "--confirm", description = "Confirms the change.")
    private boolean confirm;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    MetadataAcceptCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        directories.forEach(NewerDirectories::refuse);
        List<Map<String, Object>> found = new ArrayList<>();
        var table = new TextTable("DIRECTORY", "INCARNATION", "OFFSET");
        for (Path directory : directories) {
            MetadataPosition seen = whileLocked(directory, false);
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("directory", directory.toString());
            if (!seen.isNone()) {
                row.put("incarnation", seen.incarnation().toString());
                row.put("offset", seen.offset());
            }
            found.add(row);
            table.row(directory, row.getOrDefault("incarnation", "-"), row.getOrDefault("offset", "-"));
        }
        if (confirm) {
            directories.forEach(directory -> whileLocked(directory, true));
        }
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("accepted", confirm);
        value.put("directories", found);
        context.print(
                json,
                value,
                table + "\n"
                        + (confirm
                                ? "At its next start the node accepts the metadata that its controllers have."
                                : "Nothing was changed. Back up the directories, then repeat with --confirm: older"
                                        + " metadata can delete or truncate records of the topics that it knows."));
        return ClusterCommand.DONE;
    }

    /// Returns the stored position. The file is renamed rather than deleted, so that the decision can be undone.
    private MetadataPosition whileLocked(Path directory, boolean forget) {
        if (!storage.exists(directory.resolve("meta.properties"))) {
            if (storage.exists(directory.resolve("__cluster_metadata"))) {
                // A separate metadata.log.dir stores no position.
                return MetadataPosition.NONE;
            }
            throw new ToolException(
                    directory + " is not a data directory: it has no meta.properties.",
                    "Name the directories of the node's log.dirs.");
        }
        try (Closeable _ = storage.lock(directory.resolve(".lock"))) {
            MetadataPosition seen = PositionFile.read(storage, directory).orElse(MetadataPosition.NONE);
            if (forget && !seen.isNone()) {
                RunMarks.invalidate(storage, directory);
                storage.rename(directory.resolve(PositionFile.NAME), directory.resolve(PositionFile.NAME + ".old"));
                storage.syncDirectory(directory);
            }
            return seen;
        } catch (IOException e) {
            throw new ToolException(
                    directory + " cannot be used: " + e.getMessage() + ".",
                    "Stop the node first, run the command as the user that owns the directory, and free some space if"
                            + " its disk is full.");
        }
    }
}
