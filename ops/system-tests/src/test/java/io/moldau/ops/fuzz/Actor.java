package io.moldau.ops.fuzz;

import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Struct;
import org.jspecify.annotations.Nullable;

/// One simulated client: the names it uses and what responses have told it, so that its next request gets past the
/// first checks. Field names are those of Kafka's schemas without underscores.
final class Actor {

    private static final Map<String, String> SAME_AS = Map.of(
            "generationid", "memberepoch",
            "generationidormemberepoch", "memberepoch",
            "firstoffset", "acquiredfirst",
            "lastoffset", "acquiredlast");

    private static final Set<String> LEARNED = Set.of(
            "memberid",
            "memberepoch",
            "producerid",
            "producerepoch",
            "sessionid",
            "hmac",
            "clientinstanceid",
            "subscriptionid",
            "acquiredfirst",
            "acquiredlast");

    final String group;
    final String transactionalId;
    final String topic;
    private final Map<String, Uuid> topicIds;
    private final Map<String, Object> known = new HashMap<>();
    private String chosenMemberId = new Uuid(7, 1).toString();

    /// @param topicIds shared by all actors; has an entry for each topic that they may use
    Actor(String group, String transactionalId, String topic, Map<String, Uuid> topicIds) {
        this.group = group;
        this.transactionalId = transactionalId;
        this.topic = topic;
        this.topicIds = topicIds;
    }

    /// Another member of the same group, which also competes for the same transactional id.
    Actor rival() {
        var rival = new Actor(group, transactionalId, topic, topicIds);
        rival.chosenMemberId = new Uuid(7, 2).toString();
        return rival;
    }

    /// For the protocols in which a member chooses its own id.
    String chosenMemberId() {
        return chosenMemberId;
    }

    Uuid topicId() {
        return topicIds.getOrDefault(topic, Uuid.ZERO);
    }

    Object get(String field, Object otherwise) {
        return known.getOrDefault(SAME_AS.getOrDefault(field, field), otherwise);
    }

    /// Returns a counter and advances it.
    int advance(String counter, int by) {
        return (int) known.merge(counter, by, (before, _) -> (int) before + by) - by;
    }

    void learn(Struct response) {
        boolean failed = response.hasField("error_code")
                && response.getShort("error_code") != Errors.NONE.code()
                && response.getShort("error_code") != Errors.MEMBER_ID_REQUIRED.code();
        if (failed) {
            return;
        }
        if (response.hasField("name") && response.hasField("topic_id") && response.get("name") instanceof String name) {
            topicIds.replace(name, Uuid.fromString(response.get("topic_id").toString()));
        }
        for (BoundField field : response.schema().fields()) {
            learn(field.def.name.replace("_", ""), response.get(field));
        }
    }

    private void learn(String field, @Nullable Object value) {
        String name = SAME_AS.getOrDefault(field, field);
        switch (value) {
            case null -> {}
            case Struct struct -> learn(struct);
            case Object[] elements -> {
                // These are other members, or other producers.
                if (!field.equals("members") && !field.equals("activeproducers")) {
                    Arrays.stream(elements).limit(100).forEach(element -> learn(field, element));
                }
            }
            default -> {
                if (LEARNED.contains(name) && !value.equals(known.put(name, value)) && name.startsWith("producer")) {
                    known.remove("sequence");
                }
            }
        }
    }
}
