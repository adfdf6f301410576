package io.moldau.broker.component.backup;

import io.moldau.log.space.DirectorySpace;
import io.moldau.metadata.message.SavedRange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The disk space that a broker's replicas still need for a restore. It is a lower bound, so a restore that fits is
/// never held up. Thread-safe.
final class RestoreSpace {
    private record Need(DirectorySpace directory, long bytes) {}

    private final Map<String, Need> volumes = new TreeMap<>();

    /// A piece that begins before `offset` is not counted, because only an unknown part of it is loaded.
    synchronized void add(DirectorySpace directory, List<SavedRange> pieces, long offset) {
        long bytes = pieces.stream()
                .filter(piece -> piece.getBaseOffset() >= offset)
                .mapToLong(SavedRange::getBytes)
                .sum();
        volumes.merge(
                directory.volume(),
                new Need(directory, bytes),
                (first, more) -> new Need(first.directory(), first.bytes() + more.bytes()));
    }

    /// Reads the free space. Returns the cause and the remedy if a volume has too little.
    synchronized Optional<String> shortage() {
        for (Need need : volumes.values()) {
            long free = freeBytes(need.directory());
            if (need.bytes() > free) {
                return Optional.of("Not enough disk space: the replicas on the volume of '"
                        + need.directory().path() + "' need at least " + need.bytes() + " more bytes, and " + free
                        + " are available. Free or add space, and the restore continues. Or start again with more"
                        + " brokers, fewer --replicas, or --exclude. If the file system compresses, set"
                        + " moldau.storage.full.bytes=0 to skip this check, and unset it after the restore.");
            }
        }
        return Optional.empty();
    }

    private static long freeBytes(DirectorySpace directory) {
        try {
            return directory.bytesForReplication();
        } catch (IOException e) {
            throw Steps.passing("Cannot read the free disk space of '" + directory.path() + "': " + e.getMessage());
        }
    }
}
