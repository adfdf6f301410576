package io.moldau.ops.settings;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Collects the errors and warnings about a node's settings, so that all are reported at once and none shows a
/// secret. Owned by the thread that reads the settings.
public final class Findings {

    private final Set<String> errors = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Map<String, List<String>> ignoredVariablesByReason = new LinkedHashMap<>();
    private final Map<String, String> placeholdersBySecret = new HashMap<>();

    /// Something that stops the start.
    public void error(String message) {
        errors.add(message);
    }

    public void warning(String message) {
        warnings.add(message);
    }

    /// Variables with the same reason share one warning.
    public void ignoredVariable(String variable, String reason) {
        ignoredVariablesByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(variable);
    }

    /// Messages show the placeholder instead of the value. They quote single entries of lists, so those count too.
    void secret(String value, String placeholder) {
        placeholdersBySecret.put(value.strip(), placeholder);
        for (String entry : value.split("[,;]", -1)) {
            placeholdersBySecret.putIfAbsent(entry.strip(), placeholder);
        }
        placeholdersBySecret.remove("");
    }

    public List<String> errors() {
        return errors.stream().map(this::redact).toList();
    }

    public List<String> warnings() {
        List<String> all = new ArrayList<>();
        ignoredVariablesByReason.forEach((reason, names) -> all.add("Ignoring the environment variable"
                + (names.size() == 1 ? " " : "s ") + String.join(", ", names) + ": " + reason));
        warnings.forEach(warning -> all.add(redact(warning)));
        return all;
    }

    /// The message without any value that a config provider supplied.
    public String redact(String message) {
        if (placeholdersBySecret.isEmpty()) {
            return message;
        }
        List<String> secrets = placeholdersBySecret.keySet().stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        // A short value such as "1" counts only as a whole word, or the message would be unreadable.
        List<String> groups = secrets.stream()
                .map(secret -> secret.length() < 6
                        ? "((?<![\\w.-])" + Pattern.quote(secret) + "(?![\\w-]|\\.\\w))"
                        : "(" + Pattern.quote(secret) + ")")
                .toList();
        return Pattern.compile(String.join("|", groups), Pattern.CASE_INSENSITIVE)
                .matcher(message)
                .replaceAll(match -> {
                    int group = 1;
                    while (match.group(group) == null) {
                        group++;
                    }
                    return Matcher.quoteReplacement(placeholdersBySecret.get(secrets.get(group - 1)));
                });
    }
}
