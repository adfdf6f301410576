package io.moldau.ops.compatibility;

import io.moldau.broker.config.BrokerConfigKeys;
import io.moldau.broker.config.ClientMetricsConfigKeys;
import io.moldau.broker.config.GroupConfigKeys;
import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.ops.cli.Commands;
import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Metrics and routes are read from their descriptions, which `ScrapeTest` and `AdminServerTest` compare with a node.
class ReleasedNamesTest {

    private static final Pattern METRIC =
            Pattern.compile("(?m)^\\| `(\\w+)` \\| (counter|gauge|histogram|summary) \\|(.*?)\\|");
    private static final Pattern WORD = Pattern.compile("\\w+");

    private final Set<String> names = new HashSet<>();

    @Test
    void commandsAndFlags() throws IOException {
        addCommand(Commands.root());
        // The launcher has these itself.
        String launcher = Files.readString(Checkout.file("ops/bin/moldau"));
        Pattern.compile("(?m)^  ((?:start|help) \\|[^)]*)\\)")
                .matcher(launcher)
                .results()
                .flatMap(line -> Pattern.compile(" \\| ").splitAsStream(line.group(1)))
                .forEach(word -> names.add("moldau " + word));
        Pattern.compile("(?m)^  (--?[a-z-]+) [A-Z]")
                .matcher(launcher)
                .results()
                .forEach(flag -> names.add("moldau start " + flag.group(1)));
        Pattern.compile("(?m)^  ([A-Z_]+)  ").matcher(launcher).results().forEach(it -> names.add("$" + it.group(1)));

        ReleasedNames.check("commands", names);
    }

    private void addCommand(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        names.add(name);
        for (var option : command.getCommandSpec().options()) {
            for (String flag : option.names()) {
                names.add(name + " " + flag);
            }
        }
        command.getSubcommands().values().forEach(this::addCommand);
    }

    @Test
    void settings() throws IOException {
        Map.of(
                        "node", BrokerConfigKeys.SCHEMA,
                        "topic", TopicConfigKeys.SCHEMA,
                        "group", GroupConfigKeys.SCHEMA,
                        "client-metrics", ClientMetricsConfigKeys.SCHEMA)
                .forEach((kind, schema) -> schema.keys().forEach(key -> names.add(kind + " " + key.name())));

        ReleasedNames.check("settings", names);
    }

    @Test
    void metricsAndTheirLabels() throws IOException {
        METRIC.matcher(Files.readString(Checkout.file("ops/docs/metrics.md")))
                .results()
                .forEach(metric -> {
                    names.add(metric.group(1) + " " + metric.group(2));
                    WORD.matcher(metric.group(3))
                            .results()
                            .forEach(label -> names.add(metric.group(1) + " label " + label.group()));
                });

        ReleasedNames.check("metrics", names);
    }

    @Test
    void routesWithTheirParametersAndFields() throws IOException {
        JsonNode api = new ObjectMapper()
                .readTree(Checkout.file("ops/server/src/main/resources/io/moldau/ops/admin/openapi.json")
                        .toFile());
        for (var path : api.path("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                String route = operation.getKey() + " " + path.getKey();
                names.add(route);
                operation
                        .getValue()
                        .path("parameters")
                        .forEach(parameter -> names.add(
                                route + " parameter " + parameter.path("name").asString()));
                for (var response : operation.getValue().path("responses").properties()) {
                    JsonNode schema = response.getValue().at("/content/application~1json/schema");
                    addFields(api, schema, route + " " + response.getKey() + " ", Set.of());
                }
            }
        }

        ReleasedNames.check("routes", names);
    }

    /// Helm refuses a value that the schema lacks.
    @Test
    void chartValues() throws IOException {
        JsonNode schema = new ObjectMapper()
                .readTree(Checkout.file("docker/helm/moldau/values.schema.json").toFile());
        addFields(schema, schema, "", Set.of());

        ReleasedNames.check("chart-values", names);
    }

    /// @param above the references that led here; a schema that contains itself is listed once
    private void addFields(JsonNode api, JsonNode schema, String prefix, Set<String> above) {
        if (schema.has("$ref")) {
            String reference = schema.get("$ref").asString();
            var followed = new HashSet<>(above);
            if (followed.add(reference)) {
                addFields(api, api.at(reference.substring(1)), prefix, followed);
            }
            return;
        }
        for (var field : schema.path("properties").properties()) {
            names.add(prefix + "." + field.getKey());
            addFields(api, field.getValue(), prefix + "." + field.getKey(), above);
        }
        for (String combination : Set.of("allOf", "anyOf", "oneOf")) {
            schema.path(combination).forEach(part -> addFields(api, part, prefix, above));
        }
        for (String element : Set.of("items", "additionalProperties")) {
            if (schema.path(element).isObject()) {
                addFields(api, schema.get(element), prefix + "[]", above);
            }
        }
    }
}
