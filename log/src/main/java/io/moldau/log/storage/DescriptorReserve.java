package io.moldau.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Spare file descriptors for changes that cannot stop halfway, and whose failure takes a log directory offline.
/// [OpenFiles] closes a spare whenever the system refuses such a change a descriptor. Thread-safe.
public final class DescriptorReserve {

    /// A change needs few at a time, but another thread can take each one that it closes.
    static final int SIZE = 32;

    private static final Logger LOG = LoggerFactory.getLogger(DescriptorReserve.class);
    private static final ScopedValue<Boolean> IN_CHANGE = ScopedValue.newInstance();

    /// File operations that must all be completed.
    @FunctionalInterface
    public interface Change {
        void run() throws IOException;
    }

    private final int size;
    private final OpenFiles.Step<Closeable> opener;
    private final Queue<Closeable> spares = new ConcurrentLinkedQueue<>();

    DescriptorReserve(int size) {
        this(size, () -> FileChannel.open(Path.of("/dev/null")));
    }

    DescriptorReserve(int size, OpenFiles.Step<Closeable> opener) {
        this.size = size;
        this.opener = opener;
        refill();
    }

    /// Runs the change on this thread, with access to the reserve.
    public static void runWith(Change change) throws IOException {
        ScopedValue.where(IN_CHANGE, true).call(() -> {
            change.run();
            return true;
        });
    }

    /// Takes free descriptors until the reserve is full or none is left.
    synchronized void refill() {
        try {
            for (int missing = size - spares.size(); missing > 0; missing--) {
                spares.add(opener.run());
            }
        } catch (IOException e) {
            LOG.debug("The reserve of file descriptors is not full reason={}", e.toString());
        }
    }

    /// @return false if the reserve is empty, or this thread has no access to it
    boolean releaseOne() throws IOException {
        Closeable spare = IN_CHANGE.isBound() ? spares.poll() : null;
        if (spare == null) {
            return false;
        }
        spare.close();
        return true;
    }
}
