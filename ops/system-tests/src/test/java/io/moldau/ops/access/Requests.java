package io.moldau.ops.access;

import io.moldau.common.Uuid;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.protocol.UnsupportedFieldException;
import io.moldau.wire.record.BatchBuilder;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Makes a request of any API that is about a given topic, group and transactional id: by the names of its fields,
/// so that an API that comes later has its place in the matrix without anybody's doing.
final class Requests {

    /// Stands for null among the values of fields.
    static final Object NOTHING = new Object();

    private static final Pattern MISSING_FIELD = Pattern.compile("(\\w+\\.\\w+) is set, but");

    /// What a request is about.
    ///
    /// @param byId whether the topic is to be named by its id
    /// @param others values of single fields, by their names
    record About(
            String topic, Uuid topicId, boolean byId, String group, String transaction, Map<String, Object> others) {

        About with(String field, Object value) {
            var more = new HashMap<>(others);
            more.put(field, value);
            return new About(topic, topicId, byId, group, transaction, Map.copyOf(more));
        }
    }

    private static final Set<String> OPTIONAL = Set.of(
            "cursor",
            "assignments",
            "configs",
            "forgottenTopicsData",
            "listeners",
            "features",
            "protocols",
            "replicaState",
            "kRaftVersionFeature",
            "statesFilter",
            "typesFilter",
            "components",
            "renewers",
            "owners",
            "users",
            "deletions",
            "upsertions",
            "subscribedTopicRegex");

    private final About about;
    private final Set<String> missing = new HashSet<>();

    private Requests(About about) {
        this.about = about;
    }

    /// The request in a version, without the fields that the version lacks.
    static Message of(ApiKey api, short version, About about) {
        var requests = new Requests(about);
        while (true) {
            Message request = api.newRequest();
            requests.fill(request);
            try {
                request.write(new ByteBufferWritable(), version);
                return request;
            } catch (UnsupportedFieldException e) {
                Matcher field = MISSING_FIELD.matcher(String.valueOf(e.getMessage()));
                if (!field.find() || !requests.missing.add(field.group(1))) {
                    throw e;
                }
            }
        }
    }

    private void fill(Object message) {
        Arrays.stream(message.getClass().getMethods())
                .filter(method -> method.getName().startsWith("set") && method.getParameterCount() == 1)
                .sorted(Comparator.comparing(Method::getName))
                .forEach(setter -> {
                    String field = Character.toLowerCase(setter.getName().charAt(3))
                            + setter.getName().substring(4);
                    Object value = missing.contains(message.getClass().getSimpleName() + "." + field)
                            ? null
                            : value(message.getClass(), field, setter);
                    if (value != null) {
                        call(setter, message, value == NOTHING ? null : value);
                    }
                });
    }

    private static void call(Method setter, Object message, @Nullable Object value) {
        try {
            setter.invoke(message, value);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException(setter.toString(), e);
        }
    }

    /// Null leaves the field as it is.
    private @Nullable Object value(Class<?> owner, String field, Method setter) {
        if (about.others().containsKey(field)) {
            return about.others().get(field);
        }
        if (OPTIONAL.contains(field)) {
            return null;
        }
        Class<?> type = setter.getParameterTypes()[0];
        if (type == String.class) {
            return text(owner, field);
        }
        if (type == Uuid.class) {
            return field.equals("topicId") && about.byId() ? about.topicId() : null;
        }
        if (type == RecordBytes.class) {
            return HeapRecords.of(
                    new BatchBuilder().append(1, null, new byte[] {1}).build());
        }
        return type == List.class ? list(field, (ParameterizedType) setter.getGenericParameterTypes()[0]) : null;
    }

    private @Nullable String text(Class<?> owner, String field) {
        boolean ofTopic =
                owner.getSimpleName().contains("Topic") || owner.getSimpleName().contains("Topics");
        if (field.equals("topic") || field.equals("topicName") || (field.equals("name") && ofTopic)) {
            return about.byId() && hasId(owner) ? null : about.topic();
        }
        return switch (field) {
            case "groupId" -> about.group();
            case "transactionalId", "v3AndBelowTransactionalId" -> about.transaction();
            case "key" -> about.group();
            case "resourceName" -> about.topic();
            case "protocolType" -> "consumer";
            case "protocolName" -> "range";
            default -> null;
        };
    }

    private boolean hasId(Class<?> owner) {
        return !missing.contains(owner.getSimpleName() + ".topicId")
                && Arrays.stream(owner.getMethods())
                        .anyMatch(method -> method.getName().equals("setTopicId"));
    }

    private @Nullable Object list(String field, ParameterizedType type) {
        var of = (Class<?>) type.getActualTypeArguments()[0];
        if (of == Integer.class) {
            return List.of(0);
        }
        if (of == String.class) {
            return switch (field) {
                case "groups", "groupIds", "groupsNames", "coordinatorKeys" -> List.of(about.group());
                case "transactionalIds" -> List.of(about.transaction());
                case "topicNames", "subscribedTopicNames" -> List.of(about.topic());
                default -> null;
            };
        }
        if (of.getEnclosingClass() == null) {
            return null;
        }
        try {
            Object element = of.getConstructor().newInstance();
            fill(element);
            return List.of(element);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(of.toString(), e);
        }
    }
}
