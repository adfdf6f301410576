package io.moldau.log.dir;

import io.moldau.common.time.Time;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The folders of logs that were set aside. A directory is listed once, after a log was set aside in it, and
/// periodically while it has such folders, since a person removes them. Thread-safe.
final class StrayFolders {

    private static final Logger LOG = LoggerFactory.getLogger(StrayFolders.class);
    private static final long RELIST_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Listing(List<String> names, long nanos) {}

    private final LogStorage storage;
    private final Time time;
    private final Set<Path> changed = ConcurrentHashMap.newKeySet();
    private final Map<Path, Listing> listings = new HashMap<>();

    StrayFolders(LogStorage storage, Time time) {
        this.storage = storage;
        this.time = time;
    }

    void added(Path directory) {
        changed.add(directory);
    }

    synchronized Map<Path, List<String>> list(List<Path> directories) {
        long now = time.nanoseconds();
        Map<Path, List<String>> all = new LinkedHashMap<>();
        for (Path directory : directories) {
            Listing last = listings.get(directory);
            if (changed.remove(directory)
                    || last == null
                    || (!last.names().isEmpty() && now - last.nanos() >= RELIST_NANOS)) {
                try {
                    last = new Listing(
                            storage.list(directory).stream()
                                    .filter(FolderNames::isStray)
                                    .toList(),
                            now);
                } catch (IOException e) {
                    LOG.warn("Logs that were set aside cannot be listed path={}", directory, e);
                    last = new Listing(last == null ? List.of() : last.names(), now);
                }
                listings.put(directory, last);
            }
            all.put(directory, last.names());
        }
        return all;
    }
}
