package io.moldau.log.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The bytes of an upload. A store may read a range several times, for checksums and retries, always on the caller's
/// thread.
public interface ObjectContent {

    long size();

    /// Fills what remains of `target`, from `position` on.
    ///
    /// @throws IOException which fails the upload with [StoreException.Kind#SOURCE]
    void read(long position, ByteBuffer target) throws IOException;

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
