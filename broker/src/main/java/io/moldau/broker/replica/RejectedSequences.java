package io.moldau.broker.replica;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The first sequence of the batch that this node rejected last, for each producer and partition. Thread-safe.
///
/// A log cannot see a gap before a producer's first batch. If it stored a batch that was sent behind a rejected one,
/// librdkafka would report both as delivered. Sequences rise until the producer has read the rejection and retries
/// from its earliest batch, so they identify such a batch however late it arrives.
final class RejectedSequences {

    /// Twice the longest time for which librdkafka can wait for a response. It retries on a new connection then.
    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);

    static final int MOST = 10_000;

    /// Instead of a sequence, once the producer has retried.
    private static final int RETRIED = -1;

    /// Of a batch, relative to its producer's last rejection in the partition.
    enum Place {
        UNKNOWN,
        BEHIND_REJECTED,
        /// The producer has started again from its earliest batch.
        RETRY
    }

    /// @param epoch of the producer, whose sequences begin again in each
    /// @param topicHash of the name or id, since a client may send 32 kB as a name
    private record Key(long producerId, int epoch, long topicHash, int partition) {}

    private record Rejection(int sequence, long nanos) {}

    private final SequencedMap<Key, Rejection> rejections = new LinkedHashMap<>();
    private volatile long latestNanos;
    private volatile int size;

    void rejected(long producerId, int epoch, TopicPartition partition, int sequence, long nowNanos) {
        add(new Key(producerId, epoch, hash(partition.topic()), partition.partition()), sequence, nowNanos);
    }

    /// For a request with a topic id that the node does not know yet.
    void rejected(long producerId, int epoch, Uuid topicId, int partition, int sequence, long nowNanos) {
        add(new Key(producerId, epoch, hash(topicId), partition), sequence, nowNanos);
    }

    private synchronized void add(Key key, int sequence, long nowNanos) {
        rejections.putLast(key, new Rejection(sequence, nowNanos));
        while (rejections.size() > MOST
                || isExpired(rejections.firstEntry().getValue().nanos(), nowNanos)) {
            rejections.pollFirstEntry();
        }
        latestNanos = nowNanos;
        size = rejections.size();
    }

    int size() {
        return size;
    }

    /// Whether there is a rejection that has not expired. Every append calls this, so it takes no lock unless the
    /// last one has just expired.
    boolean any(long nowNanos) {
        if (size > 0 && isExpired(latestNanos, nowNanos)) {
            clearIfExpired(nowNanos);
        }
        return size > 0;
    }

    private synchronized void clearIfExpired(long nowNanos) {
        if (isExpired(latestNanos, nowNanos)) {
            rejections.clear();
            size = 0;
        }
    }

    /// Whether many more rejections fit. Beyond that, they could evict each other before their producers retry.
    boolean hasSpace() {
        return size < MOST / 2;
    }

    /// The caller records the batch if it rejects it too, so a producer that gave up the earlier one needs one retry.
    synchronized Place placeOf(long producerId, int epoch, TopicIdPartition partition, int sequence, long nowNanos) {
        var byName = new Key(producerId, epoch, hash(partition.topic()), partition.partition());
        var byId = new Key(producerId, epoch, hash(partition.topicId()), partition.partition());
        Place first = placeBehind(rejections.remove(byId), sequence, nowNanos);
        Place second = placeBehind(rejections.remove(byName), sequence, nowNanos);
        size = rejections.size();
        Place place = first == Place.BEHIND_REJECTED || second == Place.UNKNOWN ? first : second;
        if (place == Place.RETRY) {
            // The producer stays unknown to the log while its transaction is verified.
            add(byName, RETRIED, nowNanos);
        }
        return place;
    }

    /// Sequences wrap around to 0 after the greatest int.
    private static Place placeBehind(@Nullable Rejection rejected, int sequence, long nowNanos) {
        if (rejected == null || isExpired(rejected.nanos(), nowNanos)) {
            return Place.UNKNOWN;
        }
        int distance = (sequence - rejected.sequence()) & Integer.MAX_VALUE;
        boolean follows = rejected.sequence() != RETRIED && distance > 0 && distance <= Integer.MAX_VALUE / 2;
        return follows && sequence > 0 ? Place.BEHIND_REJECTED : Place.RETRY;
    }

    /// FNV-1a. [String#hashCode] is equal for names as ordinary as `Aa` and `BB`.
    private static long hash(String name) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    private static long hash(Uuid id) {
        return id.mostSignificantBits() ^ id.leastSignificantBits();
    }

    private static boolean isExpired(long nanos, long nowNanos) {
        return nowNanos - nanos >= KEPT_NANOS;
    }
}
