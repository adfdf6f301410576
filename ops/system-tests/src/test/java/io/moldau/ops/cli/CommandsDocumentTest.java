package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/// `docs/cli.md` is made of the commands. Run with `-Dmoldau.docs.write=true` to write it anew.
class CommandsDocumentTest {

    private static final Path FILE = Checkout.file("ops/docs/cli.md");

    private final CommandLine root = Commands.root();

    @Test
    void theDocumentIsUpToDate() throws IOException {
        String text = document();
        if (Boolean.getBoolean("moldau.docs.write")) {
            Files.writeString(FILE, text);
        }
        assertThat(Files.readString(FILE))
                .as("run the test CommandsDocumentTest with -Dmoldau.test.flags=-Dmoldau.docs.write=true")
                .isEqualTo(text);
    }

    @Test
    void everyCommandHasADescriptionExamplesAndHelp() {
        for (CommandLine command : commands()) {
            var usage = command.getCommandSpec().usageMessage();
            assertThat(usage.description())
                    .as(command.getCommandSpec().qualifiedName())
                    .isNotEmpty();
            assertThat(String.join("\n", usage.footer()))
                    .as(command.getCommandSpec().qualifiedName())
                    .contains("Examples:", "moldau ");
        }
    }

    @Test
    void theLauncherKnowsEveryCommand() throws IOException {
        String launcher = Files.readString(Checkout.file("ops/bin/moldau"));
        for (String command : root.getSubcommands().keySet()) {
            assertThat(launcher)
                    .as(command)
                    .containsPattern("(?m)^  topics \\|.*[| ]" + command + "( \\||\\))|^  " + command + " \\|");
        }
    }

    /// Those that do something, in the order of the help.
    private List<CommandLine> commands() {
        List<CommandLine> commands = new ArrayList<>();
        collect(root, commands);
        return commands;
    }

    private static void collect(CommandLine command, List<CommandLine> into) {
        for (Map.Entry<String, CommandLine> below : command.getSubcommands().entrySet()) {
            if (below.getValue().getCommand() instanceof Callable) {
                into.add(below.getValue());
            }
            collect(below.getValue(), into);
        }
    }

    private String document() {
        var text = new StringBuilder("""
                # The command line

                Generated from the commands in `io.moldau.ops.cli`; do not edit. `moldau help` describes `moldau start` and
                `moldau version`.

                A command prints only its result to standard output, with `--json` as JSON. Progress and errors go to standard
                error; an error has two lines, its cause and its remedy. The exit status is 0 for success, 1 for a failure or a
                problem that was found, and 2 for an invalid command line (for `check-config`, also invalid settings).
                Output that cannot be written is a failure. A closed pipe is one only for `consume` with a group.
                `source <(moldau completion)` enables completion in bash and zsh.

                Commands that connect to a cluster take `--bootstrap-server` (default `localhost:9092`) or
                `--bootstrap-controller`, `--timeout SECONDS`, and `--command-config FILE` with the TLS and SASL properties of
                Kafka's Java client, in UTF-8 or ISO 8859-1. A [profile](#moldau-profile-set) stores address and properties.
                A failed authentication or TLS handshake, and a `security.protocol` that does not match the listener, are reported
                without waiting for the timeout. Of several addresses, those that do not respond within 3 s are left out.
                In JSON, an unknown offset, size or lag is -1.

                | command | what it does |
                |---|---|
                """);
        for (CommandLine command : commands()) {
            text.append("| [`%s`](#%s) | %s |\n"
                    .formatted(
                            command.getCommandSpec().qualifiedName(),
                            command.getCommandSpec().qualifiedName().replace(' ', '-'),
                            command.getCommandSpec().usageMessage().description()[0]));
        }
        for (CommandLine command : commands()) {
            text.append("\n## ")
                    .append(command.getCommandSpec().qualifiedName())
                    .append("\n\n```\n")
                    .append(command.setUsageHelpWidth(100)
                            .getUsageMessage(Ansi.OFF)
                            .strip()
                            .replaceAll("(?m) +$", ""))
                    .append("\n```\n");
        }
        return text.toString();
    }
}
