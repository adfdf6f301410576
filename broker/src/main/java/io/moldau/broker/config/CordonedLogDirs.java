package io.moldau.broker.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// What `cordoned.log.dirs` of a broker may name: its own log directories, each once, or `*` alone (KIP-1066).
public final class CordonedLogDirs {

    private CordonedLogDirs() {}

    /// @param logDirs absolute and normalized
    /// @return what speaks against the setting, with the remedy; empty if nothing does
    public static String reasonAgainst(List<String> setting, Collection<Path> logDirs) {
        if (setting.contains(LogKeys.ALL_DIRECTORIES)) {
            return setting.size() == 1
                    ? ""
                    : "cordoned.log.dirs has * for all directories, so it must have no other entry.";
        }
        Set<Path> seen = new HashSet<>();
        for (String text : setting) {
            Path path = path(text);
            if (!logDirs.contains(path)) {
                return "cordoned.log.dirs names " + text + ", which is not in log.dirs. There are "
                        + String.join(", ", logDirs.stream().map(Path::toString).toList()) + ".";
            }
            if (!seen.add(path)) {
                return "cordoned.log.dirs names " + text + " twice.";
            }
        }
        return "";
    }

    /// The absolute path of an entry; the empty path if the entry is no valid one.
    public static Path path(String text) {
        try {
            return Path.of(text).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            // No path is none of the directories.
            return Path.of("");
        }
    }
}
