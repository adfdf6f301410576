package io.moldau.ops.commands;

import io.moldau.ops.cli.Tool;
import io.moldau.ops.node.NodeProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// One run of the launcher.
///
/// @param out standard output alone
record Launch(int status, String out, String error) {

    private static final long WAIT_SECONDS = 90;

    /// @param folder for what it prints
    /// @param input what it reads
    static Launch of(Path folder, String input, String... words) throws IOException, InterruptedException {
        return of(folder, input, WAIT_SECONDS, words);
    }

    /// The short form runs the command in this process, which saves the start of a JVM; the long form launches it.
    static Launch cheaply(Path folder, String input, String... words) throws IOException, InterruptedException {
        if (Boolean.getBoolean("moldau.long")) {
            return of(folder, input, words);
        }
        var out = new StringWriter();
        var error = new StringWriter();
        int status = Tool.run(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintWriter(out, true),
                new PrintWriter(error, true),
                words);
        return new Launch(status, out.toString(), error.toString());
    }

    /// As [#of(Path, String, String...)], for what takes long.
    static Launch of(Path folder, String input, long waitSeconds, String... words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(NodeProcess.launcher().toString()));
        command.addAll(Arrays.asList(words));
        Path in = Files.writeString(Files.createTempFile(folder, "in", ""), input);
        Path out = Files.createTempFile(folder, "out", "");
        Path error = Files.createTempFile(folder, "error", "");
        var process = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectOutput(out.toFile())
                .redirectError(error.toFile())
                .start();
        if (!process.waitFor(waitSeconds, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        return new Launch(process.exitValue(), Files.readString(out), Files.readString(error));
    }
}
