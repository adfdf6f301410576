package io.moldau.ops.cli;

import io.moldau.ops.json.Json;
import io.moldau.ops.report.Picture;
import io.moldau.ops.report.Words;
import io.moldau.ops.text.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `moldau support-bundle`: the state of a cluster in one file, for a bug report.
@Command(
        name = "support-bundle",
        description = {
            "Collects the state of a cluster into a zip file for a bug report, without secrets or record contents.",
            "",
            "It holds the output of doctor, brokers, quorum, upgrade status, topics, groups, quotas and transactions,"
                    + " the brokers' settings, and readiness, version and metrics of the nodes named by --node. Names of"
                    + " topics, groups, users and hosts are included. Node logs are not: attach them yourself. What"
                    + " cannot be collected is listed in errors.txt."
        },
        footer = {
            "",
            "Examples:",
            "  moldau support-bundle",
            "  moldau support-bundle -o bundle.zip --node http://broker1:9644 --node http://broker2:9644"
        })
final class SupportBundleCommand implements Callable<Integer> {

    private static final int MOST_GROUPS = 500;

    private static final List<String> COMMANDS = List.of(
            "brokers",
            "quorum status",
            "upgrade status",
            "topics describe",
            "groups list",
            "quotas list",
            "explain transaction");

    private static final Map<String, String> PAGES =
            Map.of("/ready", "ready.json", "/metrics", "metrics.txt", "/api/v1/cluster", "cluster.json");

    private final ToolContext context;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "The file to create (default: moldau-support-TIME.zip).")
    private @Nullable Path output;

    @Option(
            names = "--node",
            paramLabel = "URL",
            description =
                    "The admin listener of a node; may be repeated (default: http://127.0.0.1:9644, if it responds).")
    private List<URI> nodes = List.of();

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    private final Map<String, String> files = new TreeMap<>();
    private final List<String> errors = new ArrayList<>();

    SupportBundleCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (nodes.stream().anyMatch(node -> node.getRawUserInfo() != null || node.getRawQuery() != null)) {
            throw new ToolException(
                    "A --node URL has credentials or a query, which would end up in the bundle.",
                    "Give scheme, host and port only, and put credentials into --command-config or a profile.");
        }
        Properties client = options.properties();
        String now = Words.instant(context.time().milliseconds());
        Path file = Objects.requireNonNullElse(
                output, Path.of("moldau-support-" + now.replaceAll("[-:]|\\.\\d+", "") + ".zip"));
        if (Files.exists(file)) {
            throw new ToolException(file + " already exists.", "Name another file with --output.");
        }
        files.put(
                "about.json",
                Json.indented(Map.of(
                        "createdAt", now,
                        "address", Bootstrap.asked(client),
                        "securityProtocol", ClientSettings.protocol(client),
                        "java", Runtime.version().toString(),
                        "os",
                                System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                                        + System.getProperty("os.arch"))));
        collectNodes(client);
        collect("doctor", nodes.stream().map(node -> "--node=" + node).toList());
        try (Cluster cluster = context.clusters().apply(client)) {
            // If this fails, each of the commands would wait for its timeout.
            List<Picture.Broker> brokers = cluster.brokers();
            COMMANDS.forEach(command -> collect(command, List.of()));
            brokers.stream()
                    .filter(broker -> !broker.fenced())
                    .forEach(broker -> collectSettings(cluster, broker.id()));
            collectGroups(cluster);
        } catch (ToolException e) {
            errors.add("cluster: " + e.getMessage());
        }
        if (!errors.isEmpty()) {
            files.put("errors.txt", PlainText.lines(String.join("\n", errors)));
        }
        write(file);
        context.print(
                options.json(),
                Map.of("file", file, "entries", files.keySet(), "errors", errors),
                "Wrote " + file + " with " + Words.count(files.size(), "file") + "."
                        + (errors.isEmpty()
                                ? ""
                                : " " + Words.count(errors.size(), "part")
                                        + " could not be collected: see errors.txt in it."));
        return ClusterCommand.DONE;
    }

    private void collectNodes(Properties client) {
        var asked = new AskedNodes(context.machine(), client, nodes);
        for (URI node : asked.all()) {
            for (var page : new TreeMap<>(PAGES).entrySet()) {
                Machine.Answer response = asked.ask(node, page.getKey());
                if (response.status() == 200 || response.status() == 503) {
                    files.put(
                            "nodes/" + node.getHost() + "_" + node.getPort() + "/" + page.getValue(), response.body());
                } else if (response.status() != 0) {
                    errors.add(node + page.getKey() + ": status " + response.status());
                } else {
                    errors.add(node + ": " + response.body());
                    break;
                }
            }
        }
    }

    /// Keeps what a command prints with `--json`.
    private void collect(String command, List<String> arguments) {
        context.note("collecting " + command);
        var out = new StringWriter();
        var error = new StringWriter();
        var quiet = new ToolContext(
                new PrintWriter(out),
                new PrintWriter(new StringWriter()),
                InputStream.nullInputStream(),
                context.time(),
                context.clusters(),
                context.clients(),
                context.machine());
        String[] words = Stream.of(List.of(command.split(" ", -1)), options.words(), List.of("--json"), arguments)
                .flatMap(List::stream)
                .toArray(String[]::new);
        Tool.commands(quiet).setErr(new PrintWriter(error, true)).execute(words);
        if (out.getBuffer().isEmpty()) {
            errors.add(command + ": " + error.toString().strip());
        } else {
            files.put(command.replace(' ', '-') + ".json", out.toString());
        }
    }

    private void collectSettings(Cluster cluster, int broker) {
        try {
            Map<String, Map<String, String>> settings = new TreeMap<>();
            for (Cluster.Setting setting :
                    cluster.configs(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)))) {
                String value = setting.sensitive()
                        ? Secrets.HIDDEN
                        : Secrets.shown(setting.name(), Objects.requireNonNullElse(setting.value(), ""));
                settings.computeIfAbsent(setting.source(), _ -> new TreeMap<>()).put(setting.name(), value);
            }
            files.put("settings-broker-" + broker + ".json", Json.indented(settings));
        } catch (ToolException e) {
            errors.add("settings of broker " + broker + ": " + e.getMessage());
        }
    }

    private void collectGroups(Cluster cluster) {
        List<Cluster.GroupName> all = cluster.groups();
        List<Map<String, Object>> groups = new ArrayList<>();
        for (Cluster.GroupName group : all.subList(0, Math.min(all.size(), MOST_GROUPS))) {
            try {
                groups.add(GroupsCommand.report(cluster, cluster.group(group)).json());
            } catch (ToolException e) {
                errors.add("group " + group.id() + ": " + e.getMessage());
            }
        }
        if (all.size() > MOST_GROUPS) {
            errors.add("groups: only the first " + MOST_GROUPS + " of " + all.size() + " are described");
        }
        files.put("groups-describe.json", Json.indented(Map.of("groups", groups)));
    }

    private void write(Path file) {
        try (var zip = new ZipOutputStream(Channels.newOutputStream(Files.newByteChannel(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))))) {
            for (var entry : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(entry.getKey()));
                zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new ToolException(file + " cannot be written: " + e + ".", "Name a writable file with --output.");
        }
    }
}
