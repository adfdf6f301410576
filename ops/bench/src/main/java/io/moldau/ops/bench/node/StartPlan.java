package io.moldau.ops.bench.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// How a node is started: files first, then maybe a command that prepares its folder, then the node in the foreground.
///
/// @param prepare run only before the first start in a folder
/// @param environment variables for the node's command, over those of this process
record StartPlan(
        Map<Path, String> files, Optional<List<String>> prepare, List<String> start, Map<String, String> environment) {

    StartPlan {
        files = Map.copyOf(files);
        start = List.copyOf(start);
        environment = Map.copyOf(environment);
    }

    static StartPlan of(List<String> start, Map<String, String> environment) {
        return new StartPlan(Map.of(), Optional.empty(), start, environment);
    }
}
