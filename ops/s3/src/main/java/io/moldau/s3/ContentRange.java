package io.moldau.s3;

import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import software.amazon.awssdk.core.sync.RequestBody;

/// The body of one request. It is read again for each checksum and attempt, so that an upload holds one small buffer.
record ContentRange(String key, ObjectContent content, long start, long length) {

    private static final int BUFFER_BYTES = 128 * 1024;

    /// The value of Content-MD5, by which the server refuses bytes that changed on the way.
    String md5() throws StoreException {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            for (var reader = new Reader(); reader.fill(); ) {
                digest.update(reader.buffer);
            }
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new StoreException(Kind.MISCONFIGURED, "S3 uploads need MD5, which this JVM does not provide.", e);
        }
    }

    RequestBody body() {
        return RequestBody.fromContentProvider(Reader::new, length, "application/octet-stream");
    }

    private final class Reader extends InputStream {

        private final ByteBuffer buffer =
                ByteBuffer.allocate((int) Math.min(length, BUFFER_BYTES)).limit(0);
        private long done;

        /// False at the end.
        boolean fill() throws StoreException {
            if (!buffer.hasRemaining() && done < length) {
                buffer.clear().limit((int) Math.min(buffer.capacity(), length - done));
                try {
                    content.read(start + done, buffer);
                } catch (IOException e) {
                    throw new StoreException(Kind.SOURCE, "Cannot read the content of " + key + ": " + e, e);
                }
                done += buffer.flip().limit();
            }
            return buffer.hasRemaining();
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int wanted) throws IOException {
            try {
                if (!fill()) {
                    return -1;
                }
            } catch (StoreException e) {
                throw new IOException(e);
            }
            int count = Math.min(wanted, buffer.remaining());
            buffer.get(target, offset, count);
            return count;
        }
    }
}
