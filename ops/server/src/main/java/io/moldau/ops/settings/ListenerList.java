package io.moldau.ops.settings;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Reads listeners from settings that are not validated yet, and skips what is malformed. Pure.
public final class ListenerList {

    private ListenerList() {}

    /// The listeners that the node has or connects to, in capitals.
    public static Set<String> names(Map<String, String> settings) {
        Set<String> names = new LinkedHashSet<>();
        for (String key : List.of("listeners", "advertised.listeners", "controller.listener.names")) {
            entries(settings, key).forEach(entry -> names.add(entry.split(":", 2)[0]));
        }
        return names;
    }

    public static String protocol(String listener, Map<String, String> settings) {
        return entries(settings, "listener.security.protocol.map").stream()
                .filter(entry -> entry.startsWith(listener + ":"))
                .map(entry -> entry.substring(listener.length() + 1).strip())
                .findFirst()
                .orElse(listener);
    }

    /// The entries of a list, in capitals.
    public static List<String> entries(Map<String, String> settings, String key) {
        return Stream.of(settings.getOrDefault(key, "").toUpperCase(Locale.ROOT).split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }
}
