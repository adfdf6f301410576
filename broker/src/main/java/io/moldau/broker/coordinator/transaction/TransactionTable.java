package io.moldau.broker.coordinator.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.ShardMemory;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.broker.coordinator.runtime.TimelineMap;
import io.moldau.common.TopicPartition;
import io.moldau.common.memory.Claim;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The transactional ids of one shard, with their latest and committed states and the heap that they take. Owned by
/// the shard.
///
/// Some applications use a new id for each transaction, and every id stays until it expires. So nearly all ids are
/// idle, and these are packed. The others are objects, and are called active here.
final class TransactionTable {

    /// The heap of an active id with its transaction and timer, and of each partition in it.
    private static final int ACTIVE_BYTES = 320;

    private static final int PARTITION_BYTES = 80;

    // An id is in at most one of these two.
    private final Map<String, TransactionState> active = new HashMap<>();
    private final PackedMap idle = new PackedMap();

    /// The epoch of each producer before it was initialized as going on from that, so that a retry is known. Soft, as
    /// in Kafka: after a move of the coordinator such a retry is fenced.
    private final PackedMap lastEpochs = new PackedMap();

    private final TimelineMap<String, TransactionState> states;
    private final ShardMemory memory;
    private long activeBytes;

    TransactionTable(Timeline timeline, CoordinatorMemory nodeMemory) {
        this.states = TimelineMap.over(timeline, new Latest());
        this.memory = new ShardMemory(nodeMemory);
    }

    // ---- one id ----

    @Nullable
    TransactionState get(String id) {
        return states.get(id);
    }

    @Nullable
    TransactionState committed(String id) {
        return states.committed(id);
    }

    boolean isUncommitted(String id) {
        return states.isUncommitted(id);
    }

    void put(String id, TransactionState state) {
        states.put(id, state);
    }

    void remove(String id) {
        states.remove(id);
        clearLastEpoch(id);
    }

    @Nullable
    Short lastEpoch(String id) {
        byte[] epoch = lastEpochs.get(key(id));
        return epoch == null ? null : ByteBuffer.wrap(epoch).getShort();
    }

    void setLastEpoch(String id, short epoch) {
        lastEpochs.put(key(id), ByteBuffer.allocate(Short.BYTES).putShort(epoch).array());
    }

    void clearLastEpoch(String id) {
        if (lastEpochs.size() > 0) {
            lastEpochs.remove(key(id));
        }
    }

    // ---- many ids; the table must not change while a stream is read ----

    int size() {
        return states.size();
    }

    /// The latest states that are not packed, among them every open and every prepared transaction.
    void forEachActive(BiConsumer<String, TransactionState> action) {
        active.forEach(action);
    }

    /// The latest states of all other ids, in a stable order, from this id on. The empty id is the first.
    Stream<Map.Entry<String, TransactionState>> packedFrom(String id) {
        return idle.from(key(id))
                .map(entry -> Map.entry(new String(entry.getKey(), UTF_8), PackedState.unpack(entry.getValue())));
    }

    /// The committed states.
    ///
    /// @param withIdle false if idle ids may be left out, which saves reading them
    Stream<Map.Entry<String, TransactionState>> committedEntries(boolean withIdle) {
        return states.committedOf(withIdle ? latest() : active.entrySet().stream());
    }

    Stream<Map.Entry<String, TransactionState>> latest() {
        return Stream.concat(active.entrySet().stream(), packedFrom(""));
    }

    TransactionCensus census() {
        int open = 0;
        int ending = 0;
        for (var entry : active.entrySet()) {
            var status = entry.getValue().status();
            if (status == TransactionStatus.ONGOING) {
                open++;
            } else if (status.isPrepared() && !ParkedEnds.isParked(entry.getKey())) {
                ending++;
            }
        }
        return new TransactionCensus(size(), open, ending);
    }

    // ---- memory ----

    /// Whether there is memory for the id with a transaction in these partitions. A refusal is counted.
    boolean admits(Claim claim, String id, Set<TopicPartition> partitions) {
        count();
        boolean admitted = memory.admits(claim, weight(id, partitions));
        if (!admitted) {
            memory.refuse();
        }
        return admitted;
    }

    /// Counts the changes since the last call in the node's budget.
    void publishMemory() {
        count();
        memory.publish();
    }

    void releaseMemory() {
        memory.release();
    }

    private void count() {
        memory.add(activeBytes + idle.heapBytes() + lastEpochs.heapBytes() - memory.bytes());
    }

    /// The heap of an id while it is active.
    static long weight(String id, Set<TopicPartition> partitions) {
        long bytes = ACTIVE_BYTES + ShardMemory.ofText(id);
        for (var partition : partitions) {
            bytes += PARTITION_BYTES + ShardMemory.ofTopic(partition.topic());
        }
        return bytes;
    }

    /// As in the log's keys, so ids are equal here if they are equal there.
    private static byte[] key(String id) {
        return id.getBytes(UTF_8);
    }

    /// Both kinds of id as one map. The timeline keeps previous states as objects, and rolls back through this map.
    private final class Latest extends AbstractMap<String, TransactionState> {
        @Override
        public int size() {
            return active.size() + idle.size();
        }

        @Override
        public @Nullable TransactionState get(Object id) {
            var state = active.get(id);
            return state != null ? state : unpacked(idle.get(key((String) id)));
        }

        @Override
        public @Nullable TransactionState put(String id, TransactionState state) {
            if (PackedState.canPack(state)) {
                var previous = unpacked(idle.put(key(id), PackedState.pack(state)));
                return previous != null ? previous : removeActive(id);
            }
            var previous = remove(id);
            active.put(id, state);
            activeBytes += weight(id, state.partitions());
            return previous;
        }

        @Override
        public @Nullable TransactionState remove(Object id) {
            var previous = removeActive((String) id);
            return previous != null ? previous : unpacked(idle.remove(key((String) id)));
        }

        private @Nullable TransactionState removeActive(String id) {
            var previous = active.remove(id);
            if (previous != null) {
                activeBytes -= weight(id, previous.partitions());
            }
            return previous;
        }

        private static @Nullable TransactionState unpacked(byte @Nullable [] packed) {
            return packed == null ? null : PackedState.unpack(packed);
        }

        @Override
        public Set<Entry<String, TransactionState>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Entry<String, TransactionState>> iterator() {
                    return latest().iterator();
                }

                @Override
                public int size() {
                    return Latest.this.size();
                }
            };
        }
    }
}
