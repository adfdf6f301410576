package io.moldau.broker.replica;

import io.moldau.common.os.DescriptorBudget;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.FileRecords;
import io.moldau.wire.protocol.RecordBytes;
import java.io.EOFException;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Makes records in files ready to be sent without waiting for the disk. Called where waiting is allowed, or where
/// none is expected.
public final class FileReads {

    /// The system's null device.
    private static final File NOWHERE = ProcessBuilder.Redirect.DISCARD.file();

    private final MemorySource memory;

    public FileReads(MemorySource memory) {
        this.memory = memory;
    }

    /// The same records in memory. Takes over the reference.
    public RecordBytes inMemory(RecordBytes records) throws IOException {
        if (!(records instanceof FileRecords file)) {
            return records;
        }
        try {
            return load(file);
        } finally {
            file.release();
        }
    }

    private BufferRecords load(FileRecords file) throws IOException {
        MemorySource.Block block = memory.allocate(file.sizeInBytes());
        try {
            ByteBuffer target = block.buffer().limit(file.sizeInBytes());
            long position = file.position();
            while (target.hasRemaining()) {
                int read = file.channel().read(target, position);
                if (read < 0) {
                    throw new EOFException("a segment ends " + target.remaining() + " bytes before its records do");
                }
                position += read;
            }
            return block.slice(0, file.sizeInBytes());
        } finally {
            block.release();
        }
    }

    /// Brings all of the region into the page cache, without copying it. To read a byte here and there would not do:
    /// Linux takes that for random access, and loads just those pages.
    public static void prefetch(FileRecords file) throws IOException {
        try (var nowhere = new FileOutputStream(NOWHERE)) {
            long end = file.position() + file.sizeInBytes();
            for (long at = file.position(); at < end; ) {
                long sent = file.channel().transferTo(at, end - at, nowhere.getChannel());
                if (sent <= 0) {
                    throw new EOFException("a segment ends " + (end - at) + " bytes before its records do");
                }
                at += sent;
            }
        }
    }

    /// Gives records back that are not sent after all.
    public static void release(RecordBytes records) {
        switch (records) {
            case RecordParts several -> several.parts().forEach(FileReads::release);
            case BufferRecords inMemory -> inMemory.release();
            case FileRecords inFile -> inFile.release();
            default -> {}
        }
    }

    /// Whether a response that is sent from that many files may have another. Each stays open until the client has
    /// read it, and one slow client must not hold the descriptors that all others need.
    public boolean maySendMore(int files) {
        return files < DescriptorBudget.ofProcess().limit(DescriptorBudget.Use.SEGMENTS) / 16;
    }
}
