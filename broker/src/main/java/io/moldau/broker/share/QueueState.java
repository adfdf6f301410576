package io.moldau.broker.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a work queue stores beside Kafka's state of a share partition, in the same record.
///
/// The bytes are a version (1), the sequence (8), in versions 2 and 4 the writer's position, and varints: the counts,
/// in versions 3 and 4 the parked keys, and the delays.
///
/// @param sequence rises with each write, so that the coordinator ignores a late one
/// @param delays null unless the group follows due times
/// @param writtenAt null below level 9
/// @param parked null unless a key is parked, which needs level 13
record QueueState(
        long sequence,
        long dead,
        long expired,
        @Nullable Delays delays,
        @Nullable WriterPosition writtenAt,
        @Nullable Parked parked) {

    static final QueueState NONE = new QueueState(0, 0, 0, null);

    private static final byte VERSION = 1;

    // What these add to the version.
    private static final int WITH_POSITION = 1;
    private static final int WITH_PARKED = 2;

    private static final int MAX_VERSION = VERSION + WITH_POSITION + WITH_PARKED;
    private static final int SEQUENCE_END = 1 + Long.BYTES;

    QueueState(long sequence, long dead, long expired, @Nullable Delays delays) {
        this(sequence, dead, expired, delays, null, null);
    }

    /// The state of the records with a due time from `from` to `end`, exclusive, in place of Kafka's.
    /// Those after the cursor, by due time and offset, are waiting. The others are finished unless open.
    ///
    /// @param lowest no record below is waiting or open
    /// @param open delivery counts by offset
    record Delays(long from, long end, long lowest, long cursorMs, long cursorOffset, SortedMap<Long, Integer> open) {}

    /// The state of the records below `end` that the delays do not govern, in place of Kafka's. They are finished
    /// unless they are listed or their key is parked.
    ///
    /// Kafka's state would need a range for each parked record, or would have to call them finished. It can never
    /// take that back, and a late write could store it without the keys.
    ///
    /// @param unfinished in the order of offsets
    record Parked(List<ParkedKey> keys, long end, List<RecordRun> unfinished) {

        /// For all offsets below the end, as if the parked records were finished.
        List<RecordRun> runs() {
            var runs = new ArrayList<RecordRun>();
            long next = 0;
            for (RecordRun run : unfinished) {
                if (next < run.first()) {
                    runs.add(RecordRun.settled(next, run.first() - 1, RecordState.ARCHIVED, 0));
                }
                runs.add(run);
                next = run.last() + 1;
            }
            if (next < end) {
                runs.add(RecordRun.settled(next, end - 1, RecordState.ARCHIVED, 0));
            }
            return runs;
        }

        private void write(CodedOutputStream out) throws IOException {
            out.writeUInt32NoTag(keys.size());
            for (ParkedKey key : keys) {
                out.writeFixed32NoTag(key.hash());
                out.writeUInt64NoTag(key.from());
                out.writeUInt64NoTag(key.count());
            }
            out.writeUInt64NoTag(end);
            out.writeUInt32NoTag(unfinished.size());
            long next = 0;
            for (RecordRun run : unfinished) {
                out.writeUInt64NoTag(run.first() - next);
                out.writeUInt64NoTag(run.count());
                out.writeUInt32NoTag(run.deliveryCount());
                next = run.last() + 1;
            }
        }

        private static Parked read(CodedInputStream in) throws IOException {
            var keys = new ArrayList<ParkedKey>();
            for (int left = in.readUInt32(); left > 0; left--) {
                keys.add(new ParkedKey(in.readFixed32(), in.readUInt64(), in.readUInt64()));
            }
            long end = in.readUInt64();
            var unfinished = new ArrayList<RecordRun>();
            long next = 0;
            for (int left = in.readUInt32(); left > 0; left--) {
                long first = next + in.readUInt64();
                next = first + in.readUInt64();
                unfinished.add(RecordRun.settled(first, next - 1, RecordState.AVAILABLE, in.readUInt32()));
            }
            return new Parked(keys, end, unfinished);
        }
    }

    /// One of the [ParkedKeys].
    ///
    /// @param hash as in [RecordFacts]
    /// @param count of its records from that offset on that the queue has passed
    record ParkedKey(int hash, long from, long count) {}

    /// Without the writer's position.
    ByteString encode() {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
        try {
            out.writeRawByte(VERSION + (parked == null ? 0 : WITH_PARKED));
            out.writeFixed64NoTag(sequence);
            out.writeUInt64NoTag(dead);
            out.writeUInt64NoTag(expired);
            if (parked != null) {
                parked.write(out);
            }
            if (delays != null) {
                for (long field :
                        new long[] {delays.from, delays.end, delays.lowest, delays.cursorMs, delays.cursorOffset}) {
                    out.writeSInt64NoTag(field);
                }
                long previous = delays.lowest;
                for (var record : delays.open.entrySet()) {
                    out.writeUInt64NoTag(record.getKey() - previous);
                    out.writeUInt32NoTag(record.getValue());
                    previous = record.getKey();
                }
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteString();
    }

    /// Adds the position to the result of [#encode].
    static ByteString withPosition(ByteString encoded, WriterPosition writtenAt) {
        ByteString.Output header = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(header, 128);
        try {
            out.writeRawByte(encoded.byteAt(0) + WITH_POSITION);
            out.writeRawBytes(encoded.substring(1, SEQUENCE_END));
            writtenAt.write(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return header.toByteString().concat(encoded.substring(SEQUENCE_END));
    }

    /// @throws IOException if the bytes are corrupt or of a newer release
    static QueueState decode(ByteString bytes) throws IOException {
        if (bytes.isEmpty()) {
            return NONE;
        }
        CodedInputStream in = bytes.newCodedInput();
        byte version = in.readRawByte();
        if (version < VERSION || version > MAX_VERSION) {
            throw new IOException("it has format version " + version + ", and this release reads up to " + MAX_VERSION);
        }
        long sequence = in.readFixed64();
        WriterPosition writtenAt = ((version - VERSION) & WITH_POSITION) == 0 ? null : WriterPosition.read(in);
        long dead = in.readUInt64();
        long expired = in.readUInt64();
        Parked parked = ((version - VERSION) & WITH_PARKED) == 0 ? null : Parked.read(in);
        if (in.isAtEnd()) {
            return new QueueState(sequence, dead, expired, null, writtenAt, parked);
        }
        var delays = new Delays(
                in.readSInt64(), in.readSInt64(), in.readSInt64(), in.readSInt64(), in.readSInt64(), new TreeMap<>());
        for (long offset = delays.lowest; !in.isAtEnd(); ) {
            offset += in.readUInt64();
            delays.open.put(offset, in.readUInt32());
        }
        return new QueueState(sequence, dead, expired, delays, writtenAt, parked);
    }
}
