package io.moldau.ops.parity.protocol;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/// A decoded response.
record Answer(JsonNode json) {

    /// The first field of this name, at any depth.
    String get(String field) {
        return Objects.requireNonNull(json.findValue(field), () -> "There is no " + field + " in " + json)
                .asString();
    }

    /// Whether any field of this name has the value.
    boolean has(String field, Object value) {
        return json.findValuesAsString(field).contains(value.toString());
    }

    /// The number of elements in all lists of this name.
    int count(String list) {
        return json.findValues(list).stream().mapToInt(JsonNode::size).sum();
    }

    boolean isSuccess() {
        return errors().isEmpty();
    }

    Set<String> errors() {
        var errors = new TreeSet<String>();
        collectErrors(json, errors);
        errors.remove("NONE");
        return errors;
    }

    private static void collectErrors(JsonNode node, Set<String> into) {
        node.properties().stream()
                .filter(it -> Messages.isErrorCode(it.getKey()))
                .forEach(it -> into.add(it.getValue().asString()));
        node.forEach(child -> collectErrors(child, into));
    }
}
