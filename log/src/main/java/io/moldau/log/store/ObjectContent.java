package io.moldau.log.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The bytes of an upload. A store may read a range several times, for checksums and retries, until its `put` ends.
public interface ObjectContent {

    long size();

    /// Fills what remains of `target`, from `position` on.
    ///
    /// @throws IOException which fails the upload with [StoreException.Kind#SOURCE]
    void read(long position, ByteBuffer target) throws IOException;

    /// How many threads may read at once. With 1, a store reads only on the caller's thread.
    default int maxReaders() {
        return 1;
    }

    /// The same bytes for that many threads. [#read] must be thread-safe.
    default ObjectContent withMaxReaders(int count) {
        ObjectContent source = this;
        return new ObjectContent() {
            @Override
            public long size() {
                return source.size();
            }

            @Override
            public void read(long position, ByteBuffer target) throws IOException {
                source.read(position, target);
            }

            @Override
            public int maxReaders() {
                return count;
            }
        };
    }

    static ObjectContent of(byte[] bytes) {
        return new ObjectContent() {
            @Override
            public long size() {
                return bytes.length;
            }

            @Override
            public void read(long position, ByteBuffer target) {
                target.put(bytes, Math.toIntExact(position), target.remaining());
            }
        };
    }
}
