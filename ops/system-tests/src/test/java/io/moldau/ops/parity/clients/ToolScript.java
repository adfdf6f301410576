package io.moldau.ops.parity.clients;

import io.moldau.ops.parity.Cluster;
import io.moldau.ops.parity.Observations;
import io.moldau.ops.parity.Script;
import io.moldau.ops.reference.ToolParity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Asks `parity/tools.txt` through Apache Kafka's command-line tools, all in one process.
public final class ToolScript implements Script {

    private static final Path LIST = Path.of("src/test/resources/parity/tools.txt");
    private static final Pattern CHANGES_METADATA =
            Pattern.compile("\\b(create|alter|delete|add|remove|awaitMoves|startStreams|expireTokens)\\b");
    private static final Pattern HAS_ADDRESS = Pattern.compile("BROKERS|SASL|CONTROLLERS|--worker-config");

    @Override
    public String name() {
        return "tools";
    }

    @Override
    public void run(Cluster cluster, Observations seen) throws Exception {
        Path folder = Files.createDirectory(cluster.folder().resolve("tools"));
        Files.write(
                folder.resolve("login"),
                JavaDriver.login(cluster.saslBootstrap()).entrySet().stream()
                        .map(Object::toString)
                        .toList());
        UnaryOperator<String> fill = text -> text.replace("BROKERS", cluster.bootstrap())
                .replace("SASL", cluster.saslBootstrap())
                .replace("CONTROLLERS", cluster.controllerBootstrap())
                .replace("NODES", Integer.toString(cluster.size()))
                .replace("FOLDER", folder.toString());
        var steps = new ArrayList<Step>();
        for (Step step : Step.parse(Files.readString(LIST))) {
            if (step.operation().equals("file")) {
                String[] words = step.text().split(" ", 3);
                Files.writeString(folder.resolve(words[1]), fill.apply(words[2]).translateEscapes());
                continue;
            }
            steps.add(step);
            if (step.succeeds() && CHANGES_METADATA.matcher(step.text()).find()) {
                steps.add(new Step("scene settle", true));
            }
        }
        List<String> outputs = ToolParity.runLines(
                steps.stream().map(ToolScript::batchLine).map(fill).toList(), folder);
        var transcript = new Transcript(seen);
        for (int i = 0; i < steps.size(); i++) {
            note(steps.get(i), outputs.get(i), transcript);
        }
        transcript.checkOutcomes();
    }

    private static String batchLine(Step step) {
        String[] commandAndInput = step.text().replaceFirst(" ~ .*", "").split(" < ", 2);
        var words = new ArrayList<>(List.of(commandAndInput[0].split(" ")));
        if (step.operation().equals("scene")) {
            words.set(0, ToolScene.class.getName());
            words.add(1, "BROKERS");
        } else {
            words.set(0, "org.apache.kafka.tools." + step.operation());
            if (!HAS_ADDRESS.matcher(commandAndInput[0]).find()) {
                words.addAll(1, List.of("--bootstrap-server", "BROKERS"));
            }
        }
        words.add(commandAndInput.length > 1 ? commandAndInput[1] : "");
        return String.join("\t", words);
    }

    /// @param output the exit status, then what the tool printed
    private static void note(Step step, String output, Transcript transcript) {
        boolean succeeded = output.startsWith("0\n");
        if (step.operation().equals("scene") && !step.text().contains(" ~ ")) {
            return;
        }
        List<String> lines = output.lines()
                .skip(1)
                .map(line -> line.replaceAll("\\s+", " ").strip())
                // Which broker coordinates goes by chance.
                .map(line -> line.replaceAll("HOST \\(\\d\\)", "COORDINATOR"))
                .filter(line -> !line.matches("|LOG|at .*|\\.\\.\\. \\d+ more"))
                .toList();
        String[] commandAndPattern = step.text().split(" ~ ", 2);
        if (commandAndPattern.length > 1 && succeeded == step.succeeds()) {
            Pattern compared = Pattern.compile(commandAndPattern[1]);
            lines = lines.stream()
                    .flatMap(line -> compared.matcher(line).results())
                    .map(MatchResult::group)
                    .toList();
            if (lines.isEmpty()) {
                transcript.surprise(step.text() + " finds nothing in " + output);
            }
        }
        // Many tools print in the order of a hash table.
        List<String> parts = Stream.concat(
                        Stream.of(succeeded ? "ok" : "failed"), lines.stream().sorted())
                .toList();
        transcript.add(new Step(commandAndPattern[0], step.succeeds()), succeeded, parts);
    }
}
