package io.moldau.broker.component.backup;

import io.moldau.log.space.DirectorySpace;
import io.moldau.metadata.message.SavedRange;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The disk space that a broker's replicas still need for a restore. It is a lower bound, so a restore that fits is
/// never held up. Thread-safe.
final class RestoreSpace {
    private record Need(DirectorySpace directory, long bytes) {}

    private final Map<String, Need> volumes = new TreeMap<>();

    /// By volume, the bytes that each of its tiered topics needs.
    private final Map<String, Map<String, Long>> tieredTopics = new TreeMap<>();

    /// A piece that begins before `offset` is not counted, because only an unknown part of it is loaded.
    static long bytesFrom(List<SavedRange> pieces, long offset) {
        return pieces.stream()
                .filter(piece -> piece.getBaseOffset() >= offset)
                .mapToLong(SavedRange::getBytes)
                .sum();
    }

    /// The remedy for a shortage on that volume names the settings of the tiered topic that needs most.
    synchronized void addTiered(DirectorySpace directory, String topic, long bytes) {
        add(directory, bytes);
        if (bytes > 0) {
            tieredTopics
                    .computeIfAbsent(directory.volume(), _ -> new TreeMap<>())
                    .merge(topic, bytes, Long::sum);
        }
    }

    synchronized void add(DirectorySpace directory, long bytes) {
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
                        + " are available. Free or add space, and the restore continues."
                        + tierRemedy(need.directory())
                        + " Or start again with more brokers, fewer --replicas, or --exclude. If the file system compresses, set"
                        + " moldau.storage.full.bytes=0 to skip this check, and unset it after the restore.");
            }
        }
        return Optional.empty();
    }

    private String tierRemedy(DirectorySpace directory) {
        Map<String, Long> topics = tieredTopics.get(directory.volume());
        return topics == null
                ? ""
                : " Or let tiered topics keep less on the disks, as with 'moldau configs set topic "
                        + Collections.max(topics.entrySet(), Map.Entry.comparingByValue())
                                .getKey()
                        + " remote.log.copy.disable=false local.retention.bytes=BYTES'.";
    }

    private static long freeBytes(DirectorySpace directory) {
        try {
            return directory.bytesForReplication();
        } catch (IOException e) {
            throw Steps.passing("Cannot read the free disk space of '" + directory.path() + "': " + e.getMessage());
        }
    }
}
