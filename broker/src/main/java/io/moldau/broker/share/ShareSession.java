package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.common.Uuid;
import io.moldau.wire.message.ShareFetchRequestData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What one member of a share group fetches from this node, over and over (KIP-932).
///
/// Guarded by its own monitor, which is taken before those of share partitions.
public final class ShareSession {

    public static final int INITIAL_EPOCH = 0;
    public static final int FINAL_EPOCH = -1;

    /// Partitions that are served are bounded by what the node leads; others a member could make up without end.
    public static final int MOST_UNSERVED = 10_000;

    public record Key(String groupId, String memberId) {}

    /// A partition as share consumers name it.
    public record PartitionId(Uuid topicId, int partition) {}

    private static final int SESSION_BYTES = 600;
    private static final int PARTITION_BYTES = 160;

    /// What the cache has counted for it; changed under the cache's monitor.
    volatile long countedBytes;

    private final Key key;
    private final SharePartitions sharePartitions;

    /// To be fetched, in this order.
    private final LinkedHashMap<PartitionId, PartitionId> fetched = new LinkedHashMap<>();

    /// All the member may hold records of: a partition stays here when it is not fetched any more.
    private final Map<PartitionId, SharePartition> entered = new HashMap<>();

    private int epoch = 1;
    private boolean closed;
    private @Nullable Runnable waiting;
    private Runnable whenOver = () -> {};

    /// Written by the cache, under its monitor.
    private volatile long lastUsedNanos;

    ShareSession(Key key, SharePartitions sharePartitions, long nowNanos) {
        this.key = key;
        this.sharePartitions = sharePartitions;
        this.lastUsedNanos = nowNanos;
    }

    public Key key() {
        return key;
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    void used(long nowNanos) {
        lastUsedNanos = nowNanos;
    }

    /// Whether the request is the next one; the one after it then has the next epoch.
    synchronized boolean advance(int requestEpoch) {
        if (requestEpoch != epoch) {
            return false;
        }
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return true;
    }

    /// What the request adds and leaves out.
    ///
    /// @return whether the session stays within [#MOST_UNSERVED]
    public synchronized boolean update(ShareFetchRequestData request) {
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var id = new PartitionId(topic.topicId(), partition.partitionIndex());
                fetched.putIfAbsent(id, id);
            }
        }
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions().forEach(partition -> fetched.remove(new PartitionId(topic.topicId(), partition)));
        }
        return fetched.size() - entered.size() <= MOST_UNSERVED;
    }

    /// An estimate of its heap.
    synchronized long bytes() {
        return SESSION_BYTES
                + 2L * (key.groupId().length() + key.memberId().length())
                + (long) PARTITION_BYTES * Math.max(fetched.size(), entered.size());
    }

    synchronized int size() {
        return fetched.size();
    }

    public synchronized Collection<PartitionId> fetched() {
        return List.copyOf(fetched.keySet());
    }

    /// It was served, so the others come first next time.
    public synchronized void served(PartitionId id) {
        if (fetched.remove(id) != null) {
            fetched.put(id, id);
        }
    }

    /// The partition as the group consumes it; null if this node does not lead it, or the session is over.
    public synchronized @Nullable SharePartition enter(PartitionId id, Partition partition) {
        SharePartition known = entered.get(id);
        if (known != null && known.isCurrent()) {
            return known;
        }
        if (known != null) {
            entered.remove(id);
            known.leave();
        }
        SharePartition found = closed ? null : sharePartitions.enter(key.groupId(), partition);
        if (found != null) {
            entered.put(id, found);
        }
        return found;
    }

    /// [SharePartition#acquire], unless the session is over: nobody would give the records back.
    public synchronized List<AcquiredRecords> acquire(
            SharePartition share, SharePartition.Demand demand, long readFrom, FetchedRecords read) {
        return closed ? List.of() : share.acquire(demand, readFrom, read);
    }

    /// The same for a work queue.
    ///
    /// @return null if the member gets nothing
    public synchronized QueuePartition.@Nullable Claim claim(
            QueuePartition queue, SharePartition.Demand demand, int maxBytes) {
        return closed ? null : queue.claim(demand, maxBytes);
    }

    /// Null if the member has fetched nothing of it in this session.
    public synchronized @Nullable SharePartition entered(PartitionId id) {
        return entered.get(id);
    }

    /// Has its state loaded anew next time.
    public synchronized void leave(PartitionId id) {
        SharePartition left = entered.remove(id);
        if (left != null) {
            left.leave();
        }
    }

    /// A fetch that waits, to be ended when the session gets another one or closes.
    public void waiting(@Nullable Runnable giveUp) {
        Runnable before;
        synchronized (this) {
            before = waiting;
            waiting = giveUp;
        }
        if (before != null && giveUp != null) {
            before.run();
        }
    }

    /// Runs when the session is closed or replaced, under its monitor; at once if it is.
    public synchronized void whenOver(Runnable action) {
        if (closed) {
            action.run();
        } else {
            whenOver = action;
        }
    }

    /// Takes the place of the same member's session before, with all it holds.
    void succeed(ShareSession before) {
        Map<PartitionId, SharePartition> held = before.retire();
        synchronized (this) {
            if (!closed) {
                entered.putAll(held);
                return;
            }
        }
        release(held);
    }

    private Map<PartitionId, SharePartition> retire() {
        Runnable waits;
        Map<PartitionId, SharePartition> held;
        synchronized (this) {
            closed = true;
            whenOver.run();
            waits = waiting;
            waiting = null;
            held = Map.copyOf(entered);
            entered.clear();
        }
        if (waits != null) {
            waits.run();
        }
        return held;
    }

    /// What the member holds goes to others.
    ///
    /// @return done when that is written down
    CompletableFuture<Void> close() {
        return release(retire());
    }

    private CompletableFuture<Void> release(Map<PartitionId, SharePartition> held) {
        var released = new ArrayList<CompletableFuture<?>>();
        for (SharePartition it : held.values()) {
            released.add(it.release(key.memberId()));
            it.leave();
        }
        return CompletableFuture.allOf(released.toArray(new CompletableFuture<?>[0]));
    }
}
