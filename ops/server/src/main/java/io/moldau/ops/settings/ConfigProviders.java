package io.moldau.ops.settings;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SecurityKeys;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces `${alias:[path:]key}` in a node's static settings with values from the providers in `config.providers`.
///
/// This happens once, before the node starts. Dynamic settings never pass here, so no client can make a node read a
/// file or a variable.
public final class ConfigProviders {

    private static final String ALIASES = SecurityKeys.CONFIG_PROVIDERS.name();
    private static final String KAFKA_PACKAGE = "org.apache.kafka.common.config.provider.";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}:]*):(?:([^}:]*):)?([^}]*)}");
    private static final List<String> USUAL_ALIASES = List.of("env", "file", "dir", "directory");

    private final Map<String, ConfigProvider> providers = new HashMap<>();
    private final Findings findings;

    private ConfigProviders(Findings findings) {
        this.findings = findings;
    }

    /// Resolves the settings in place. One that cannot be resolved is reported and keeps its text.
    public static void resolve(Map<String, String> settings, Map<String, String> environment, Findings findings) {
        var resolver = new ConfigProviders(findings);
        for (String entry : settings.getOrDefault(ALIASES, "").split(",", -1)) {
            String alias = entry.strip();
            if (!alias.isEmpty()) {
                resolver.providers.put(alias, provider(ALIASES + "." + alias, settings, environment, findings));
            }
        }
        // A key that is ignored needs no value, and its secret may be absent.
        settings.replaceAll((key, value) -> value.contains("${") && !key.startsWith(ALIASES) && NodeConfig.knows(key)
                ? resolver.resolve(key, value)
                : value);
    }

    private static ConfigProvider provider(
            String prefix, Map<String, String> settings, Map<String, String> environment, Findings findings) {
        String type = settings.getOrDefault(prefix + ".class", "").strip();
        String pattern = prefix + ".param.allowlist.pattern";
        String paths = prefix + ".param.allowed.paths";
        ConfigProvider provider;
        try {
            provider = switch (type) {
                case KAFKA_PACKAGE + "EnvVarConfigProvider", "io.strimzi.kafka.EnvVarConfigProvider" ->
                    new ConfigProvider.Environment(environment, Pattern.compile(settings.getOrDefault(pattern, ".*")));
                case KAFKA_PACKAGE + "FileConfigProvider" -> new ConfigProvider.File(paths(settings.get(paths)));
                case KAFKA_PACKAGE + "DirectoryConfigProvider" ->
                    new ConfigProvider.Directory(paths(settings.get(paths)));
                case "" -> new ConfigProvider.Unavailable(prefix + ".class is not set");
                default ->
                    new ConfigProvider.Unavailable(type + " is a plug-in, and plug-ins are not supported; use Kafka's"
                            + " FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider");
            };
        } catch (IllegalArgumentException e) {
            String key = type.endsWith("EnvVarConfigProvider") ? pattern : paths;
            findings.error("Invalid value " + settings.get(key) + " for configuration " + key + ": "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse("") + ".");
            return new ConfigProvider.Unavailable(key + " is not valid");
        }
        if (provider instanceof ConfigProvider.Unavailable(String reason)) {
            findings.warning("The config provider " + prefix + " is not available: " + reason + ".");
            return provider;
        }
        // A misspelt restriction would otherwise allow everything.
        String restriction = provider instanceof ConfigProvider.Environment ? pattern : paths;
        settings.keySet().stream()
                .filter(key -> key.startsWith(prefix + ".") && !key.equals(prefix + ".class"))
                .filter(key -> !key.equals(restriction))
                .forEach(key -> findings.error(
                        "Unknown configuration " + key + ". The provider's only parameter is " + restriction + "."));
        return provider;
    }

    private static List<Path> paths(@Nullable String list) {
        List<Path> paths = new ArrayList<>();
        if (list != null && !list.isBlank()) {
            for (String entry : list.split(",", -1)) {
                Path path = Path.of(entry.strip());
                if (!path.isAbsolute()) {
                    throw new IllegalArgumentException("each path must be absolute");
                }
                paths.add(path.normalize());
            }
        }
        return paths;
    }

    public static boolean hasPlaceholder(String value) {
        return PLACEHOLDER.matcher(value).find();
    }

    private String resolve(String key, String text) {
        return PLACEHOLDER.matcher(text).replaceAll(match -> {
            String placeholder = match.group();
            ConfigProvider provider = providers.get(match.group(1));
            if (provider == null) {
                if (USUAL_ALIASES.contains(match.group(1))) {
                    findings.warning("The value of " + key + " is taken literally: it has a placeholder for '"
                            + match.group(1) + "', which is not in " + ALIASES + ".");
                }
                return Matcher.quoteReplacement(placeholder);
            }
            try {
                String value = provider.lookUp(match.group(2) == null ? "" : match.group(2), match.group(3));
                findings.secret(value, placeholder);
                return Matcher.quoteReplacement(value);
            } catch (IOException e) {
                findings.error("Cannot resolve " + placeholder + " in " + key + ": "
                        + (e instanceof NoSuchFileException ? "there is no file " : "") + e.getMessage() + ".");
                return Matcher.quoteReplacement(placeholder);
            }
        });
    }
}
