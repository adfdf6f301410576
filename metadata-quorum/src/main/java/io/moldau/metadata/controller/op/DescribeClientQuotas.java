package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ClientQuotasImage.Entity;
import io.moldau.metadata.quota.QuotaShare;
import io.moldau.wire.message.DescribeClientQuotasRequestData;
import io.moldau.wire.message.DescribeClientQuotasRequestData.ComponentData;
import io.moldau.wire.message.DescribeClientQuotasResponseData;
import io.moldau.wire.message.DescribeClientQuotasResponseData.EntityData;
import io.moldau.wire.message.DescribeClientQuotasResponseData.EntryData;
import io.moldau.wire.message.DescribeClientQuotasResponseData.ValueData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Tells the quotas whose entities match a filter (KIP-546). Any node can answer that from its metadata.
public final class DescribeClientQuotas {

    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte SPECIFIED = 2;

    private DescribeClientQuotas() {}

    /// @throws ApiException if the filter makes no sense
    public static DescribeClientQuotasResponseData answer(
            ClientQuotasImage quotas, DescribeClientQuotasRequestData request) {
        Map<String, Predicate<Optional<String>>> filter = filter(request.components());
        // Nothing asked for strictly is nothing.
        boolean none = request.strict() && filter.isEmpty();
        List<EntryData> entries = new ArrayList<>();
        quotas.quotas().forEach((entity, values) -> {
            if (!none && matches(entity, filter, request.strict())) {
                entries.add(entry(entity, values));
            }
        });
        return new DescribeClientQuotasResponseData().setErrorMessage(null).setEntries(entries);
    }

    private static Map<String, Predicate<Optional<String>>> filter(List<ComponentData> components) {
        Map<String, Predicate<Optional<String>>> filter = new HashMap<>();
        for (ComponentData component : components) {
            String type = component.entityType();
            if (type.isEmpty()) {
                throw refusal("Invalid empty entity type.");
            }
            if (filter.containsKey(type)) {
                throw refusal("Entity type " + type + " cannot appear more than once in the filter.");
            }
            if (!type.equals(QuotaShare.USER) && !type.equals(QuotaShare.CLIENT_ID) && !type.equals(QuotaShare.IP)) {
                throw new ApiException(Errors.UNSUPPORTED_VERSION, "Unsupported entity type " + type);
            }
            filter.put(type, predicate(component));
        }
        if (filter.containsKey(QuotaShare.IP) && filter.size() > 1) {
            throw refusal("Invalid entity filter component combination. IP filter component should not be used with "
                    + "user or clientId filter component.");
        }
        return filter;
    }

    private static Predicate<Optional<String>> predicate(ComponentData component) {
        Optional<String> match = Optional.ofNullable(component.match());
        switch (component.matchType()) {
            case EXACT -> {
                if (match.isEmpty()) {
                    throw refusal("Request specified MATCH_TYPE_EXACT, but set match string to null.");
                }
                return match::equals;
            }
            case DEFAULT -> {
                if (match.isPresent()) {
                    throw refusal("Request specified MATCH_TYPE_DEFAULT, but also specified a match string.");
                }
                return Optional::isEmpty;
            }
            case SPECIFIED -> {
                if (match.isPresent()) {
                    throw refusal("Request specified MATCH_TYPE_SPECIFIED, but also specified a match string.");
                }
                return name -> true;
            }
            default -> throw refusal("Unknown match type " + component.matchType());
        }
    }

    private static boolean matches(Entity entity, Map<String, Predicate<Optional<String>>> filter, boolean strict) {
        if (strict && entity.names().size() != filter.size()) {
            return false;
        }
        return filter.entrySet().stream().allMatch(component -> {
            Optional<String> name = entity.names().get(component.getKey());
            return name != null && component.getValue().test(name);
        });
    }

    private static EntryData entry(Entity entity, Map<String, Double> values) {
        List<EntityData> names = new ArrayList<>();
        entity.names()
                .forEach((type, name) ->
                        names.add(new EntityData().setEntityType(type).setEntityName(name.orElse(null))));
        List<ValueData> pairs = new ArrayList<>();
        values.forEach((key, value) -> pairs.add(new ValueData().setKey(key).setValue(value)));
        return new EntryData().setEntity(names).setValues(pairs);
    }

    private static ApiException refusal(String message) {
        return new ApiException(Errors.INVALID_REQUEST, message);
    }
}
