package io.moldau.ops.logging;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.slf4j.event.Level;

/// What a process was asked about its log: `MOLDAU_LOG_FORMAT` and `MOLDAU_LOG_LEVEL`, and over them the system
/// properties `moldau.log.*`.
///
/// @param valid by the property's name without its prefix
/// @param errors one for each option that was left out
public record LogOptions(Map<String, String> valid, List<String> errors) {

    private static final String PREFIX = "moldau.log.";
    private static final String FORMAT = "format";
    private static final String LEVEL = "level";
    private static final List<String> FORMATS = List.of("text", "json");
    private static final List<String> LEVELS = List.of("trace", "debug", "info", "warn", "error", "fatal", "off");

    public static LogOptions ofProcess() {
        return of(System.getenv(), System.getProperties());
    }

    static LogOptions of(Map<String, String> environment, Properties properties) {
        var options = new LogOptions(new HashMap<>(), new ArrayList<>());
        for (String name : List.of(FORMAT, LEVEL)) {
            String variable = "MOLDAU_LOG_" + name.toUpperCase(Locale.ROOT);
            String value = environment.getOrDefault(variable, "");
            if (!value.isBlank()) {
                options.add(name, value, variable);
            }
        }
        for (String name : properties.stringPropertyNames()) {
            if (name.startsWith(PREFIX)) {
                options.add(name.substring(PREFIX.length()), properties.getProperty(name), "-D" + name);
            }
        }
        return options;
    }

    private void add(String name, String value, String source) {
        List<String> allowed = name.equals(FORMAT) ? FORMATS : name.startsWith(LEVEL) ? LEVELS : List.of();
        if (allowed.isEmpty() || allowed.contains(value.strip().toLowerCase(Locale.ROOT))) {
            valid.put(name, value);
        } else {
            errors.add("Invalid value " + value + " for " + source + ": it must be one of " + String.join(", ", allowed)
                    + ".");
        }
    }

    public boolean json() {
        return valid.getOrDefault(FORMAT, "").strip().equalsIgnoreCase("json");
    }

    /// An event in the JSON format, for what a process prints whatever the log level is.
    public static String jsonLine(long nowMs, Level level, String logger, String message) {
        return new JsonLine().of(nowMs, level, logger, message, null);
    }
}
