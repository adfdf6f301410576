package io.moldau.ops.cli;

import io.moldau.ops.settings.PropertiesFile;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stored profiles of the user: a properties file each, in a directory that only the user can read.
final class Profiles {

    static final String VARIABLE = "MOLDAU_PROFILE";

    private static final String SUFFIX = ".properties";
    private static final String CURRENT = "current";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /// Null if the user has no home.
    private final @Nullable Path directory;

    Profiles(Machine machine) {
        String config = machine.environment().getOrDefault("XDG_CONFIG_HOME", "");
        String home = machine.environment().getOrDefault("HOME", "");
        home = home.startsWith("/") ? home : machine.accountHome();
        Path base = config.startsWith("/") ? Path.of(config) : home.startsWith("/") ? Path.of(home, ".config") : null;
        directory = base == null ? null : base.resolve("moldau").resolve("profiles");
    }

    private Path directory() {
        if (directory == null) {
            throw new ToolException(
                    "There is no directory for profiles: this user has no home directory.",
                    "Set XDG_CONFIG_HOME to a directory of your own.");
        }
        return directory;
    }

    Path file(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new ToolException(
                    "'" + name + "' is not a valid profile name.",
                    "Use up to 64 letters, digits, '.', '_' and '-', beginning with a letter or digit.");
        }
        return directory().resolve(name + SUFFIX);
    }

    List<String> names() {
        if (directory == null || !Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .filter(NAME.asMatchPredicate())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw failed("read", directory, e);
        }
    }

    Map<String, String> read(String name) {
        try {
            return PropertiesFile.read(file(name));
        } catch (NoSuchFileException e) {
            throw new ToolException(
                    "There is no profile " + name + ".",
                    "'moldau profile list' shows the profiles, and 'moldau profile set' creates one.");
        } catch (IOException e) {
            throw failed("read", file(name), e);
        }
    }

    /// The profile that `profile use` has chosen; null if there is none.
    @Nullable
    String current() {
        if (directory == null || !Files.isRegularFile(directory.resolve(CURRENT))) {
            return null;
        }
        try {
            String name = Files.readString(directory.resolve(CURRENT)).strip();
            return name.isEmpty() ? null : name;
        } catch (IOException e) {
            throw failed("read", directory.resolve(CURRENT), e);
        }
    }

    /// @param name null for none
    void use(@Nullable String name) {
        replace(directory().resolve(CURRENT), name == null ? "" : name + "\n");
    }

    void write(String name, Map<String, String> settings) {
        var properties = new Properties();
        properties.putAll(settings);
        var text = new StringWriter();
        try {
            properties.store(text, "Client settings of a Moldau profile");
        } catch (IOException e) {
            throw failed("written", file(name), e);
        }
        replace(file(name), text.toString());
    }

    void delete(String name) {
        try {
            if (!Files.deleteIfExists(file(name))) {
                throw new ToolException(
                        "There is no profile " + name + ".", "'moldau profile list' shows the profiles.");
            }
        } catch (IOException e) {
            throw failed("deleted", file(name), e);
        }
        if (name.equals(current())) {
            use(null);
        }
    }

    /// A temporary file is created with mode 600, so the text is never readable by others.
    private void replace(Path file, String text) {
        try {
            Files.createDirectories(
                    directory(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Path next = Files.createTempFile(directory(), ".", ".tmp");
            try {
                Files.writeString(next, text);
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(next);
            }
        } catch (IOException e) {
            throw failed("written", file, e);
        }
    }

    private static ToolException failed(String verb, Path path, IOException cause) {
        return new ToolException(
                path + " cannot be " + verb + ": " + cause + ".",
                "Check its permissions, or set XDG_CONFIG_HOME to a directory of your own.");
    }
}
