package io.moldau.ops.parity.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Converts between JSON and Kafka's message classes in one version. Fields that the version lacks are left out, so one
/// text serves all versions. Bytes are hexadecimal, error codes go by name, and records are those of [Batches].
record Messages(short version) {

    static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    ApiMessage request(ApiKeys api, String json) {
        try {
            ApiMessage request = api.messageType.newRequest();
            fill(request, JSON.readTree(json));
            return request;
        } catch (JacksonException | ReflectiveOperationException e) {
            throw new AssertionError("This is no request of " + api + ": " + json, e);
        }
    }

    JsonNode response(ApiKeys api, ByteBuffer body) {
        ApiMessage response = api.messageType.newResponse();
        response.read(new ByteBufferAccessor(body), version);
        assertThat(body.remaining())
                .as("bytes after the answer to %s v%d", api, version)
                .isZero();
        try {
            return toJson(response);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    static boolean isErrorCode(String field) {
        return field.equals("errorCode") || field.endsWith("ErrorCode");
    }

    private void fill(Object message, JsonNode json) throws ReflectiveOperationException {
        Set<String> present = fieldsOfVersion(message);
        for (var property : json.properties()) {
            Field field = message.getClass().getDeclaredField(property.getKey());
            if (present.contains(normalised(field.getName()))) {
                field.setAccessible(true);
                field.set(message, fromJson(field.getGenericType(), property.getValue()));
            }
        }
    }

    @SuppressWarnings("unchecked") // The elements are made from the collection's own type argument.
    private @Nullable Object fromJson(Type type, JsonNode json) throws ReflectiveOperationException {
        if (json.isNull()) {
            return null;
        }
        if (!(type instanceof Class<?> kind)) {
            return addAll(new ArrayList<>(), type, json);
        }
        if (Collection.class.isAssignableFrom(kind)) {
            return addAll((Collection<Object>) kind.getConstructor().newInstance(), kind.getGenericSuperclass(), json);
        }
        if (Message.class.isAssignableFrom(kind)) {
            Object message = kind.getConstructor().newInstance();
            fill(message, json);
            return message;
        }
        return switch (kind.getSimpleName()) {
            case "Uuid" -> Uuid.fromString(json.asString());
            case "byte[]" -> HexFormat.of().parseHex(json.asString());
            case "ByteBuffer" -> ByteBuffer.wrap(HexFormat.of().parseHex(json.asString()));
            case "BaseRecords" -> Batches.of(json);
            default -> JSON.convertValue(json, kind);
        };
    }

    private Collection<Object> addAll(Collection<Object> into, Type type, JsonNode json)
            throws ReflectiveOperationException {
        for (JsonNode element : json) {
            into.add(fromJson(((ParameterizedType) type).getActualTypeArguments()[0], element));
        }
        return into;
    }

    private JsonNode toJson(@Nullable Object value) throws ReflectiveOperationException {
        return switch (value) {
            case null -> NullNode.getInstance();
            case Message message -> fieldsToJson(message);
            case Collection<?> elements -> {
                ArrayNode array = JSON.createArrayNode();
                for (Object element : elements) {
                    array.add(toJson(element));
                }
                yield array;
            }
            case MemoryRecords records -> StringNode.valueOf(Batches.describe(records));
            case byte[] bytes -> StringNode.valueOf(HexFormat.of().formatHex(bytes));
            default -> StringNode.valueOf(value.toString());
        };
    }

    private JsonNode fieldsToJson(Message message) throws ReflectiveOperationException {
        ObjectNode json = JSON.createObjectNode();
        Set<String> present = fieldsOfVersion(message);
        for (Field field : message.getClass().getDeclaredFields()) {
            if (present.contains(normalised(field.getName()))) {
                field.setAccessible(true);
                Object value =
                        isErrorCode(field.getName()) ? Errors.forCode(field.getShort(message)) : field.get(message);
                json.set(field.getName(), toJson(value));
            }
        }
        return json;
    }

    private Set<String> fieldsOfVersion(Object message) throws ReflectiveOperationException {
        Schema schema = ((Schema[]) message.getClass().getField("SCHEMAS").get(null))[version];
        return Stream.of(schema.fields())
                .flatMap(it -> it.def.type instanceof TaggedFields tagged
                        ? tagged.fields().values().stream()
                        : Stream.of(it.def))
                .map(field -> normalised(field.name))
                .collect(Collectors.toSet());
    }

    private static String normalised(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
