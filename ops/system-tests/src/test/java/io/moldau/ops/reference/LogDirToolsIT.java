package io.moldau.ops.reference;

import static io.moldau.ops.reference.ToolParity.command;

import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.reference.ToolParity.Command;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker with three log directories, asked by the reference's tools to show them, to move replicas between them and
/// to cordon them: they print what they print of the reference, but for the wording of refusals.
///
/// Both nodes use the same paths, one after the other: the tools print directories in the order of their hashes.
///
/// Long form only: the parity gate compares these tools with fewer options.
@RunsIn(Part.KAFKA_TOOLS)
class LogDirToolsIT {

    private static final String TOPICS = "TopicCommand";
    private static final String CONFIGS = "ConfigCommand";
    private static final String LOG_DIRS = "LogDirsCommand";
    private static final String REASSIGN = "reassign.ReassignPartitionsCommand";
    private static final String CORDONED = "cordoned.log.dirs=";

    /// Settings of broker 1, or with an empty name those of all.
    private static Command configs(String broker, String... words) {
        var all = new ArrayList<>(List.of("--entity-type", "brokers"));
        all.addAll(broker.isEmpty() ? List.of("--entity-default") : List.of("--entity-name", broker));
        all.addAll(List.of(words));
        return command(CONFIGS, all.toArray(String[]::new));
    }

    private static Command reassign(String step, String file, String... more) {
        var all = new ArrayList<>(List.of(step, "--reassignment-json-file", "FOLDER/" + file));
        all.addAll(List.of(more));
        return command(REASSIGN, all.toArray(String[]::new));
    }

    /// @param cordoned what `cordoned.log.dirs` is by then
    private static Command settled(String cordoned) {
        return command(DirectoriesSettled.class.getName(), cordoned);
    }

    private static List<Command> commands(Path data) {
        String a = data.resolve("a").toString();
        return List.of(
                // So that both begin in one directory: where several are as full they choose differently.
                configs(
                        "1",
                        "--alter",
                        "--add-config",
                        CORDONED + "[" + data.resolve("b") + "," + data.resolve("c") + "]"),
                settled(data.resolve("b") + "," + data.resolve("c")),
                command(TOPICS, "--create", "--topic", "t", "--partitions", "3"),
                configs("1", "--alter", "--delete-config", "cordoned.log.dirs"),
                settled(""),
                reassign("--execute", "spread.json"),
                settled(""),
                command(LOG_DIRS, "--describe", "--broker-list", "1,2"),
                command(LOG_DIRS, "--describe", "--broker-list", "x"),
                command(TOPICS, "--describe", "--topic", "t"),
                reassign("--verify", "spread.json"),
                command(LOG_DIRS, "--describe", "--topic-list", "t"),
                reassign("--execute", "nowhere.json"),
                reassign("--execute", "relative.json"),
                reassign("--execute", "too-many.json"),
                reassign("--execute", "other-broker.json"),
                reassign("--execute", "spread.json", "--replica-alter-log-dirs-throttle", "5000000"),
                configs("1", "--describe"),
                reassign("--verify", "spread.json"),
                configs("1", "--describe"),
                configs("1", "--alter", "--add-config", CORDONED + a),
                settled(a),
                configs("1", "--describe"),
                reassign("--execute", "to-a.json"),
                settled(a),
                command(TOPICS, "--create", "--topic", "beside"),
                configs("1", "--alter", "--add-config", CORDONED + "/nowhere"),
                configs("1", "--alter", "--add-config", CORDONED + "[" + a + ",/nowhere]"),
                configs("1", "--alter", "--add-config", CORDONED + "[*,/nowhere]"),
                configs("1", "--alter", "--add-config", CORDONED + "[" + a + "," + a + "]"),
                configs("1", "--describe"),
                configs("1", "--alter", "--add-config", CORDONED + "*"),
                settled("*"),
                configs("1", "--describe"),
                command(TOPICS, "--create", "--topic", "no-room"),
                configs("1", "--alter", "--add-config", CORDONED),
                configs("1", "--alter", "--delete-config", "cordoned.log.dirs"),
                settled(""),
                configs("", "--alter", "--add-config", CORDONED + "/nowhere"),
                configs("", "--describe"),
                configs("", "--alter", "--add-config", CORDONED + a),
                configs("", "--describe"),
                configs("", "--alter", "--delete-config", "cordoned.log.dirs"),
                configs("1", "--alter", "--add-config", "log.dirs=" + a),
                configs("1", "--alter", "--add-config", "replica.alter.log.dirs.io.max.bytes.per.second=-1"),
                configs("1", "--describe"),
                command(LOG_DIRS, "--describe"));
    }

    @Test
    void printsWhatTheReferencePrints(@TempDir Path folder) throws Exception {
        Path home = folder.resolve("node");
        Path data = home.resolve("data");
        String directories = data.resolve("a") + "," + data.resolve("b") + "," + data.resolve("c");
        write(folder, "spread", 1, data.resolve("a"), data.resolve("b"), data.resolve("c"));
        write(folder, "to-a", 1, data.resolve("b"), data.resolve("a"), data.resolve("c"));
        write(folder, "nowhere", 1, Path.of("/nowhere"));
        write(folder, "relative", 1, Path.of("a"));
        write(folder, "other-broker", 7, data.resolve("a"));
        Files.writeString(folder.resolve("too-many.json"), """
            {"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1],"log_dirs":["any","any"]}]}\
            """);
        List<Command> commands = commands(data);
        List<String> settings =
                List.of("log.dirs=" + directories, "offsets.topic.num.partitions=1", "num.partitions=1");

        List<String> reference;
        try (var node = ReferenceNode.start(Files.createDirectories(home), settings)) {
            reference = ToolParity.run(commands, node.bootstrap(), folder);
        }
        delete(data);
        var bootstrap = "127.0.0.1:" + NodeProcess.freePort();
        var lines = new ArrayList<>(settings);
        lines.add("listeners=PLAINTEXT://" + bootstrap);
        List<String> ours;
        try (var node = NodeProcess.startWithFile(Files.write(home.resolve("ours.properties"), lines))) {
            ours = ToolParity.run(commands, bootstrap, folder);
            node.stop();
        }
        ToolParity.assertSame(commands, reference, ours);
    }

    /// A plan with partition 0 in the first directory, 1 in the second, and so on.
    private static void write(Path folder, String name, int broker, Path... directories) throws IOException {
        var partitions = new ArrayList<String>();
        for (Path directory : directories) {
            partitions.add("{\"topic\":\"t\",\"partition\":" + partitions.size() + ",\"replicas\":[" + broker
                    + "],\"log_dirs\":[\"" + directory + "\"]}");
        }
        Files.writeString(
                folder.resolve(name + ".json"),
                "{\"version\":1,\"partitions\":[" + String.join(",", partitions) + "]}");
    }

    private static void delete(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
