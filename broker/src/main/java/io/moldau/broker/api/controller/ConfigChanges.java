package io.moldau.broker.api.controller;

import io.moldau.broker.api.metadata.BrokerResources;
import io.moldau.broker.api.metadata.ConfigRights;
import io.moldau.broker.config.CordonedLogDirs;
import io.moldau.broker.config.GroupConfigKeys;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.request.Rights;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.image.ConfigResource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a broker checks of a request to change configuration before the controller sees it: what the controller cannot
/// know (to which broker the request came) and what would make the answer ambiguous. Pure.
///
/// Both requests that change configuration are brought into this form.
final class ConfigChanges {

    /// One setting to change.
    ///
    /// @param removes whether it takes something away: the setting, or what the value names
    record Change(String name, @Nullable String value, boolean removes) {}

    /// One resource of a request, in the request's order.
    record Resource(byte type, String name, List<Change> changes) {}

    private ConfigChanges() {}

    /// The resources that must not be passed on, by their index in the request, each with the reason.
    static Map<Integer, ApiError> refused(List<Resource> resources, LocalBroker local) {
        Map<Integer, ApiError> refused = new LinkedHashMap<>();
        Map<List<Object>, Integer> seen = new HashMap<>();
        for (int i = 0; i < resources.size(); i++) {
            Resource resource = resources.get(i);
            Integer twin = seen.putIfAbsent(List.of(resource.type(), resource.name()), i);
            if (twin != null) {
                ApiError twice = new ApiError(
                        Errors.INVALID_REQUEST, "Name a resource at most once: put all its changes into one entry.");
                refused.put(twin, twice);
                refused.put(i, twice);
                continue;
            }
            try {
                check(resource, local);
            } catch (ApiException e) {
                refused.put(i, e.toApiError());
            }
        }
        return refused;
    }

    /// Whether the sender may change the settings of the resource.
    static ApiError refusal(Rights rights, Resource resource) {
        try {
            ConfigRights.demand(rights, AclOperation.ALTER_CONFIGS, resource.type(), resource.name());
            if (resource.type() == ConfigResource.Type.GROUP.code()) {
                resource.changes().forEach(change -> demandDeadLetterWrite(rights, change));
            }
            return ApiError.NONE;
        } catch (ApiException e) {
            return e.toApiError();
        }
    }

    /// Nodes write dead letters with their own rights, so choosing their topic needs the right to write it.
    private static void demandDeadLetterWrite(Rights rights, Change change) {
        var key = GroupConfigKeys.DEAD_LETTER_TOPIC_NAME;
        String value = change.value();
        if (value == null || change.removes() || !change.name().equals(key.name())) {
            return;
        }
        String topic = key.type().parse(key.name(), value);
        if (!topic.isEmpty() && !rights.allowTopic(AclOperation.WRITE, topic)) {
            throw new ApiException(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "Not authorized: " + key.name() + " needs WRITE on the topic that it names. An administrator can"
                            + " grant it with an ACL.");
        }
    }

    private static void check(Resource resource, LocalBroker local) {
        if (!ConfigResource.Type.exists(resource.type())) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "The resource type " + resource.type()
                            + " has no configuration. Valid values are 2 (topic), 4 (broker), 8 (broker logger), 16"
                            + " (client metrics), 32 (group).");
        }
        ConfigResource.Type type = ConfigResource.Type.forCode(resource.type());
        if (type == ConfigResource.Type.BROKER && !resource.name().isEmpty()) {
            BrokerResources.checkLocal(resource.name(), local.id(), true);
            if (local.id() != BrokerResources.ANY) {
                checkCordoned(resource.changes(), local.logDirs());
            }
        }
        Set<String> names = new HashSet<>();
        List<String> twice = new ArrayList<>();
        List<String> withoutValue = new ArrayList<>();
        for (Change change : resource.changes()) {
            if (!names.add(change.name())) {
                twice.add(change.name());
            }
            if (change.value() == null && !change.removes()) {
                withoutValue.add(change.name());
            }
        }
        if (!twice.isEmpty()) {
            throw new ApiException(
                    Errors.INVALID_REQUEST, "A resource may name each key at most once; duplicates: " + twice);
        }
        if (!withoutValue.isEmpty()) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "These keys have no value; set one, or delete the key: " + String.join(", ", withoutValue));
        }
    }

    private static void checkCordoned(List<Change> changes, List<Path> logDirs) {
        for (Change change : changes) {
            String value = change.value();
            if (value != null && !change.removes() && change.name().equals(LogKeys.CORDONED_LOG_DIRS.name())) {
                String reason =
                        CordonedLogDirs.reasonAgainst(LogKeys.LOG_DIRS.type().parse(change.name(), value), logDirs);
                if (!reason.isEmpty()) {
                    throw new ApiException(Errors.INVALID_REQUEST, reason);
                }
            }
        }
    }
}
