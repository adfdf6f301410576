package io.moldau.ops.parity.protocol;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Flattens an answer to paths with values, such as `topics[$name].partitions[0].errorCode`.
///
/// Elements of a list go by what identifies them, because Kafka returns many lists in the order of a hash table.
///
/// @param masked fields that go by chance; it is only compared whether they are set
/// @param aliases replaces names and ids that the story knows by what they stand for
record Fields(Set<String> masked, UnaryOperator<String> aliases) {

    private static final List<String> IDENTIFIERS = List.of(
            "name",
            "topic",
            "topicName",
            "topicId",
            "partitionIndex",
            "partition",
            "partitionId",
            "index",
            "groupId",
            "memberId",
            "transactionalId",
            "resourceName",
            "key",
            "apiKey",
            "feature",
            "user",
            "nodeId",
            "brokerId",
            "replicaId",
            "logDir",
            "subtopologyId",
            "entityType");

    /// Moldau has its own words for people. Producer ids depend on which broker took a block first.
    private static final Pattern ALWAYS_MASKED =
            Pattern.compile(".*[eE]rrorMessage|statusDetail|documentation|producerId");

    private static final Set<String> ORDERED = Set.of(
            "replicaNodes",
            "replicas",
            "synonyms",
            "acceptedCompressionTypes",
            "acquiredRecords",
            "stateBatches",
            "filterResults");

    Map<String, String> of(JsonNode answer) {
        var fields = new LinkedHashMap<String, String>();
        answer.properties().forEach(it -> add(it.getKey(), it.getKey(), it.getValue(), fields));
        return fields;
    }

    private void add(String path, String field, JsonNode value, Map<String, String> into) {
        if (masked.contains(field) || ALWAYS_MASKED.matcher(field).matches()) {
            into.put(path, isSet(field, value) ? "set" : "unset");
        } else if (value.isObject()) {
            of(value).forEach((inner, text) -> into.put(path + "." + inner, text));
        } else if (value.path(0).isObject()) {
            var taken = new HashMap<String, Integer>();
            for (JsonNode element : value) {
                String key = ORDERED.contains(field) ? "" : identify(element);
                int number = taken.merge(key, 1, Integer::sum);
                add(path + "[" + key + (key.isEmpty() || number > 1 ? "#" + number : "") + "]", field, element, into);
            }
        } else if (value.isArray()) {
            Stream<String> texts = value.valueStream().map(Fields::text).map(aliases);
            into.put(
                    path,
                    (ORDERED.contains(field) ? texts : texts.sorted()).toList().toString());
        } else {
            into.put(path, aliases.apply(text(value)));
        }
    }

    private String identify(JsonNode element) {
        return IDENTIFIERS.stream()
                .filter(field -> element.hasNonNull(field) && !masked.contains(field))
                .map(field -> aliases.apply(element.get(field).asString()))
                .findFirst()
                .orElse("");
    }

    /// Null must differ from an empty string, which is what Jackson makes of it.
    private static String text(JsonNode value) {
        return value.isNull() ? "null" : value.asString();
    }

    private static boolean isSet(String field, JsonNode value) {
        String none = field.equals("sessionId") ? "0" : "-1";
        return value.isContainer()
                ? !value.isEmpty()
                : !Set.of("null", "", none).contains(text(value));
    }
}
