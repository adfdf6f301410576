package io.moldau.metadata.image;

import io.moldau.metadata.record.ClientQuotaRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Quotas of users, client ids and addresses (KIP-546).
public record ClientQuotasImage(HashPMap<Entity, PSortedMap<String, Double>> quotas) {

    public static final ClientQuotasImage EMPTY = new ClientQuotasImage(HashTreePMap.empty());

    /// Whom a quota is for: a name for each type that counts, or nothing for the default of that type.
    ///
    /// @param names by type: `user`, `client-id` or `ip`
    public record Entity(Map<String, Optional<String>> names) {

        public Entity {
            names = Map.copyOf(names);
        }
    }

    /// The quotas of exactly this entity by their keys, empty if it has none.
    public Map<String, Double> of(Entity entity) {
        @Nullable PSortedMap<String, Double> of = quotas.get(entity);
        return of == null ? Map.of() : of;
    }

    ClientQuotasImage with(ClientQuotaRecord record) {
        var names = new HashMap<String, Optional<String>>();
        record.getEntityList()
                .forEach(entity -> names.put(
                        entity.getType(), entity.hasName() ? Optional.of(entity.getName()) : Optional.empty()));
        var entity = new Entity(names);
        @Nullable PSortedMap<String, Double> old = quotas.get(entity);
        PSortedMap<String, Double> of = old == null ? TreePMap.empty() : old;
        of = record.hasValue() ? of.plus(record.getKey(), record.getValue()) : of.minus(record.getKey());
        return new ClientQuotasImage(of.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, of));
    }

    /// @param value null removes the quota
    public static ClientQuotaRecord toRecord(Entity entity, String key, @Nullable Double value) {
        var record = ClientQuotaRecord.newBuilder().setKey(key);
        entity.names().forEach((type, name) -> {
            var part = ClientQuotaRecord.Entity.newBuilder().setType(type);
            name.ifPresent(part::setName);
            record.addEntity(part);
        });
        if (value != null) {
            record.setValue(value);
        }
        return record.build();
    }
}
