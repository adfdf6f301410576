package io.moldau.ops;

import io.moldau.broker.config.NodeConfig;
import io.moldau.common.config.ConfigSchema;
import io.moldau.common.config.Units;
import io.moldau.ops.settings.Findings;
import io.moldau.ops.settings.VariableNames;
import io.moldau.ops.settings.image.ImageSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Settings in environment variables: `MOLDAU_ADVERTISED_LISTENERS` sets `advertised.listeners` ([VariableNames]).
///
/// A key that begins with `moldau.` may be written without it: `MOLDAU_CLUSTER_ID` sets `moldau.cluster.id`. A variable
/// that sets nothing is an error, since a misspelt setting would otherwise be lost in silence. Pure.
final class EnvironmentSettings {

    static final String PREFIX = "MOLDAU_";

    /// Read by the launcher, the logger, the image or the commands, or set by convention.
    private static final Set<String> NOT_SETTINGS = Set.of(
            "MOLDAU_HEAP",
            "MOLDAU_JVM_OPTS",
            "MOLDAU_LOG_FORMAT",
            "MOLDAU_LOG_LEVEL",
            "MOLDAU_HOME",
            "MOLDAU_VERSION",
            "MOLDAU_PROFILE",
            StatusFile.VARIABLE,
            ImageSettings.MARKER);

    private static final String OWN_KEYS = "moldau.";

    private EnvironmentSettings() {}

    static Map<String, String> of(Map<String, String> environment, Findings findings) {
        var settings = new LinkedHashMap<String, String>();
        var variables = new LinkedHashMap<String, String>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (!variable.startsWith(PREFIX)
                    || NOT_SETTINGS.contains(variable)
                    || VariableNames.describesService(variable, value)) {
                return;
            }
            if (variable.equals("MOLDAU_OPTS")) {
                findings.ignoredVariable(variable, "JVM options belong in MOLDAU_JVM_OPTS.");
                return;
            }
            String named = VariableNames.key(variable.substring(PREFIX.length()));
            String key = key(named);
            if (key == null) {
                findings.error(unknown(variable, named));
                return;
            }
            String other = variables.put(key, variable);
            if (other != null) {
                findings.error("The environment variables " + other + " and " + variable + " both set " + key
                        + ". Remove one of them.");
            }
            settings.put(key, value);
        });
        return settings;
    }

    private static @Nullable String key(String named) {
        for (String key : List.of(named, OWN_KEYS + named)) {
            if (NodeConfig.knows(key)) {
                return key;
            }
        }
        return null;
    }

    private static String unknown(String variable, String named) {
        var names = new LinkedHashMap<String, String>();
        NodeConfig.keyNames().forEach(name -> {
            names.put(name, name);
            if (name.startsWith(OWN_KEYS)) {
                names.putIfAbsent(name.substring(OWN_KEYS.length()), name);
            }
        });
        String near = ConfigSchema.near(named, names.keySet());
        return "The environment variable " + variable + " would set " + named + ", which does not exist. "
                + (near == null
                        ? "Remove it."
                        : "The nearest valid name is " + variable(near) + ", for " + names.get(near) + "."
                                + Units.warning(named, near));
    }

    /// The variable that sets a key.
    static String variable(String key) {
        return PREFIX + VariableNames.variable(key);
    }
}
