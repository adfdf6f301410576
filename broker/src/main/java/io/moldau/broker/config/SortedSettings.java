package io.moldau.broker.config;

import io.moldau.broker.config.ForeignKeys.Verdict;
import io.moldau.common.config.ConfigException;
import java.util.LinkedHashMap;
import java.util.Map;

/// A node's static settings, sorted by whom they are for.
///
/// @param ofListeners by their whole names
/// @param ignored the reason for each key that is ignored
record SortedSettings(Map<String, String> ofNode, Map<String, String> ofListeners, Map<String, String> ignored) {

    /// @throws ConfigException at the first key that is refused
    static SortedSettings of(Map<String, String> settings) {
        var sorted = new SortedSettings(new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        settings.forEach(sorted::add);
        return sorted;
    }

    private void add(String name, String value) {
        if (BrokerConfigKeys.SCHEMA.key(name) != null) {
            ofNode.put(name, value);
        } else if (name.startsWith(ListenerSettings.PREFIX)) {
            if (ListenerSettings.key(name).equals(NetworkKeys.NUM_NETWORK_THREADS.name())) {
                ignored.put(name, "all listeners share the node's network threads.");
            } else {
                ListenerSettings.check(name, value);
                ofListeners.put(name, value);
            }
        } else if (!isParameter(name)) {
            switch (ForeignKeys.judge(name, value)) {
                case Verdict.Ignored(String reason) -> ignored.put(name, reason);
                case Verdict.Refused(String message) -> throw new ConfigException(message);
            }
        }
    }

    /// Parameters of a config provider or of tiered storage: the key that names it decides.
    static boolean isParameter(String name) {
        return name.startsWith("config.providers.")
                || name.startsWith("rsm.config.")
                || name.startsWith("rlmm.config.");
    }
}
