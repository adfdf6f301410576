package io.moldau.broker.net;

import io.moldau.wire.protocol.FileRecords;
import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import java.io.EOFException;
import java.io.IOException;

/// A file region that gives the records back instead of closing the segment's file.
final class RecordsRegion extends DefaultFileRegion {

    private final FileRecords records;

    RecordsRegion(FileRecords records) {
        super(records.channel(), records.position(), records.sizeInBytes());
        this.records = records;
    }

    /// Reads a part of it, for a connection that the kernel cannot send it to.
    void read(long from, ByteBuf into, int length) throws IOException {
        read(records, from, into, length);
    }

    static void read(FileRecords records, long from, ByteBuf into, int length) throws IOException {
        int left = length;
        long position = records.position() + from;
        into.ensureWritable(left);
        while (left > 0) {
            int read = into.writeBytes(records.channel(), position, left);
            if (read <= 0) {
                throw new EOFException("the segment ends " + left + " bytes before the records do");
            }
            left -= read;
            position += read;
        }
    }

    @Override
    protected void deallocate() {
        records.release();
    }
}
