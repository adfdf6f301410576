package io.moldau.log.producer;

import io.moldau.common.Uuid;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/// The bytes of a `.snapshot` file, version 1 of Kafka's format, and behind it what that format has no room for:
///
/// ```
/// version i16 = 1 | crc32c u32 of all that follows | producers i32 | each producer:
///   producerId i64, producerEpoch i16, lastSequence i32, lastOffset i64, offsetDelta i32, timestamp i64,
///   coordinatorEpoch i32, currentTxnFirstOffset i64
/// "MLDU" | producers i32 | each: producerId i64, batches i8, each, oldest first, without the newest:
///   lastSequence i32, lastOffset i64, offsetDelta i32, timestamp i64
/// each producer, in the first order: time of its last append i64 | "MLDT"
/// topic id 16 bytes | partition i32 | offset i64 | "MLDO"
/// ```
///
/// Kafka keeps only the newest batch of each producer over a restart, and ignores bytes behind the last
/// producer, so the second part stays out of its way and under the same checksum. The third has times by the node's
/// clock, because a client's timestamps do not say how long it has been idle. The last one says whose states these
/// are, since nothing else would tell those of another partition.
public final class ProducerSnapshot {

    private static final short VERSION = 1;
    private static final int CRC_OFFSET = 2;
    private static final int ENTRIES_OFFSET = 6;
    private static final int ENTRY_SIZE = 8 + 2 + 4 + 8 + 4 + 8 + 4 + 8;
    private static final int EARLIER_MAGIC = 0x4D4C4455;
    private static final int TIMES_MAGIC = 0x4D4C4454;
    private static final int OWNER_MAGIC = 0x4D4C444F;
    private static final int OWNER_SIZE = 16 + 4 + 8 + 4;
    private static final int EARLIER_BATCH_SIZE = 4 + 8 + 4 + 8;

    private ProducerSnapshot() {}

    /// Whose states a snapshot holds.
    ///
    /// @param topicId [Uuid#ZERO] if it is not known
    /// @param offset up to where the log had been written
    public record Owner(Uuid topicId, int partition, long offset) {

        /// Whether both can be the same log.
        public boolean isSameLog(Owner other) {
            return partition == other.partition
                    && (topicId.equals(other.topicId) || topicId.equals(Uuid.ZERO) || other.topicId.equals(Uuid.ZERO));
        }
    }

    /// Whose snapshot it is; nothing if it does not say so, as Kafka's do not.
    public static Optional<Owner> owner(byte[] content) {
        int at = content.length - OWNER_SIZE;
        var buffer = ByteBuffer.wrap(content);
        return at >= ENTRIES_OFFSET + 4 && buffer.getInt(content.length - 4) == OWNER_MAGIC
                ? Optional.of(new Owner(
                        new Uuid(buffer.getLong(at), buffer.getLong(at + 8)),
                        buffer.getInt(at + 16),
                        buffer.getLong(at + 20)))
                : Optional.empty();
    }

    /// A snapshot that any log accepts, as it does Kafka's.
    public static byte[] withoutOwner(ProducerStates states) {
        return withoutOwner(format(states, new Owner(Uuid.ZERO, 0, 0)));
    }

    /// @param owned intact, and with an [#owner]
    public static byte[] withoutOwner(byte[] owned) {
        byte[] content = Arrays.copyOf(owned, owned.length - OWNER_SIZE);
        ByteBuffer.wrap(content).putInt(CRC_OFFSET, (int) crc(content));
        return content;
    }

    /// A snapshot without the times of the appends.
    public static byte[] format(ProducerStates states, Owner owner) {
        return format(states, owner, OptionalLong.empty());
    }

    /// @param wallAheadMs the wall clock minus the monotonic one, by which the states measure idleness
    public static byte[] format(ProducerStates states, Owner owner, long wallAheadMs) {
        return format(states, owner, OptionalLong.of(wallAheadMs));
    }

    private static byte[] format(ProducerStates states, Owner owner, OptionalLong wallAheadMs) {
        int earlierProducers = 0;
        int earlierBatches = 0;
        for (var entry : states.entries()) {
            if (entry.batchCount() > 1) {
                earlierProducers++;
                earlierBatches += entry.batchCount() - 1;
            }
        }
        int size = ENTRIES_OFFSET + 4 + ENTRY_SIZE * states.size() + OWNER_SIZE;
        if (earlierProducers > 0) {
            size += 8 + earlierProducers * 9 + earlierBatches * EARLIER_BATCH_SIZE;
        }
        boolean hasTimes = wallAheadMs.isPresent() && !states.isEmpty();
        var buffer = ByteBuffer.allocate(size + (hasTimes ? Long.BYTES * states.size() + 4 : 0));
        buffer.putShort(VERSION).putInt(0).putInt(states.size());
        for (var entry : states.entries()) {
            int newest = entry.batchCount() - 1;
            buffer.putLong(entry.producerId).putShort(entry.producerEpoch);
            buffer.putInt(newest < 0 ? RecordBatch.NO_SEQUENCE : entry.lastSequence(newest));
            buffer.putLong(newest < 0 ? -1L : entry.lastOffset(newest));
            buffer.putInt(newest < 0 ? 0 : entry.offsetDelta(newest));
            buffer.putLong(entry.lastTimestamp).putInt(entry.coordinatorEpoch).putLong(entry.currentTxnFirstOffset);
        }
        if (earlierProducers > 0) {
            buffer.putInt(EARLIER_MAGIC).putInt(earlierProducers);
            for (var entry : states.entries()) {
                int earlier = entry.batchCount() - 1;
                if (earlier > 0) {
                    buffer.putLong(entry.producerId).put((byte) earlier);
                    for (int i = 0; i < earlier; i++) {
                        buffer.putInt(entry.lastSequence(i)).putLong(entry.lastOffset(i));
                        buffer.putInt(entry.offsetDelta(i)).putLong(entry.timestamp(i));
                    }
                }
            }
        }
        if (hasTimes) {
            states.entries().forEach(entry -> buffer.putLong(entry.seenMs + wallAheadMs.getAsLong()));
            buffer.putInt(TIMES_MAGIC);
        }
        buffer.putLong(owner.topicId.mostSignificantBits()).putLong(owner.topicId.leastSignificantBits());
        buffer.putInt(owner.partition).putLong(owner.offset).putInt(OWNER_MAGIC);
        buffer.putInt(CRC_OFFSET, (int) crc(buffer.array()));
        return buffer.array();
    }

    /// A producer as Kafka's part of the file has it: with its newest batch.
    ///
    /// @param lastOffset -1 if it has written no data
    /// @param currentTransactionFirstOffset -1 if no transaction is open
    public record Entry(
            long producerId,
            short producerEpoch,
            int lastSequence,
            long lastOffset,
            int offsetDelta,
            long lastTimestamp,
            int coordinatorEpoch,
            long currentTransactionFirstOffset) {}

    /// What stands in a snapshot; nothing if the bytes are damaged.
    public static Optional<List<Entry>> entries(byte[] content) {
        if (!isIntact(content)) {
            return Optional.empty();
        }
        var buffer = ByteBuffer.wrap(content).position(ENTRIES_OFFSET);
        int count = buffer.getInt();
        var entries = new ArrayList<Entry>(count);
        for (int i = 0; i < count; i++) {
            entries.add(readEntry(buffer));
        }
        return Optional.of(entries);
    }

    /// Whether version, checksum and size are right.
    public static boolean isIntact(byte[] content) {
        var buffer = ByteBuffer.wrap(content);
        if (content.length < ENTRIES_OFFSET + 4
                || buffer.getShort(0) != VERSION
                || (buffer.getInt(CRC_OFFSET) & 0xFFFF_FFFFL) != crc(content)) {
            return false;
        }
        int count = buffer.position(ENTRIES_OFFSET).getInt();
        return count >= 0 && (long) count * ENTRY_SIZE <= buffer.remaining();
    }

    private static Entry readEntry(ByteBuffer buffer) {
        return new Entry(
                buffer.getLong(),
                buffer.getShort(),
                buffer.getInt(),
                buffer.getLong(),
                buffer.getInt(),
                buffer.getLong(),
                buffer.getInt(),
                buffer.getLong());
    }

    /// The states a snapshot holds, without expired producers other than the latest writers; nothing if the
    /// bytes are damaged.
    public static Optional<ProducerStates> parse(byte[] content, long nowMs, long expirationMs) {
        return parse(content, nowMs, expirationMs, ProducerMemory.unlimited());
    }

    /// The same, without those that do not fit into memory.
    public static Optional<ProducerStates> parse(byte[] content, long nowMs, long expirationMs, ProducerMemory memory) {
        if (!isIntact(content)) {
            return Optional.empty();
        }
        var buffer = ByteBuffer.wrap(content).position(ENTRIES_OFFSET);
        var states = new ProducerStates();
        long nextFit = 0;
        int count = buffer.getInt();
        ByteBuffer times = appendTimes(content, count);
        for (int i = 0; i < count; i++) {
            states.restore(entryOf(readEntry(buffer)), times.hasRemaining() ? times.getLong() : 0);
            if (states.bytes() > nextFit) {
                nextFit = memory.fitLoading(states, nowMs);
            }
        }
        states.evictLoadedIdle(nowMs, expirationMs);
        if (buffer.remaining() >= 8 && buffer.getInt() == EARLIER_MAGIC) {
            for (int left = buffer.getInt(); left > 0 && buffer.remaining() >= 9; left--) {
                readEarlierBatches(buffer, states.table());
                if (states.bytes() > nextFit) {
                    nextFit = memory.fitLoading(states, nowMs);
                }
            }
        }
        return Optional.of(states);
    }

    /// Empty if the snapshot has none.
    private static ByteBuffer appendTimes(byte[] content, int producers) {
        var buffer = ByteBuffer.wrap(content);
        int end = content.length - (owner(content).isPresent() ? OWNER_SIZE : 0) - 4;
        int start = end - Long.BYTES * producers;
        boolean present = start >= ENTRIES_OFFSET + 4 + ENTRY_SIZE * producers && buffer.getInt(end) == TIMES_MAGIC;
        return present ? buffer.slice(start, end - start) : buffer.limit(0);
    }

    private static ProducerEntry entryOf(Entry from) {
        var entry = new ProducerEntry(from.producerId());
        entry.producerEpoch = from.producerEpoch();
        entry.lastTimestamp = from.lastTimestamp();
        entry.coordinatorEpoch = from.coordinatorEpoch();
        entry.currentTxnFirstOffset = from.currentTransactionFirstOffset();
        if (from.lastOffset() >= 0) {
            entry.addBatch(from.lastSequence(), from.lastOffset(), from.offsetDelta(), from.lastTimestamp());
        }
        return entry;
    }

    /// Those of one producer, which go before the newest batch that it has already.
    private static void readEarlierBatches(ByteBuffer buffer, ProducerTable table) {
        var entry = table.get(buffer.getLong());
        int batches = Math.clamp(buffer.get(), 0, buffer.remaining() / EARLIER_BATCH_SIZE);
        if (entry == null || entry.batchCount() != 1) {
            buffer.position(buffer.position() + batches * EARLIER_BATCH_SIZE);
            return;
        }
        int lastSequence = entry.lastSequence(0);
        long lastOffset = entry.lastOffset(0);
        int offsetDelta = entry.offsetDelta(0);
        long timestamp = entry.timestamp(0);
        entry.clearBatches();
        for (int i = 0; i < batches; i++) {
            table.addBatch(entry, buffer.getInt(), buffer.getLong(), buffer.getInt(), buffer.getLong(), true);
        }
        table.addBatch(entry, lastSequence, lastOffset, offsetDelta, timestamp, true);
    }

    private static long crc(byte[] content) {
        var crc = new CRC32C();
        crc.update(content, ENTRIES_OFFSET, content.length - ENTRIES_OFFSET);
        return crc.getValue();
    }
}
