package io.moldau.ops.node;

import io.moldau.ops.cli.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A program that ran to its end, and what it said.
///
/// @param output both streams together
public record Ran(int status, String output) {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /// Runs our launcher with these words.
    public static Ran moldau(String... words) throws IOException, InterruptedException {
        return moldau(PATIENCE, words);
    }

    /// For a command that waits for long work.
    public static Ran moldau(Duration patience, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(NodeProcess.launcher().toString()));
        command.addAll(List.of(words));
        return of(new ProcessBuilder(command), "", patience);
    }

    /// Runs a command that asks a cluster. The short form does so in this process, which saves the start of a JVM.
    public static Ran command(String... words) throws IOException, InterruptedException {
        if (Boolean.getBoolean("moldau.long")) {
            return moldau(words);
        }
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        int status = Tool.run(InputStream.nullInputStream(), writer, writer, words);
        return new Ran(status, output.toString());
    }

    /// Runs a program and gives it the input. One that does not end is killed, and fails the test with what it said.
    public static Ran of(ProcessBuilder program, String input) throws IOException, InterruptedException {
        return of(program, input, PATIENCE);
    }

    private static Ran of(ProcessBuilder program, String input, Duration patience)
            throws IOException, InterruptedException {
        Path in = Files.createTempFile("program", ".in");
        Path out = Files.createTempFile("program", ".out");
        try {
            Files.writeString(in, input);
            Process process = program.redirectInput(in.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(out.toFile())
                    .start();
            boolean ended = process.waitFor(patience.toSeconds(), TimeUnit.SECONDS);
            if (!ended) {
                process.destroyForcibly().waitFor();
            }
            // Some programs print bytes that are no text.
            String said = new String(Files.readAllBytes(out), StandardCharsets.UTF_8);
            if (!ended) {
                throw new AssertionError(program.command() + " did not end; it said:\n" + said);
            }
            return new Ran(process.exitValue(), said);
        } finally {
            Files.delete(in);
            Files.delete(out);
        }
    }

    /// What it said, if it succeeded; else the test fails with that.
    public String succeeded() {
        return endedWith(0);
    }

    public String endedWith(int expected) {
        if (status != expected) {
            throw new AssertionError("It ended with " + status + " and said:\n" + output);
        }
        return output;
    }
}
