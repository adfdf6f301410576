package io.moldau.ops.bench.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Any broker that speaks the protocol, started by a command of the person who compares.
///
/// @param command for the shell. It runs one node in the foreground and prepares an empty folder itself. `{dir}`,
///     `{port}`, `{controllerPort}`, `{heap}`, `{id}`, `{voters}`, `{replicas}` and `{settings}`, a file of broker
///     properties that the bench asks for, are replaced
public record CommandSubject(String name, String command, String heap) implements Subject {

    @Override
    public StartPlan plan(NodePlan node) {
        var settings = node.folder().resolve("settings.properties");
        String text = node.common().entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue() + "\n")
                .collect(Collectors.joining());
        String filled = command.replace("{dir}", node.folder().toString())
                .replace("{port}", Integer.toString(node.own().client()))
                .replace("{controllerPort}", Integer.toString(node.own().controller()))
                .replace("{heap}", heap)
                .replace("{id}", Integer.toString(node.id()))
                .replace("{voters}", node.voters())
                .replace("{replicas}", Integer.toString(Math.min(3, node.ports().size())))
                .replace("{settings}", settings.toString());
        // Without a shell between, a signal would have to be passed on by it.
        return new StartPlan(Map.of(settings, text), Optional.empty(), List.of("sh", "-c", "exec " + filled), Map.of());
    }
}
