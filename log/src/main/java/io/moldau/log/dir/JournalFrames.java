package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Writes the frames of a [LogDirJournal]: `length i32 | crc32c of the rest u32 | type i8 | fields`.
final class JournalFrames {

    static final int MAX_FRAME_BYTES = 1 << 12;
    static final long NOT_CLEAN = -1L;

    static final byte HEADER = 1;
    static final byte STATE = 2;
    static final byte DIRTY = 3;
    static final byte TRUNCATED = 4;
    static final byte LOG_START = 5;
    static final byte REMOVED = 6;
    static final byte CLEANED = 7;
    static final byte GAPS = 8;
    static final byte SEGMENTS = 9;

    private JournalFrames() {}

    interface Fields {
        void write(DataOutputStream out) throws IOException;
    }

    static byte[] frame(byte type, Fields fields) throws IOException {
        var bytes = new ByteArrayOutputStream(160);
        var out = new DataOutputStream(bytes);
        out.writeLong(0);
        out.writeByte(type);
        fields.write(out);
        var frame = bytes.toByteArray();
        var buffer = ByteBuffer.wrap(frame);
        buffer.putInt(0, frame.length - 4);
        buffer.putInt(4, crc(frame, 8, frame.length - 8));
        return frame;
    }

    static int crc(byte[] bytes, int offset, int length) {
        var crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    static void writeState(DataOutputStream out, TopicPartition partition, RememberedLog log) throws IOException {
        write(out, partition);
        write(out, log.topicId);
        var view = log.view;
        out.writeLong(view.logStartOffset());
        out.writeLong(view.logEndOffset());
        out.writeLong(view.recoveryPoint());
        out.writeInt(view.latestEpoch());
        out.writeLong(view.firstUnstableOffset());
        out.writeLong(view.sizeInBytes());
        out.writeLong(view.activeSegmentBaseOffset());
        out.writeLong(log.highWatermark);
        out.writeInt(log.activeSizeInBytes);
        out.writeLong(log.durableUpTo);
        out.writeLong(log.logStartOffset);
        out.writeBoolean(log.dirty);
        out.writeBoolean(log.foreign);
        var digest = log.digest;
        out.writeLong(log.cleanedUpTo);
        out.writeBoolean(log.mayHaveGaps);
        out.writeBoolean(digest != null);
        if (digest != null) {
            out.writeLong(digest.epochs());
            out.writeLong(digest.logStartOffset());
            out.writeLong(digest.aborted());
            out.writeLong(digest.sealed());
            out.writeLong(digest.activeBaseOffset());
            out.writeInt(digest.lastBatchPosition());
            out.writeInt(digest.lastBatchCrc());
        }
        // Releases that do not know these fields ignore the rest of the frame.
        var aborts = log.flushedAborts;
        if (aborts != null) {
            out.writeLong(aborts.logStartOffset());
            out.writeLong(aborts.endOffset());
            out.writeLong(aborts.sum());
        }
    }

    static void write(DataOutputStream out, TopicPartition partition) throws IOException {
        var topic = partition.topic().getBytes(StandardCharsets.UTF_8);
        out.writeShort(topic.length);
        out.write(topic);
        out.writeInt(partition.partition());
    }

    static void write(DataOutputStream out, Uuid id) throws IOException {
        out.writeLong(id.mostSignificantBits());
        out.writeLong(id.leastSignificantBits());
    }
}
