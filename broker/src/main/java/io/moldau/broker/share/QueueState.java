package io.moldau.broker.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a work queue stores beside Kafka's state of a share partition, in the same record.
///
/// The bytes are a version (1), the sequence (8), in version 2 the writer's position, and varints in the order of
/// the other fields.
///
/// @param sequence rises with each write, so that the coordinator ignores a late one
/// @param delays null unless the group follows due times
/// @param writtenAt null below level 9
record QueueState(
        long sequence,
        long dead,
        long expired,
        @Nullable Delays delays,
        @Nullable WriterPosition writtenAt) {

    static final QueueState NONE = new QueueState(0, 0, 0, null);

    private static final byte VERSION = 1;
    private static final byte VERSION_WITH_POSITION = 2;
    private static final int SEQUENCE_END = 1 + Long.BYTES;

    QueueState(long sequence, long dead, long expired, @Nullable Delays delays) {
        this(sequence, dead, expired, delays, null);
    }

    /// The state of the records with a due time from `from` to `end`, exclusive, in place of Kafka's.
    /// Those after the cursor, by due time and offset, are waiting. The others are finished unless open.
    ///
    /// @param lowest no record below is waiting or open
    /// @param open delivery counts by offset
    record Delays(long from, long end, long lowest, long cursorMs, long cursorOffset, SortedMap<Long, Integer> open) {}

    /// In version 1.
    ByteString encode() {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
        try {
            out.writeRawByte(VERSION);
            out.writeFixed64NoTag(sequence);
            out.writeUInt64NoTag(dead);
            out.writeUInt64NoTag(expired);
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

    /// Turns the result of [#encode] into version 2.
    static ByteString withPosition(ByteString encoded, WriterPosition writtenAt) {
        ByteString.Output header = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(header, 128);
        try {
            out.writeRawByte(VERSION_WITH_POSITION);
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
        if (version != VERSION && version != VERSION_WITH_POSITION) {
            throw new IOException(
                    "it has format version " + version + ", and this release reads up to " + VERSION_WITH_POSITION);
        }
        long sequence = in.readFixed64();
        WriterPosition writtenAt = version == VERSION ? null : WriterPosition.read(in);
        long dead = in.readUInt64();
        long expired = in.readUInt64();
        if (in.isAtEnd()) {
            return new QueueState(sequence, dead, expired, null, writtenAt);
        }
        var delays = new Delays(
                in.readSInt64(), in.readSInt64(), in.readSInt64(), in.readSInt64(), in.readSInt64(), new TreeMap<>());
        for (long offset = delays.lowest; !in.isAtEnd(); ) {
            offset += in.readUInt64();
            delays.open.put(offset, in.readUInt32());
        }
        return new QueueState(sequence, dead, expired, delays, writtenAt);
    }
}
