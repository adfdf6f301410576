package io.moldau.ops.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Standard output that keeps the cause of a failed write, which `System.out` and `PrintWriter` discard.
final class StandardOutput extends OutputStream {
    private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    private volatile @Nullable IOException failure;

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /// Why output was lost, or null. A reader such as `head` closes its pipe when it has enough, which is no loss.
    @Nullable
    String failure() {
        IOException failed = failure;
        return failed == null || isClosedPipe(failed) ? null : String.valueOf(failed.getMessage());
    }

    /// Java has only the error's text, which depends on the locale, so this compares it with that of a closed pipe.
    private static boolean isClosedPipe(IOException failed) {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                sink.write(ByteBuffer.allocate(1));
            }
            return false;
        } catch (IOException closed) {
            return Objects.equals(closed.getMessage(), failed.getMessage());
        }
    }
}
