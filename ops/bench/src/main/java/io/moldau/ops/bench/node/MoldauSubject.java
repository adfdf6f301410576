package io.moldau.ops.bench.node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Moldau as `moldau start` runs it.
///
/// @param launcher the file `bin/moldau`
public record MoldauSubject(String name, Path launcher, String heap) implements Subject {

    @Override
    public StartPlan plan(NodePlan node) {
        List<String> words = new ArrayList<>(List.of(
                launcher.toString(),
                "start",
                "--data",
                node.folder().resolve("data").toString()));
        boolean cluster = node.ports().size() > 1;
        option(words, "listeners", node.listeners(cluster));
        if (cluster) {
            option(words, "node.id", Integer.toString(node.id()));
            option(words, "process.roles", "broker,controller");
            option(words, "controller.listener.names", "CONTROLLER");
            option(words, "controller.quorum.voters", node.voters());
        }
        // Cells need the space of deleted topics back, and Kafka has no trash.
        option(words, "moldau.topic.trash.ms", "0");
        node.common().forEach((key, value) -> option(words, key, value));
        return StartPlan.of(words, heap.isEmpty() ? Map.of() : Map.of("MOLDAU_HEAP", heap));
    }

    @Override
    public Map<String, String> flushed() {
        return Map.of("moldau.durability", "flushed");
    }

    private static void option(List<String> words, String key, String value) {
        words.add("-o");
        words.add(key + "=" + value);
    }
}
