package io.moldau.ops.settings;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A source of values for placeholders (KIP-297, KIP-632, KIP-887).
sealed interface ConfigProvider {

    /// @param path empty if the placeholder has none
    /// @throws IOException with the reason, which never contains a value
    String lookUp(String path, String key) throws IOException;

    /// `${alias:NAME}`.
    record Environment(Map<String, String> variables, Pattern allowed) implements ConfigProvider {
        @Override
        public String lookUp(String path, String key) throws IOException {
            if (!path.isEmpty()) {
                throw new IOException("the environment provider takes no path; write ${ALIAS:NAME}");
            }
            if (!allowed.matcher(key).matches()) {
                throw new IOException("the provider's param.allowlist.pattern does not match " + key);
            }
            String value = variables.get(key);
            if (value == null) {
                throw new IOException("the environment variable " + key + " is not set");
            }
            return value;
        }

        @Override
        public String toString() {
            return "Environment[allowed=" + allowed + "]";
        }
    }

    /// `${alias:/a/file.properties:key}`.
    ///
    /// @param allowedPaths empty allows all (KIP-993)
    record File(List<Path> allowedPaths) implements ConfigProvider {
        @Override
        public String lookUp(String path, String key) throws IOException {
            String value = PropertiesFile.verbatim(allowed(path, allowedPaths)).get(key);
            if (value == null) {
                throw new IOException(path + " has no key " + key);
            }
            return value;
        }
    }

    /// `${alias:/a/directory:file}`: the whole content of the file.
    record Directory(List<Path> allowedPaths) implements ConfigProvider {
        @Override
        public String lookUp(String path, String key) throws IOException {
            Path directory = allowed(path, allowedPaths);
            Path file = directory.resolve(parse(key)).normalize();
            if (!directory.equals(file.getParent())) {
                throw new NoSuchFileException(key + " in " + path);
            }
            return PropertiesFile.text(file);
        }
    }

    /// A provider that Moldau does not have. It matters only if a setting uses it.
    record Unavailable(String reason) implements ConfigProvider {
        @Override
        public String lookUp(String path, String key) throws IOException {
            throw new IOException(reason);
        }
    }

    private static Path allowed(String path, List<Path> allowedPaths) throws IOException {
        if (path.isEmpty()) {
            throw new IOException("the provider needs a path; write ${ALIAS:PATH:KEY}");
        }
        Path normalized = parse(path).toAbsolutePath().normalize();
        if (!allowedPaths.isEmpty() && allowedPaths.stream().noneMatch(normalized::startsWith)) {
            throw new IOException(path + " is outside the provider's param.allowed.paths");
        }
        return normalized;
    }

    private static Path parse(String path) throws IOException {
        try {
            return Path.of(path);
        } catch (InvalidPathException e) {
            throw new IOException("the path is not valid: " + e.getReason(), e);
        }
    }
}
