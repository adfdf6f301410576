package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.quota.MutationQuota;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.wire.message.DeleteTopicsRequestData;
import io.moldau.wire.message.DeleteTopicsRequestData.DeleteTopicState;
import io.moldau.wire.message.DeleteTopicsResponseData;
import io.moldau.wire.message.DeleteTopicsResponseData.DeletableTopicResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Deletes topics by name or by id; each succeeds or fails by itself.
public final class DeleteTopics {

    /// From this version on clients are refused what is over their quota (KIP-599).
    public static final int STRICT_QUOTA_VERSION = 5;

    private final ControllerSettings settings;
    private final LongSupplier wallClockMs;

    /// @param wallClockMs dates the deletions
    public DeleteTopics(ControllerSettings settings, LongSupplier wallClockMs) {
        this.wallClockMs = wallClockMs;
        this.settings = settings;
    }

    /// @param version older clients know no error for "deletion is off"
    public ControllerResult<DeleteTopicsResponseData> plan(
            MetadataImage image, DeleteTopicsRequestData request, short version) {
        return plan(image, request, version, MutationQuota.UNLIMITED);
    }

    /// @param version older clients know no error for "deletion is off"
    public ControllerResult<DeleteTopicsResponseData> plan(
            MetadataImage image, DeleteTopicsRequestData request, short version, MutationQuota quota) {
        if (!settings.deleteTopicEnable()) {
            throw version < 3
                    ? new ApiException(
                            Errors.INVALID_REQUEST,
                            "Topic deletion is disabled; set delete.topic.enable=true on the controllers.")
                    : new ApiException(
                            Errors.TOPIC_DELETION_DISABLED,
                            "Topic deletion is disabled; set delete.topic.enable=true on the controllers.");
        }
        List<DeleteTopicState> wanted = wanted(request);
        Set<String> duplicateNames = Duplicates.of(
                wanted.stream()
                        .filter(topic -> topic.name() != null && topic.topicId().equals(Uuid.ZERO))
                        .toList(),
                DeleteTopics::nameOrEmpty);
        Set<Uuid> duplicateIds = Duplicates.of(
                wanted.stream()
                        .filter(topic ->
                                topic.name() == null && !topic.topicId().equals(Uuid.ZERO))
                        .toList(),
                DeleteTopicState::topicId);
        Map<Uuid, String> byId = new HashMap<>();
        for (DeleteTopicState topic : wanted) {
            if (!topic.topicId().equals(Uuid.ZERO)) {
                @Nullable TopicImage existing = image.topics().topic(topic.topicId());
                if (existing != null) {
                    byId.put(existing.id(), existing.name());
                }
            }
        }

        var results = new ArrayList<DeletableTopicResult>();
        var records = new ArrayList<MetadataRecord>();
        var answered = new HashSet<Object>();
        for (DeleteTopicState topic : wanted) {
            String name = topic.name();
            Uuid id = topic.topicId();
            boolean hasId = !id.equals(Uuid.ZERO);
            if (name != null && hasId) {
                results.add(failure(name, id, Errors.INVALID_REQUEST, "Give the topic's name or its id, not both."));
            } else if (name == null && !hasId) {
                results.add(
                        failure(null, id, Errors.INVALID_REQUEST, "The entry names no topic. Give a name or an id."));
            } else if (name != null && duplicateNames.contains(name)) {
                if (answered.add(name)) {
                    results.add(failure(
                            name, id, Errors.INVALID_REQUEST, "The request names this topic twice. Name it once."));
                }
            } else if (hasId && duplicateIds.contains(id)) {
                if (answered.add(id)) {
                    results.add(failure(
                            null, id, Errors.INVALID_REQUEST, "The request has this topic's id twice. Give it once."));
                }
            } else {
                results.add(delete(image, name, id, byId, records, quota, version));
            }
        }
        return ControllerResult.of(
                records, new DeleteTopicsResponseData().setResponses(results).setThrottleTimeMs(quota.throttleMs()));
    }

    private static String nameOrEmpty(DeleteTopicState topic) {
        String name = topic.name();
        return name == null ? "" : name;
    }

    private static List<DeleteTopicState> wanted(DeleteTopicsRequestData request) {
        var wanted = new ArrayList<>(request.topics());
        for (String name : request.topicNames()) {
            wanted.add(new DeleteTopicState().setName(name));
        }
        return wanted;
    }

    private DeletableTopicResult delete(
            MetadataImage image,
            @Nullable String name,
            Uuid id,
            Map<Uuid, String> byId,
            List<MetadataRecord> records,
            MutationQuota quota,
            short version) {
        @Nullable
        TopicImage topic =
                name == null ? image.topics().topic(id) : image.topics().topic(name);
        if (topic == null) {
            return name == null
                    ? failure(null, id, Errors.UNKNOWN_TOPIC_ID, Errors.UNKNOWN_TOPIC_ID.defaultMessage())
                    : failure(
                            name,
                            id,
                            Errors.UNKNOWN_TOPIC_OR_PARTITION,
                            Errors.UNKNOWN_TOPIC_OR_PARTITION.defaultMessage());
        }
        if (name != null && byId.containsKey(topic.id())) {
            return failure(
                    name,
                    topic.id(),
                    Errors.INVALID_REQUEST,
                    "The request has this topic by name and by id. Give one of them.");
        }
        try {
            DeleteProtection.checkDeletion(image, topic.name(), version);
            quota.take(topic.partitions().size());
        } catch (ApiException e) {
            return failure(name, topic.id(), e.error(), e.getMessage());
        }
        records.add(TrashPolicy.deletion(image, topic, settings.trashMs(), wallClockMs.getAsLong()));
        return new DeletableTopicResult()
                .setName(topic.name())
                .setTopicId(topic.id())
                .setErrorMessage(null);
    }

    private static DeletableTopicResult failure(@Nullable String name, Uuid id, Errors error, String message) {
        return new DeletableTopicResult()
                .setName(name)
                .setTopicId(id)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
