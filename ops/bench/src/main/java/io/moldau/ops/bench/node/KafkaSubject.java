package io.moldau.ops.bench.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Apache Kafka with the virtual machine's options that its start script has.
///
/// @param java the program that runs it
/// @param jars a folder of its jars
/// @param heap the script's own unless told otherwise
public record KafkaSubject(String name, Path java, Path jars, String heap) implements Subject {

    private static final Pattern CLIENTS = Pattern.compile("kafka-clients-(.+)\\.jar");
    private static final String CLUSTER_ID = "bW9sZGF1LWJlbmNoLTAwMQ";
    private static final String SHIPPED_HEAP = "1G";

    /// @param folder a distribution, unpacked, or its jars alone
    /// @param heap empty for the one of the start script
    /// @throws IllegalArgumentException if the folder holds neither
    public static KafkaSubject of(Path java, Path folder, String heap) throws IOException {
        Path jars = Files.isDirectory(folder.resolve("libs")) ? folder.resolve("libs") : folder;
        String version = version(jars)
                .orElseThrow(() -> new IllegalArgumentException("no kafka-clients jar is in " + jars.toAbsolutePath()));
        return new KafkaSubject(
                "Apache Kafka " + version, java, jars.toAbsolutePath(), heap.isEmpty() ? SHIPPED_HEAP : heap);
    }

    private static Optional<String> version(Path jars) throws IOException {
        if (!Files.isDirectory(jars)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(jars)) {
            return files.map(file -> CLIENTS.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(it -> it.group(1))
                    .findFirst();
        }
    }

    @Override
    public StartPlan plan(NodePlan node) {
        Path file = node.folder().resolve("server.properties");
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("process.roles", "broker,controller");
        properties.put("node.id", Integer.toString(node.id()));
        properties.put("controller.quorum.voters", node.voters());
        properties.put("listeners", node.listeners(true));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("log.dirs", node.folder().resolve("data").toString());
        properties.putAll(node.common());
        String text = properties.entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue().replace("\\", "\\\\") + "\n")
                .collect(Collectors.joining());
        return new StartPlan(
                Map.of(file, text),
                Optional.of(
                        run(List.of(), "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file.toString())),
                run(
                        List.of(
                                "-Xms" + heap,
                                "-Xmx" + heap,
                                "-server",
                                "-XX:+UseG1GC",
                                "-XX:MaxGCPauseMillis=20",
                                "-XX:InitiatingHeapOccupancyPercent=35",
                                "-XX:+ExplicitGCInvokesConcurrent",
                                "-Djava.awt.headless=true"),
                        "kafka.Kafka",
                        file.toString()),
                Map.of());
    }

    private List<String> run(List<String> options, String... program) {
        List<String> words = new ArrayList<>(List.of(java.toString()));
        words.addAll(options);
        // Without a log of its own folder; warnings go to the node's output.
        words.addAll(List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", jars + "/*"));
        words.addAll(List.of(program));
        return words;
    }
}
