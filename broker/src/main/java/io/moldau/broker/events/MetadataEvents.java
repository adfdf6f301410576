package io.moldau.broker.events;

import io.moldau.broker.config.KnownConfigValidator;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.SecurityImage;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The events of one change of the metadata. No secret is among them. Pure.
final class MetadataEvents {

    private interface Difference<K, V> {
        /// Null stands for an absent entry.
        void accept(K key, @Nullable V before, @Nullable V after);
    }

    private final Consumer<Event> out;

    MetadataEvents(Consumer<Event> out) {
        this.out = out;
    }

    void describe(MetadataDelta delta, MetadataImage image) {
        MetadataImage base = delta.base();
        compare(
                base.features().finalizedLevels(),
                image.features().finalizedLevels(),
                (name, from, to) -> out.accept(new Event("Feature level changed")
                        .with("feature", name)
                        .with("from", from)
                        .with("to", to)));
        compare(base.cluster().controllerMap(), image.cluster().controllerMap(), this::controller);
        compare(base.cluster().brokerMap(), image.cluster().brokerMap(), this::broker);
        PartitionEvents.describe(delta.topicsDelta(), out);
        var configs = delta.configsDelta();
        for (ConfigResource resource : configs.changedResources()) {
            // A deleted topic's settings go with it.
            if (resource.type() != ConfigResource.Type.TOPIC || image.topics().topic(resource.name()) != null) {
                compare(
                        configs.before(resource),
                        configs.after(resource),
                        (key, from, to) -> setting(resource, key, from, to));
            }
        }
        security(base.security(), image.security());
        compare(
                base.quotas().quotas(),
                image.quotas().quotas(),
                (entity, before, after) ->
                        compare(orEmpty(before), orEmpty(after), (key, from, to) -> quota(entity, key, from, to)));
    }

    private void controller(int id, @Nullable ControllerRegistration before, @Nullable ControllerRegistration after) {
        if (after == null) {
            out.accept(new Event("Controller unregistered").with("controller", id));
        } else if (before == null || !before.incarnationId().equals(after.incarnationId())) {
            out.accept(new Event("Controller registered", "controller " + id).with("controller", id));
        }
    }

    private void broker(int id, @Nullable BrokerRegistration before, @Nullable BrokerRegistration after) {
        if (after == null) {
            out.accept(new Event("Broker unregistered").with("broker", id));
            return;
        }
        BrokerRegistration same = before != null && before.epoch() == after.epoch() ? before : null;
        if (same == null) {
            out.accept(broker("Broker registered", after)
                    .with(
                            "listeners",
                            after.listeners().stream().map(String::valueOf).collect(Collectors.joining(",")))
                    .with("rack", after.rack()));
        }
        if (after.inControlledShutdown() && (same == null || !same.inControlledShutdown())) {
            out.accept(broker("Broker in controlled shutdown", after));
        }
        // A registration begins fenced.
        if (after.fenced() != (same == null || same.fenced())) {
            out.accept(broker(after.fenced() ? "Broker fenced" : "Broker unfenced", after));
        }
    }

    private static Event broker(String title, BrokerRegistration broker) {
        return new Event(title, "broker " + broker.id())
                .with("broker", broker.id())
                .with("brokerEpoch", broker.epoch());
    }

    private void setting(ConfigResource resource, String key, @Nullable String from, @Nullable String to) {
        boolean secret = KnownConfigValidator.isSecret(resource.type(), key);
        String name = resource.name().isEmpty() ? "(default)" : resource.name();
        out.accept(new Event("Setting changed", key + " of " + name)
                .with("resource", resource.type().name().toLowerCase(Locale.ROOT))
                .with("name", name)
                .with("key", key)
                .with("from", shown(from, secret))
                .with("to", shown(to, secret)));
    }

    private static Object shown(@Nullable Object value, boolean secret) {
        return value == null ? "(unset)" : secret ? "(hidden)" : value;
    }

    private void security(SecurityImage base, SecurityImage image) {
        compare(
                base.acls().byPrincipal(),
                image.acls().byPrincipal(),
                (_, before, after) -> compare(orEmpty(before), orEmpty(after), (_, removed, added) -> {
                    var acl = Objects.requireNonNull(added == null ? removed : added);
                    out.accept(new Event(added == null ? "ACL deleted" : "ACL created")
                            .with("principal", acl.principal())
                            .with("permission", acl.permission())
                            .with("operation", acl.operation())
                            .with("resourceType", acl.resourceType())
                            .with("patternType", acl.patternType())
                            .with("resourceName", acl.resourceName())
                            .with("host", acl.host()));
                }));
        compare(
                base.scram().credentials(),
                image.scram().credentials(),
                (key, before, after) -> out.accept(new Event("SCRAM credential " + verb(before, after), key.user())
                        .with("user", key.user())
                        .with("mechanism", key.mechanism() == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512")));
        compare(
                base.delegationTokens().tokens(),
                image.delegationTokens().tokens(),
                (id, before, after) -> out.accept(new Event("Delegation token " + verb(before, after))
                        .with("tokenId", id)
                        .with(
                                "owner",
                                Objects.requireNonNull(after == null ? before : after)
                                        .owner())));
    }

    private static String verb(@Nullable Object before, @Nullable Object after) {
        return before == null ? "created" : after == null ? "deleted" : "changed";
    }

    private void quota(ClientQuotasImage.Entity entity, String key, @Nullable Double from, @Nullable Double to) {
        String name = new TreeMap<>(entity.names())
                .entrySet().stream()
                        .map(part -> part.getKey() + ":" + part.getValue().orElse("(default)"))
                        .collect(Collectors.joining(","));
        out.accept(new Event("Quota changed", name)
                .with("entity", name)
                .with("key", key)
                .with("from", shown(from, false))
                .with("to", shown(to, false)));
    }

    private static <K, V> Map<K, V> orEmpty(@Nullable Map<K, V> map) {
        return map == null ? Map.of() : map;
    }

    // Images share what has not changed, so identity saves the comparison of nearly everything.
    @SuppressWarnings("ReferenceEquality")
    private static <K, V> void compare(Map<K, V> before, Map<K, V> after, Difference<K, V> difference) {
        if (before == after) {
            return;
        }
        before.forEach((key, value) -> {
            V now = after.get(key);
            if (!Objects.equals(value, now)) {
                difference.accept(key, value, now);
            }
        });
        after.forEach((key, value) -> {
            if (!before.containsKey(key)) {
                difference.accept(key, null, value);
            }
        });
    }
}
