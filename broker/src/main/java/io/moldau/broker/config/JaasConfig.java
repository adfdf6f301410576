package io.moldau.broker.config;

import io.moldau.common.config.ConfigException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Login settings in JAAS form, as `sasl.jaas.config` has them: `MODULE FLAG option="value" ...;`, one after the other.
/// No class is loaded: the names of Kafka's modules stand for what is built in.
public final class JaasConfig {

    /// Modules by the mechanism they stand for.
    private static final Map<String, List<String>> MODULES = Map.of(
            "PLAIN", List.of("org.apache.kafka.common.security.plain.PlainLoginModule"),
            "SCRAM", List.of("org.apache.kafka.common.security.scram.ScramLoginModule"),
            "OAUTHBEARER", List.of("org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"),
            "GSSAPI",
                    List.of(
                            "com.sun.security.auth.module.Krb5LoginModule",
                            "com.ibm.security.auth.module.Krb5LoginModule"));

    private static final Set<String> FLAGS = Set.of("required", "requisite", "sufficient", "optional");

    /// One module's entry.
    public record Entry(String module, Map<String, String> options) {

        public Entry {
            options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
        }

        public @Nullable String option(String name) {
            return options.get(name);
        }

        /// Without passwords.
        @Override
        public String toString() {
            return "Entry[module=" + module + ", options=" + options.keySet() + "]";
        }
    }

    private final String key;
    private final String text;
    private int at;

    private JaasConfig(String key, String text) {
        this.key = key;
        this.text = text;
    }

    /// @param key the setting the text is of, for messages, which never show the text
    /// @throws ConfigException if it is not in that form, or names a module that is not known
    public static List<Entry> parse(String key, String text) {
        return new JaasConfig(key, text).entries();
    }

    /// The entry for a mechanism; null if there is none.
    public static @Nullable Entry entryFor(String mechanism, List<Entry> entries) {
        List<String> modules = MODULES.getOrDefault(mechanism.startsWith("SCRAM-") ? "SCRAM" : mechanism, List.of());
        return entries.stream()
                .filter(entry -> modules.contains(entry.module()))
                .findFirst()
                .orElse(null);
    }

    private List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        String module;
        while ((module = token()) != null) {
            String named = module;
            if (MODULES.values().stream().noneMatch(known -> known.contains(named))) {
                // Behind a quote in the wrong place it may be a piece of a password.
                throw invalid("the login module " + (entries.isEmpty() ? module : "number " + (entries.size() + 1))
                        + " is not known. " + Reasons.PLUGIN);
            }
            String flag = token();
            if (flag == null || !FLAGS.contains(flag.toLowerCase(java.util.Locale.ROOT))) {
                throw invalid("the login module must be followed by 'required'");
            }
            entries.add(new Entry(module, options()));
        }
        if (entries.isEmpty()) {
            throw invalid("it names no login module");
        }
        return entries;
    }

    private Map<String, String> options() {
        Map<String, String> options = new LinkedHashMap<>();
        while (true) {
            String name = token();
            if (name == null) {
                throw invalid("it must end with ';'");
            }
            if (name.equals(";")) {
                return options;
            }
            String equals = token();
            String value = token();
            if (!"=".equals(equals) || value == null || value.equals(";")) {
                throw invalid("option number " + (options.size() + 1) + " is not of the form name=\"value\"");
            }
            options.put(name, value);
        }
    }

    /// A word, a quoted text, `=` or `;`; null at the end.
    private @Nullable String token() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        if (at == text.length()) {
            return null;
        }
        char first = text.charAt(at);
        if (first == '"' || first == '\'') {
            return quoted(first);
        }
        int begin = at++;
        if (first == '=' || first == ';') {
            return text.substring(begin, at);
        }
        while (at < text.length() && !Character.isWhitespace(text.charAt(at)) && "=;\"'".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        return text.substring(begin, at);
    }

    private String quoted(char quote) {
        StringBuilder value = new StringBuilder();
        for (at++; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == quote) {
                at++;
                return value.toString();
            }
            if (c == '\\' && at + 1 < text.length()) {
                at++;
                c = switch (text.charAt(at)) {
                    case 'n' -> '\n';
                    case 't' -> '\t';
                    case 'r' -> '\r';
                    default -> text.charAt(at);
                };
            }
            value.append(c);
        }
        throw invalid("a quoted value is not closed");
    }

    private ConfigException invalid(String why) {
        return new ConfigException("Invalid value [hidden] for configuration " + key + ": " + why
                + (why.endsWith(".") ? "" : ".") + " A valid one is: "
                + "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"...\";");
    }
}
