package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The objects that `helm template` makes of the packaged chart, for the release `demo` in the namespace `shop`.
record Chart(List<JsonObject> objects) {

    static final String DOMAIN = "shop.svc.cluster.local";

    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    static Chart render(Path directory, String values) throws IOException, InterruptedException {
        Programs.Result result = template(directory, values);
        assertThat(result.status()).as(result.output()).isZero();
        return new Chart(Yaml.documents(Files.writeString(directory.resolve("rendered.yaml"), result.output())));
    }

    static Programs.Result template(Path directory, String values) throws IOException, InterruptedException {
        Programs.require("helm", "version");
        Files.writeString(directory.resolve("values.yaml"), values);
        return Programs.run(
                directory,
                Map.of(),
                List.of("helm", "template", "demo", Release.CHART.toString(), "-n", "shop", "-f", "values.yaml"));
    }

    JsonObject object(String kind, String name) {
        return objects.stream()
                .filter(object -> text(object, "kind").equals(kind)
                        && text(object, "metadata/name").equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The chart has no " + kind + " " + name));
    }

    JsonObject statefulSet(String role) {
        return object("StatefulSet", "demo-moldau-" + role);
    }

    String settings(String role) {
        return Objects.requireNonNull(files(statefulSet(role)).get("server.properties"));
    }

    JsonObject upgradeCheck(String role) {
        return objects.stream()
                .filter(object -> text(object, "metadata/name").startsWith("demo-moldau-check-" + role))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The chart has no upgrade check for the " + role + "s"));
    }

    /// The files in `/etc/moldau` of a StatefulSet's or Job's pod, which the downward API makes of its annotations.
    static Map<String, String> files(JsonObject owner) {
        JsonObject annotations = at(owner, "spec/template/metadata/annotations").getAsJsonObject();
        var files = new LinkedHashMap<String, String>();
        for (JsonElement item :
                at(owner, "spec/template/spec/volumes/1/downwardAPI/items").getAsJsonArray()) {
            String key = text(item, "fieldRef/fieldPath").replaceFirst("^metadata\\.annotations\\['(.*)']$", "$1");
            files.put(text(item, "path"), annotations.get(key).getAsString());
        }
        return files;
    }

    /// @param field `command` or `args`
    static String[] words(JsonObject owner, String field) {
        return at(owner, "spec/template/spec/containers/0/" + field).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toArray(String[]::new);
    }

    /// The variables of a pod, resolved as Kubernetes does.
    ///
    /// @param secrets by `SECRET/KEY`
    Map<String, String> environment(String role, int index, Map<String, String> secrets) {
        return environment(statefulSet(role), role, index, secrets);
    }

    static Map<String, String> environment(JsonObject owner, String role, int index, Map<String, String> secrets) {
        Map<String, String> fields = Map.of(
                "metadata.name",
                "demo-moldau-" + role + "-" + index,
                "metadata.labels['apps.kubernetes.io/pod-index']",
                Integer.toString(index));
        var environment = new LinkedHashMap<String, String>();
        for (JsonElement variable :
                at(owner, "spec/template/spec/containers/0/env").getAsJsonArray()) {
            JsonObject from = variable.getAsJsonObject().getAsJsonObject("valueFrom");
            String value;
            if (from == null) {
                value = REFERENCE
                        .matcher(text(variable, "value"))
                        .replaceAll(found -> Matcher.quoteReplacement(
                                Objects.requireNonNull(environment.get(found.group(1)), found.group())));
            } else if (from.has("secretKeyRef")) {
                value = secrets.get(text(from, "secretKeyRef/name") + "/" + text(from, "secretKeyRef/key"));
            } else {
                value = fields.get(text(from, "fieldRef/fieldPath"));
            }
            environment.put(text(variable, "name"), Objects.requireNonNull(value, variable::toString));
        }
        return environment;
    }

    static String host(String role, int index) {
        return "demo-moldau-" + role + "-" + index + ".demo-moldau-" + role + "." + DOMAIN;
    }

    static String text(JsonElement top, String path) {
        return at(top, path).getAsString();
    }

    /// @param path names and indexes, separated by slashes
    static JsonElement at(JsonElement top, String path) {
        JsonElement place = top;
        for (String step : path.split("/", -1)) {
            place = place.isJsonArray()
                    ? place.getAsJsonArray().get(Integer.parseInt(step))
                    : Objects.requireNonNull(place.getAsJsonObject().get(step), path);
        }
        return place;
    }
}
