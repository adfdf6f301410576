package io.moldau.common.memory;

import java.util.Locale;

/// What clients can make a node hold in memory, and the percentage that is set aside for it.
public enum MemoryUse {
    PRODUCER_STATES(Area.HEAP, 22),
    /// The metadata, and this node's replicas with their active segments.
    PARTITIONS(Area.STATE, 8),
    /// The segments before the active ones.
    SEGMENTS(Area.STATE, 2),
    /// Groups of every protocol with their members, and the stored state of share groups.
    GROUPS(Area.STATE, 3),
    OFFSETS(Area.STATE, 3),
    TRANSACTIONS(Area.STATE, 2),
    CONNECTIONS(Area.STATE, 4),
    /// Fetch sessions and share sessions.
    SESSIONS(Area.HEAP, 4),
    /// The objects that open requests were decoded to, and those of their responses.
    DECODED_REQUESTS(Area.HEAP, 12),
    /// The same for the requests of other nodes.
    DECODED_NODE_REQUESTS(Area.HEAP, 2),
    DECOMPRESSION(Area.HEAP, 8),
    TIME_LOOKUPS(Area.HEAP, 1),
    /// Manifests, indexes and chunks that were downloaded from tiered storage.
    TIER_CACHE(Area.HEAP, 6),

    /// Records that a backup has fetched and not yet uploaded, or that a restore has downloaded and not yet appended.
    BACKUP(Area.HEAP, 3),
    /// The unfinished records that work queues have read ahead.
    QUEUE_WINDOWS(Area.HEAP, 2),
    /// More of them, lent to each partition and group that would otherwise stop because that share is full.
    QUEUE_RESERVE(Area.HEAP, 2),
    /// The due times of the records that wait in work queues.
    DELAYED_RECORDS(Area.HEAP, 4),
    /// Frames of clients, from their first byte until they are handled.
    REQUESTS(Area.DIRECT, 25),
    /// Frames of other nodes, which must get through while clients wait.
    NODE_REQUESTS(Area.DIRECT, 6),
    /// Encoded responses that their clients have not read yet.
    RESPONSES(Area.DIRECT, 25);

    /// What a percentage is a part of.
    enum Area {
        HEAP,
        /// The heap as well. Such state cannot be evicted, so it may also draw on a common pool.
        STATE,
        DIRECT
    }

    final Area area;
    final int percent;

    MemoryUse(Area area, int percent) {
        this.area = area;
        this.percent = percent;
    }

    /// The name in metrics and messages.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
