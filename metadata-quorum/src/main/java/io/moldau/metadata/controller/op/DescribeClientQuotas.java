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
                throw refusal("A part of the filter has no type. Give user, client-id or ip.");
            }
            if (filter.containsKey(type)) {
                throw refusal("The filter names " + type + " twice. Name it once.");
            }
            if (!type.equals(QuotaShare.USER) && !type.equals(QuotaShare.CLIENT_ID) && !type.equals(QuotaShare.IP)) {
                throw new ApiException(
                        Errors.UNSUPPORTED_VERSION, "Quotas are for a user, a client-id or an ip, not for " + type);
            }
            filter.put(type, predicate(component));
        }
        if (filter.containsKey(QuotaShare.IP) && filter.size() > 1) {
            throw refusal("A filter for an ip cannot name a user or a client-id too. Use separate filters.");
        }
        return filter;
    }

    private static Predicate<Optional<String>> predicate(ComponentData component) {
        Optional<String> match = Optional.ofNullable(component.match());
        switch (component.matchType()) {
            case EXACT -> {
                if (match.isEmpty()) {
                    throw refusal("A filter for an exact name needs that name.");
                }
                return match::equals;
            }
            case DEFAULT -> {
                if (match.isPresent()) {
                    throw refusal("A filter for the default takes no name. Send null.");
                }
                return Optional::isEmpty;
            }
            case SPECIFIED -> {
                if (match.isPresent()) {
                    throw refusal("A filter for any name takes no name. Send null.");
                }
                return name -> true;
            }
            default ->
                throw refusal("A filter matches by 0 (a name), 1 (the default) or 2 (any name), not by "
                        + component.matchType());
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
