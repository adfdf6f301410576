package io.moldau.metadata.channel;

import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds a metadata snapshot while it is fetched. It uses a file, and the heap once that has failed: one full or failed
/// disk must not keep a broker from its metadata. Used by one thread.
final class SnapshotDownload {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);

    private final Path file;
    private boolean inMemory;
    private ByteString bytes = ByteString.EMPTY;

    SnapshotDownload(Path file) {
        this.file = file;
    }

    /// @param first whether the snapshot begins with this chunk
    void add(ByteString chunk, boolean first) throws IOException {
        if (inMemory) {
            bytes = first ? chunk : bytes.concat(chunk);
            return;
        }
        try (var out = first ? Files.newOutputStream(file) : Files.newOutputStream(file, StandardOpenOption.APPEND)) {
            chunk.writeTo(out);
        }
    }

    InputStream open() throws IOException {
        return inMemory ? bytes.newInput() : new BufferedInputStream(Files.newInputStream(file), 1 << 16);
    }

    /// The next download uses the heap, since the failure may have been the file's.
    void failed() {
        discard();
        inMemory = true;
    }

    void discard() {
        bytes = ByteString.EMPTY;
        inMemory = false;
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("A fetched metadata snapshot was not deleted file={} cause={}", file, e.toString());
        }
    }
}
