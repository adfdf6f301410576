package io.moldau.broker.config;

import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.ConfigResource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a setting's text can be read. The controller, the check of a node's file and every reader of the
/// metadata use this one rule, so that no accepted value fails later. Pure.
///
/// The metadata may still hold an unreadable value that another release accepted. Readers skip it.
public final class StoredSettings {

    /// The topic and group keys that take their value from a broker key, by that key's name.
    private static final Map<String, ConfigKey<?>> SYNONYM_OF = synonyms();

    /// These replace unreadable values, because the defaults of their keys delete records.
    private static final Map<ConfigKey<?>, String> KEEPS_RECORDS = Map.of(
            TopicConfigKeys.RETENTION_MS, "-1",
            TopicConfigKeys.RETENTION_BYTES, "-1",
            TopicConfigKeys.CLEANUP_POLICY, "",
            LogKeys.LOG_RETENTION_MS, "-1",
            LogKeys.LOG_RETENTION_BYTES, "-1",
            LogKeys.LOG_CLEANUP_POLICY, "");

    private StoredSettings() {}

    private static Map<String, ConfigKey<?>> synonyms() {
        Map<String, ConfigKey<?>> keys = new HashMap<>();
        Stream.of(TopicConfigKeys.ALL, GroupConfigKeys.ALL)
                .flatMap(List::stream)
                .forEach(known -> known.key().synonyms().forEach(name -> keys.put(name, known.key())));
        return Map.copyOf(keys);
    }

    /// Reads the text as its key, and as the topic or group key that takes its value from that key.
    ///
    /// @throws ConfigException if either fails
    static <T> T read(ConfigKey<T> key, String text) {
        T value = key.parse(text);
        if (key.equals(NetworkKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES)) {
            AddressLimits.parse(text);
        }
        ConfigKey<?> derived = SYNONYM_OF.get(key.name());
        if (derived != null && !derived.equals(key)) {
            derived.type().parse(key.name(), inUnitOf(derived, key.name(), text));
        }
        return value;
    }

    /// Why the text cannot be read; null if it can, or if this release does not know the key and so never reads it.
    public static @Nullable String problem(ConfigResource.Type type, String name, String text) {
        boolean ofListener = type == ConfigResource.Type.BROKER && name.startsWith(ListenerSettings.PREFIX);
        ConfigKey<?> key = KnownConfigValidator.key(type, ofListener ? ListenerSettings.key(name) : name);
        return key == null ? null : problem(key, text);
    }

    private static @Nullable String problem(ConfigKey<?> key, String text) {
        try {
            read(key, text);
            return null;
        } catch (ConfigException e) {
            return e.getMessage();
        }
    }

    /// The text that takes effect for a stored one; null if the next source of the setting applies.
    static @Nullable String inEffect(ConfigKey<?> key, @Nullable String stored) {
        return stored == null || problem(key, stored) == null ? stored : KEEPS_RECORDS.get(key);
    }

    /// The overrides without the unreadable ones.
    public static Map<String, String> readable(ConfigResource.Type type, Map<String, String> overrides) {
        Map<String, String> readable = new HashMap<>(overrides);
        readable.entrySet().removeIf(entry -> problem(type, entry.getKey(), entry.getValue()) != null);
        return readable;
    }

    /// Converts the hours or minutes of a synonym into the milliseconds of `key`.
    static String inUnitOf(ConfigKey<?> key, String from, String value) {
        if (from.equals(key.name()) || !key.name().endsWith("ms")) {
            return value;
        }
        TimeUnit unit = from.endsWith(".hours")
                ? TimeUnit.HOURS
                : from.endsWith(".minutes") ? TimeUnit.MINUTES : TimeUnit.MILLISECONDS;
        if (unit == TimeUnit.MILLISECONDS) {
            return value;
        }
        long amount = Long.parseLong(value.strip());
        return Long.toString(amount < 0 ? amount : unit.toMillis(amount));
    }
}
