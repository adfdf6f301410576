package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/// A node's data directories once their identity is established.
///
/// @param ids of those that can be used, by absolute path, in the order of the configuration
/// @param failures why the others cannot be used
/// @param snapshotFile where a metadata snapshot is kept while it is downloaded
public record NodeDirectories(Uuid clusterId, Map<Path, Uuid> ids, Map<Path, IOException> failures, Path snapshotFile) {
    public static NodeDirectories of(DataDirectories opened) {
        Map<Path, Uuid> ids = new LinkedHashMap<>();
        opened.directoryIds()
                .forEach((path, id) -> ids.put(path.toAbsolutePath().normalize(), id));
        return new NodeDirectories(
                Uuid.fromString(opened.clusterId()),
                ids,
                opened.failures(),
                ids.keySet().iterator().next().resolve("metadata-snapshot.tmp"));
    }
}
