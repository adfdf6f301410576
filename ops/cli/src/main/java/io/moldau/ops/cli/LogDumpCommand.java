package io.moldau.ops.cli;

import io.moldau.log.storage.NioLogStorage;
import io.moldau.ops.json.Json;
import io.moldau.ops.text.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau log dump`: what is in the files of a partition.
@Command(
        name = "dump",
        description = {
            "Prints and verifies partition files: checksums, offsets, indexes.",
            "",
            "For a partition directory it summarizes each segment; for a single file (.log, .index,"
                    + " .timeindex, .txnindex, .snapshot, leader-epoch-checkpoint, partition.metadata) it"
                    + " prints everything. The node need not run. The exit status is 1 if something is corrupt."
        },
        footer = {
            "",
            "Examples:",
            "  moldau log dump data/orders-0",
            "  moldau log dump data/orders-0 --records",
            "  moldau log dump data/orders-0/00000000000000000000.log --records --json",
            "  moldau log dump data/orders-0/00000000000000000000.index"
        })
final class LogDumpCommand implements Callable<Integer> {

    private final ToolContext context;

    @Parameters(paramLabel = "PATH", arity = "1..*", description = "Partition directories, or files in them.")
    private List<Path> paths = List.of();

    @Option(names = "--batches", description = "For a directory, also print every batch.")
    private boolean batches;

    @Option(names = "--records", description = "Also print every record.")
    private boolean records;

    @Option(names = "--base64", description = "Like --records, with exact bytes in Base64. Omits nulls.")
    private boolean base64;

    @Option(names = "--json", description = "Print one line of JSON for each item.")
    private boolean json;

    LogDumpCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        paths.forEach(NewerDirectories::refuse);
        var dump =
                new LogDump(new NioLogStorage(), batches || records || base64, records || base64, base64, this::print);
        for (Path path : paths) {
            try {
                if (Files.isDirectory(path)) {
                    dump.folder(path);
                } else if (Files.exists(path)) {
                    dump.file(path);
                } else {
                    throw new ToolException(
                            "There is no file " + path + ".",
                            "Name a partition directory, like data/orders-0, or a file in it.");
                }
            } catch (IOException e) {
                throw new ToolException(
                        path + " cannot be read: " + e + ".", "Check that this user may read the node's files.");
            }
        }
        context.out().flush();
        return dump.isDamaged() ? Tool.REFUSED : ClusterCommand.DONE;
    }

    private void print(Map<String, Object> thing) {
        context.out()
                .println(
                        json
                                ? Json.line(thing)
                                : thing.entrySet().stream()
                                        .map(entry -> entry.getKey().equals(LogDump.KIND)
                                                ? String.valueOf(entry.getValue())
                                                : PlainText.line(entry.getKey() + ": " + entry.getValue()))
                                        .collect(Collectors.joining("  ")));
    }
}
