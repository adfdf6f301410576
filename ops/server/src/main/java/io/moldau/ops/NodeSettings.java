package io.moldau.ops;

import io.moldau.ops.settings.ConfigProviders;
import io.moldau.ops.settings.Findings;
import io.moldau.ops.settings.PropertiesFile;
import io.moldau.ops.settings.image.ImageSettings;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Puts a node's settings together. Each of these wins over those before it: the file, Kafka's variables (in the
/// container image), `MOLDAU_` variables, single keys of the command line, its other options.
public final class NodeSettings {

    private static final String LOG_DIRS = "log.dirs";
    private static final String LOG_DIR = "log.dir";

    /// The settings with placeholders resolved, and what was found while they were read.
    public record Loaded(Map<String, String> settings, Findings findings) {
        @Override
        public String toString() {
            return "Loaded[keys=" + settings.keySet() + "]";
        }
    }

    private NodeSettings() {}

    /// What `moldau start` would begin with.
    ///
    /// @param environment the process's variables
    /// @throws UsageException with all errors, if a file cannot be read, a variable sets nothing or a placeholder
    ///     cannot be resolved
    public static Map<String, String> of(
            Optional<Path> config, Map<String, String> overrides, Map<String, String> environment) {
        return of(new StartArguments(Optional.empty(), config, overrides), environment);
    }

    static Map<String, String> of(StartArguments arguments, Map<String, String> environment) {
        Loaded loaded = load(arguments, environment, Path.of("/"));
        if (!loaded.findings().errors().isEmpty()) {
            throw new UsageException(String.join(" ", loaded.findings().errors()));
        }
        return loaded.settings();
    }

    /// As [#of], but errors are collected and not thrown.
    public static Loaded load(Optional<Path> config, Map<String, String> overrides, Map<String, String> environment) {
        return load(new StartArguments(Optional.empty(), config, overrides), environment, Path.of("/"));
    }

    /// @param root of the file system in which the image looks for mounted files
    static Loaded load(StartArguments arguments, Map<String, String> environment, Path root) {
        var findings = new Findings();
        ImageSettings image =
                ImageSettings.isImage(environment) ? new ImageSettings(environment, root, findings) : null;
        Optional<Path> file =
                image == null ? arguments.config() : arguments.config().or(image::mountedConfig);
        var settings = new LinkedHashMap<String, String>();
        file.ifPresent(path -> settings.putAll(read(path, findings)));
        if (image == null) {
            ImageSettings.reportIgnored(environment, findings);
        } else {
            image.addVariables(settings);
        }
        String namedData = settings.getOrDefault(LOG_DIRS, settings.get(LOG_DIR));
        Map<String, String> own = EnvironmentSettings.of(environment, findings);
        settings.putAll(own);
        settings.putAll(arguments.overrides());
        arguments.node().applyTo(settings, file.isEmpty() && image == null);
        arguments.data().ifPresent(data -> settings.put(LOG_DIRS, absolute(data, findings)));
        if (image != null) {
            if (file.isEmpty() && arguments.overrides().keySet().stream().noneMatch(key -> key.endsWith("listeners"))) {
                ImageSettings.addDefaultListener(settings);
            }
            boolean chosen = arguments.data().isPresent()
                    || arguments.overrides().containsKey(LOG_DIRS)
                    || !ImageSettings.isDefaultData(own.get(LOG_DIRS));
            // The image's MOLDAU_LOG_DIRS wins over a file of the command line, like any variable.
            boolean ofFile = arguments.config().isPresent()
                    && !environment.containsKey("KAFKA_LOG_DIRS")
                    && !environment.containsKey("KAFKA_CFG_LOG_DIRS");
            image.addData(settings, chosen, ofFile ? null : namedData);
        }
        if (!settings.containsKey(LOG_DIRS) && !settings.containsKey(LOG_DIR)) {
            settings.put(LOG_DIRS, absolute(Path.of(arguments.node().defaultData()), findings));
        }
        ConfigProviders.resolve(settings, environment, findings);
        LoginSection.add(settings, image == null ? Optional.empty() : image.jaasFile(), findings);
        return new Loaded(settings, findings);
    }

    /// Where the node keeps what it keeps, by the settings above; for people to read.
    static String dataOf(Map<String, String> settings) {
        return settings.getOrDefault(LOG_DIRS, settings.getOrDefault(LOG_DIR, ""));
    }

    private static String absolute(Path path, Findings findings) {
        String folder = path.toAbsolutePath().normalize().toString();
        if (folder.contains(",")) {
            findings.error("The data directory " + folder
                    + " has a comma in its path, which separates directories in log.dirs; choose another one.");
        }
        return folder;
    }

    private static Map<String, String> read(Path file, Findings findings) {
        try {
            Map<String, String> settings = PropertiesFile.read(file);
            if (settings.isEmpty()) {
                findings.warning("The configuration file " + file + " has no settings.");
            }
            List<String> quoted = settings.entrySet().stream()
                    .filter(setting -> setting.getValue().length() > 1
                            && setting.getValue().startsWith("\"")
                            && setting.getValue().endsWith("\""))
                    .map(Map.Entry::getKey)
                    .toList();
            if (!quoted.isEmpty()) {
                findings.warning("In a properties file, quotation marks are part of the value. Check "
                        + String.join(", ", quoted) + ".");
            }
            return settings;
        } catch (NoSuchFileException _) {
            findings.error("There is no file " + file + ". Name a file of broker properties.");
        } catch (IOException e) {
            findings.error("The configuration file " + file + " cannot be read: " + e.getMessage() + ".");
        }
        return Map.of();
    }
}
