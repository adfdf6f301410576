package io.moldau.ops.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Runs lists of commands with Apache Kafka's own tools and compares what they print with two clusters.
public final class ToolParity {

    private static final long DEADLINE_SECONDS = 600;
    private static final String TOOLS = "org.apache.kafka.tools.";
    private static final String OWN_TOOLS = "io.moldau.";

    /// What may differ by nature, in this order.
    private static final List<Mask> MASKS = List.of(
            Mask.of("127\\.0\\.0\\.1:\\d+", "HOST"),
            Mask.of("(?<=[\\[\" (=:/])/\\S*?/data(?=[\"\\] ,/]|$)", "FOLDER"),
            Mask.of("(?<=TopicId: )\\S+", "ID"),
            Mask.of("[\\w.-]+?-[0-9a-f]{8}-[0-9a-f-]{27}", "MEMBER"),
            // Of the consumer protocol: 16 bytes in base64.
            Mask.of("(?<= )(?=[\\w-]*[A-Z])(?=[\\w-]*[a-z])[\\w-]{22}(?= )", "MEMBER"),
            Mask.of("(CreateTime:|LogAppendTime:)\\d{13}", "TIME"),
            Mask.of("\"timestamp\":\\d{13}", "TIME"),
            // A producer without keys stays with a partition that it drew.
            Mask.of("\"producer_send_success\",\"key\":null,\"value\":\"(\\d+)\",\"partition\":\\d+", "SENT $1"),
            Mask.of("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d:\\d+", "TIME"),
            Mask.of("\\[\\d{4}-\\d\\d-\\d\\d[^]]*]", "TIME"),
            // A timestamp's distance from the first one of its batch takes a byte more or less.
            Mask.of("(?<=\"size\":)\\d+", "SIZE"),
            Mask.of("\"avg_throughput\":[^,}]+", "RATE"),
            // Sets in messages of the tools, in an order that changes from run to run.
            Mask.of("(?<=Valid states are: ).*", "STATES"),
            Mask.of("(?<=Valid types are: ).*", "TYPES"),
            Mask.of("\\[[a-z-]+](, \\[[a-z-]+])+", "OPTIONS"),
            // Each broker words its refusals itself. Their class counts, which some tools only log.
            Mask.of("(common\\.errors\\.\\w+): .*", "$1"),
            Mask.of("(Error while executing [a-z ]+ command) : .*", "$1"),
            Mask.of("(?m)^\\d\\d:\\d\\d:\\d\\d\\.\\d{3} .*(common\\.errors\\.\\w+)$", "LOG $1"),
            // The rest of the tools' own log; what they print themselves says the same.
            Mask.of("(?m)^\\d\\d:\\d\\d:\\d\\d\\.\\d{3} [A-Z]+ .*$", "LOG"),
            Mask.of(" +", " "),
            Mask.of("(?m)[ \t]+$", ""));

    private record Mask(Pattern pattern, String name) {
        static Mask of(String pattern, String name) {
            return new Mask(Pattern.compile(pattern), name);
        }
    }

    record Command(String tool, List<String> arguments, String input) {
        String line(String bootstrap, Path folder) {
            var words = new ArrayList<String>();
            words.add(tool.startsWith(OWN_TOOLS) ? tool : TOOLS + tool);
            words.add("--bootstrap-server");
            words.add(bootstrap);
            arguments.forEach(word -> words.add(word.replace("FOLDER", folder.toString())));
            words.add(input);
            return String.join("\t", words);
        }
    }

    static Command command(String tool, String... arguments) {
        return new Command(tool, List.of(arguments), "");
    }

    static Command typing(String input, String tool, String... arguments) {
        return new Command(tool, List.of(arguments), input);
    }

    private ToolParity() {}

    /// The same outputs, but for settings of our own.
    static void assertSame(List<Command> commands, List<String> reference, List<String> ours) {
        assertThat(ours).hasSize(commands.size());
        assertThat(reference).hasSize(commands.size());
        var differences = new ArrayList<String>();
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            List<String> theirLines = reference.get(i).lines().toList();
            // The reference cannot have our own settings.
            List<String> ourLines = ours.get(i)
                    .lines()
                    .filter(line -> !line.strip().startsWith("moldau."))
                    .toList();
            for (int at = 0; at < Math.max(theirLines.size(), ourLines.size()); at++) {
                String theirs = at < theirLines.size() ? theirLines.get(at) : "";
                String own = at < ourLines.size() ? ourLines.get(at) : "";
                if (!theirs.equals(own)) {
                    differences.add(command.tool() + " " + String.join(" ", command.arguments()) + "\n  reference: "
                            + theirs + "\n  Moldau:    " + own);
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    static List<String> run(List<Command> commands, String bootstrap, Path folder) throws Exception {
        return runLines(commands.stream().map(it -> it.line(bootstrap, folder)).toList(), folder);
    }

    /// Runs lines as [ToolBatch] reads them. Returns for each the exit status and, below it, the masked output.
    public static List<String> runLines(List<String> lines, Path folder) throws Exception {
        var file = Files.write(folder.resolve("commands"), lines);
        var out = folder.resolve("out");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-Duser.timezone=UTC",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                        "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients=off",
                        "-cp",
                        Tool.classPath(),
                        ToolBatch.class.getName(),
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        if (!process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
            throw new AssertionError(
                    "The tools were not done within " + DEADLINE_SECONDS + " s:\n" + Files.readString(out));
        }
        List<String> outputs = List.of(mask(Files.readString(out)).split(ToolBatch.MARK)).stream()
                .skip(1)
                .toList();
        assertThat(outputs.size())
                .as("tools that ended:%n%s", Files.readString(out))
                .isEqualTo(lines.size());
        return outputs;
    }

    private static String mask(String text) {
        String masked = text;
        for (Mask mask : MASKS) {
            masked = mask.pattern().matcher(masked).replaceAll(mask.name());
        }
        return masked;
    }
}
