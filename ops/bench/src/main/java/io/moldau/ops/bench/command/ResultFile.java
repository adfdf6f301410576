package io.moldau.ops.bench.command;

import io.moldau.ops.bench.Report;
import io.moldau.ops.cli.ToolException;
import io.moldau.ops.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// The file of `bench compare --out`. A report without a round is not written, as it would replace an earlier result.
final class ResultFile {

    private static final String REMEDY = "Name a file in a directory that exists and that you can write to.";

    private final Path file;
    private final Consumer<String> notes;

    /// Checks the path now, since a run can take hours.
    ResultFile(Path file, Consumer<String> notes) {
        this.file = file;
        this.notes = notes;
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || Files.isDirectory(file)) {
            throw new ToolException("--out " + file + " is a directory.", REMEDY);
        }
        if (!Files.isDirectory(directory)) {
            throw new ToolException("--out " + file + " is in a directory that does not exist.", REMEDY);
        }
        if (!Files.isWritable(Files.exists(file) ? file : directory)) {
            throw new ToolException("--out " + file + " is not writable.", REMEDY);
        }
    }

    /// The measurement goes on after a failure; [#saveFinal] reports it if it lasts.
    void saveSoFar(Report report) {
        try {
            write(report);
        } catch (IOException e) {
            notes.accept("cannot write " + file + ": " + e);
        }
    }

    void saveFinal(Report report) {
        try {
            notes.accept(file + (write(report) ? " is written" : " is not written, since no round has ended"));
        } catch (IOException e) {
            throw new ToolException(
                    "--out " + file + " cannot be written: " + e + ".", "The results are printed above.");
        }
    }

    private boolean write(Report report) throws IOException {
        if (report.isEmpty()) {
            return false;
        }
        Files.writeString(file, Json.indented(report.json()) + "\n");
        return true;
    }
}
