package io.moldau.ops;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What stands after `moldau start`.
///
/// Taken apart by hand: a command-line library would cost a start more than opening the data directory does.
///
/// @param data      the folder for topics and metadata
/// @param config    a file of Kafka broker properties
/// @param overrides single keys, in the order given; the last value of a key wins
/// @param node      id, roles, address and the cluster to join
record StartArguments(Optional<Path> data, Optional<Path> config, Map<String, String> overrides, NodeOptions node) {

    StartArguments(Optional<Path> data, Optional<Path> config, Map<String, String> overrides) {
        this(data, config, overrides, NodeOptions.NONE);
    }

    StartArguments {
        overrides = Collections.unmodifiableMap(new LinkedHashMap<>(overrides));
    }

    static StartArguments parse(List<String> words) {
        Optional<Path> data = Optional.empty();
        Optional<Path> config = Optional.empty();
        var overrides = new LinkedHashMap<String, String>();
        var node = NodeOptions.NONE;
        for (int i = 0; i < words.size(); i++) {
            var word = words.get(i);
            // Both `--data DIR` and `--data=DIR` are common; accept either.
            int equals = word.startsWith("--") ? word.indexOf('=') : -1;
            var option = equals < 0 ? word : word.substring(0, equals);
            switch (option) {
                case "--data", "--config", "-o", "--override", "--id", "--join", "--roles", "--host", "--port" -> {
                    String value;
                    if (equals >= 0) {
                        value = word.substring(equals + 1);
                    } else if (i + 1 < words.size()) {
                        value = words.get(++i);
                    } else {
                        throw new UsageException("Option " + option + " needs a value after it.");
                    }
                    switch (option) {
                        case "--data" -> data = Optional.of(path(option, value));
                        case "--config" -> config = Optional.of(path(option, value));
                        case "-o", "--override" -> putOverride(overrides, option, value);
                        default -> node = node.with(option, value);
                    }
                }
                default -> {
                    if (word.startsWith("-")) {
                        throw new UsageException("Unknown option '" + word
                                + "' for start; it takes FILE, --data DIR, --config FILE and -o KEY=VALUE, and --id,"
                                + " --join, --roles, --host and --port.");
                    }
                    config = onlyFile(config, path("--config", word));
                }
            }
        }
        return new StartArguments(data, config, overrides, node);
    }

    private static Optional<Path> onlyFile(Optional<Path> earlier, Path file) {
        if (earlier.isPresent()) {
            throw new UsageException("start takes one configuration file, and got " + earlier.get()
                    + " and another argument. Set single keys with -o KEY=VALUE.");
        }
        return Optional.of(file);
    }

    private static Path path(String option, String value) {
        if (value.isBlank()) {
            throw new UsageException("Option " + option + " needs a path, and got an empty one.");
        }
        return Path.of(value);
    }

    private static void putOverride(Map<String, String> overrides, String option, String assignment) {
        int equals = assignment.indexOf('=');
        if (equals <= 0) {
            throw new UsageException("Option " + option + " needs KEY=VALUE, like " + option
                    + " num.partitions=3, and got '" + assignment + "'.");
        }
        overrides.put(assignment.substring(0, equals).strip(), assignment.substring(equals + 1));
    }
}
