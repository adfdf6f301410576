package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ClientQuotasImage.Entity;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quota.QuotaKey;
import io.moldau.metadata.quota.QuotaShare;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterClientQuotasRequestData.EntryData;
import io.moldau.wire.message.AlterClientQuotasRequestData.OpData;
import io.moldau.wire.message.AlterClientQuotasResponseData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Sets and removes quotas (KIP-546); each entity succeeds or fails by itself. Whether the name of a host can be
/// resolved is for the caller to find out, who may wait for it.
public final class AlterClientQuotas {

    /// Kafka takes what lies this close to a whole number for one.
    private static final double EPSILON = 1e-6;

    public ControllerResult<AlterClientQuotasResponseData> plan(
            MetadataImage image, AlterClientQuotasRequestData request) {
        // An entity that is named twice is answered once, and nothing of it is applied: the answer has room for one
        // word.
        Map<Entity, EntryData> entries = new LinkedHashMap<>();
        Set<Entity> twice = new HashSet<>();
        for (EntryData entry : request.entries()) {
            Entity entity = entity(entry);
            if (entries.putIfAbsent(entity, entry) != null) {
                twice.add(entity);
            }
        }
        var answers = new ArrayList<AlterClientQuotasResponseData.EntryData>();
        var records = new ArrayList<MetadataRecord>();
        entries.forEach((entity, entry) -> {
            var answer = new AlterClientQuotasResponseData.EntryData()
                    .setErrorMessage(null)
                    .setEntity(answered(entry));
            answers.add(answer);
            try {
                if (twice.contains(entity)) {
                    throw refusal("Name each entity once. The request repeats " + describe(entity));
                }
                records.addAll(alter(image.quotas(), entity, entry));
            } catch (ApiException e) {
                answer.setErrorCode(e.error().code()).setErrorMessage(e.getMessage());
            }
        });
        var response = new AlterClientQuotasResponseData().setEntries(answers);
        return request.validateOnly() ? ControllerResult.answer(response) : ControllerResult.atomic(records, response);
    }

    /// The answer that refuses everything.
    public static AlterClientQuotasResponseData failure(AlterClientQuotasRequestData request, ApiException failure) {
        var answers = new ArrayList<AlterClientQuotasResponseData.EntryData>();
        request.entries().forEach(entry -> answers.add(failure(entry, failure)));
        return new AlterClientQuotasResponseData().setEntries(answers);
    }

    public static AlterClientQuotasResponseData.EntryData failure(EntryData entry, ApiException failure) {
        return new AlterClientQuotasResponseData.EntryData()
                .setErrorCode(failure.error().code())
                .setErrorMessage(failure.getMessage())
                .setEntity(answered(entry));
    }

    private static List<AlterClientQuotasResponseData.EntityData> answered(EntryData entry) {
        return entry.entity().stream()
                .map(part -> new AlterClientQuotasResponseData.EntityData()
                        .setEntityType(part.entityType())
                        .setEntityName(part.entityName()))
                .toList();
    }

    private static Entity entity(EntryData entry) {
        Map<String, Optional<String>> names = new HashMap<>();
        entry.entity().forEach(part -> names.put(part.entityType(), Optional.ofNullable(part.entityName())));
        return new Entity(names);
    }

    private static List<MetadataRecord> alter(ClientQuotasImage quotas, Entity entity, EntryData entry) {
        checkEntity(entity, entry.entity().size());
        boolean ofAddress = entity.names().containsKey(QuotaShare.IP);
        Map<String, Double> old = quotas.of(entity);
        var records = new ArrayList<MetadataRecord>();
        Set<String> keys = new HashSet<>();
        for (OpData op : entry.ops()) {
            if (!keys.add(op.key())) {
                throw refusal("Name each quota once. The request repeats " + op.key() + " of " + describe(entity));
            }
            if (op.remove()) {
                if (old.containsKey(op.key())) {
                    records.add(MetadataRecords.of(ClientQuotasImage.toRecord(entity, op.key(), null)));
                }
                continue;
            }
            checkValue(op, ofAddress);
            Double before = old.get(op.key());
            if (before == null || before != op.value()) {
                records.add(MetadataRecords.of(ClientQuotasImage.toRecord(entity, op.key(), op.value())));
            }
        }
        return records;
    }

    private static void checkEntity(Entity entity, int parts) {
        if (entity.names().isEmpty()) {
            throw refusal("The quota has no entity. Name a user, a client-id or an ip.");
        }
        if (parts != entity.names().size()) {
            throw refusal("Invalid client quota entity, one type is named twice: " + describe(entity));
        }
        entity.names().forEach((type, name) -> {
            if (!type.equals(QuotaShare.USER) && !type.equals(QuotaShare.CLIENT_ID) && !type.equals(QuotaShare.IP)) {
                throw refusal("Quotas are for a user, a client-id or an ip, not for " + type);
            }
            if (name.isPresent() && name.get().isEmpty()) {
                throw refusal("The name of the " + type + " is empty. Give one, or null for the default.");
            }
        });
        if (entity.names().containsKey(QuotaShare.IP) && entity.names().size() > 1) {
            throw refusal("A quota for an ip cannot name a user or a client-id too. Set them separately.");
        }
    }

    private static void checkValue(OpData op, boolean ofAddress) {
        QuotaKey key = QuotaKey.of(op.key());
        if (key == null || key.isOfAddresses() != ofAddress) {
            throw refusal("This kind of entity has no quota " + op.key());
        }
        double value = op.value();
        if (!Double.isFinite(value)) {
            throw refusal(op.key() + " is " + value + ". To lift the limit, remove the quota.");
        }
        if (value <= 0) {
            throw refusal(op.key() + " is " + value + ". Give more than 0, or remove the quota.");
        }
        if (key.wholeType() != null) {
            if (value > key.largest()) {
                throw refusal(op.key() + " does not fit into " + article(key) + ". Give less, or remove the quota.");
            }
            if (Math.abs(Math.rint(value) - value) > EPSILON) {
                throw refusal(op.key() + " takes whole numbers only.");
            }
        }
    }

    private static String article(QuotaKey key) {
        return (key == QuotaKey.CONNECTION_CREATION_RATE ? "an " : "a ") + key.wholeType();
    }

    private static String describe(Entity entity) {
        var text = new StringBuilder();
        String separator = "";
        for (var name : entity.names().entrySet()) {
            text.append(separator)
                    .append(name.getKey())
                    .append('=')
                    .append(name.getValue().orElse("null"));
            separator = ", ";
        }
        return text.toString();
    }

    private static ApiException refusal(String message) {
        return new ApiException(Errors.INVALID_REQUEST, message);
    }
}
