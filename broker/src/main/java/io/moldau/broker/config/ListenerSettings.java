package io.moldau.broker.config;

import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigValues;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings one listener goes by: its own (`listener.name.NAME.KEY`, and `listener.name.NAME.MECHANISM.KEY` for one
/// SASL mechanism), and the node's where it has none (KIP-103, KIP-226). Immutable.
public final class ListenerSettings {

    static final String PREFIX = "listener.name.";

    private static final Set<String> MECHANISMS =
            Set.of("plain", "scram-sha-256", "scram-sha-512", "oauthbearer", "gssapi");

    /// What a listener may have of its own.
    private static final Set<String> KEYS = Stream.concat(
                    Stream.of(SecurityKeys.ALL, SaslKeys.ALL, TlsKeys.ALL)
                            .flatMap(List::stream)
                            .map(KnownKey::name),
                    Stream.of(
                                    NetworkKeys.MAX_CONNECTIONS,
                                    NetworkKeys.MAX_CONNECTION_CREATION_RATE,
                                    MoldauKeys.SSL_ENGINE)
                            .map(ConfigKey::name))
            .collect(Collectors.toUnmodifiableSet());

    private final String name;
    private final ConfigValues node;
    private final Map<String, String> own;

    private ListenerSettings(String name, ConfigValues node, Map<String, String> own) {
        this.name = name;
        this.node = node;
        this.own = own;
    }

    /// @param settings all that begin with [#PREFIX]
    static ListenerSettings of(String name, ConfigValues node, Map<String, String> settings) {
        String prefix = PREFIX + name.toLowerCase(Locale.ROOT) + ".";
        Map<String, String> own = new LinkedHashMap<>();
        settings.forEach((key, value) -> {
            if (key.toLowerCase(Locale.ROOT).startsWith(prefix)) {
                own.put(key.substring(prefix.length()), value);
            }
        });
        return new ListenerSettings(name, node, Collections.unmodifiableMap(own));
    }

    /// The same with further settings over its own.
    ///
    /// @param settings by their whole names; those of other listeners do not count
    public ListenerSettings with(Map<String, String> settings) {
        Map<String, String> all = new LinkedHashMap<>(own);
        all.putAll(of(name, node, settings).own);
        return new ListenerSettings(name, node, Collections.unmodifiableMap(all));
    }

    /// Two are equal if the listener is the same and has the same settings of its own, on the same node.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ListenerSettings that
                && name.equals(that.name)
                && own.equals(that.own)
                && node.equals(that.node);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, own);
    }

    /// Checks one setting by itself.
    ///
    /// @throws ConfigException if no listener can have such a setting, or not that value
    static void check(String setting, String value) {
        String key = key(setting);
        KnownKey known = KEYS.contains(key) ? BrokerConfigKeys.find(key) : null;
        if (known == null) {
            throw new ConfigException("Unknown configuration " + setting
                    + ": a listener has settings of its own for connections, TLS and SASL only, as"
                    + " listener.name.NAME.KEY or listener.name.NAME.MECHANISM.KEY.");
        }
        try {
            known.key().parse(value);
        } catch (ConfigException e) {
            throw new ConfigException("Configuration " + setting + ": " + e.getMessage());
        }
        if (known.standing() instanceof KnownKey.Standing.Later(String reason)) {
            throw new ConfigException(
                    "Configuration " + setting + " is not supported: " + reason + " Remove the setting.");
        }
    }

    /// The key that a setting is about, without listener and mechanism.
    static String key(String setting) {
        String rest = setting.substring(PREFIX.length());
        rest = rest.substring(rest.indexOf('.') + 1);
        int dot = rest.indexOf('.');
        return dot > 0 && MECHANISMS.contains(rest.substring(0, dot).toLowerCase(Locale.ROOT))
                ? rest.substring(dot + 1)
                : rest;
    }

    /// The listener that a setting is about, in capitals.
    static String listener(String setting) {
        String rest = setting.substring(PREFIX.length());
        int dot = rest.indexOf('.');
        return Listeners.normalize(dot < 0 ? rest : rest.substring(0, dot));
    }

    public String name() {
        return name;
    }

    /// @throws NoSuchElementException if it is set nowhere and has no default
    public <T> T get(ConfigKey<T> key) {
        @Nullable T value = find(key);
        if (value == null) {
            throw new NoSuchElementException(key + " is not set for listener " + name + " and has no default");
        }
        return value;
    }

    /// The listener's setting, the node's, the default, or null.
    public <T> @Nullable T find(ConfigKey<T> key) {
        String text = own.get(key.name());
        return text == null ? node.find(key) : key.parse(text);
    }

    /// Whether somebody set the key, for this listener or for all.
    public boolean isSet(ConfigKey<?> key) {
        return own.containsKey(key.name()) || node.isSet(key);
    }

    /// Whether the listener itself has the setting, under its prefix.
    public boolean hasOwn(ConfigKey<?> key) {
        return own.containsKey(key.name());
    }

    /// The name under which a setting is found, for messages.
    public String nameOf(ConfigKey<?> key) {
        return hasOwn(key) ? PREFIX + name.toLowerCase(Locale.ROOT) + "." + key.name() : key.name();
    }

    /// As [#find(ConfigKey)], for one SASL mechanism.
    public <T> @Nullable T find(ConfigKey<T> key, String mechanism) {
        String text = own.get(mechanism.toLowerCase(Locale.ROOT) + "." + key.name());
        return text == null ? find(key) : key.parse(text);
    }

    /// The name under which a setting is found, for messages: the most special one that is set, else the node's.
    public String nameOf(ConfigKey<?> key, String mechanism) {
        String lower = name.toLowerCase(Locale.ROOT) + ".";
        for (String special : List.of(mechanism.toLowerCase(Locale.ROOT) + "." + key.name(), key.name())) {
            if (own.containsKey(special)) {
                return PREFIX + lower + special;
            }
        }
        return key.name();
    }
}
