package io.moldau.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Ports of the loopback interface for nodes that must know theirs before they start. Below those that the machine
/// gives to connections by itself.
public final class FreePorts {

    /// Locks of the ports this process was given, so that they last until it ends.
    private static final Collection<FileLock> CLAIMED = new ConcurrentLinkedQueue<>();

    /// Every port this process has tried. None is tried twice: to close a file once more would end the lock on it.
    private static final Set<Integer> TRIED = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    public static int next() {
        return from(20_000 + (int) (ProcessHandle.current().pid() % 5_000));
    }

    /// The first free one from `first` on that no test asked for before, in this process or in another one that runs
    /// tests beside it: a port is free until its node has started, and two must not be told of the same.
    public static int from(int first) {
        for (int port = first; port < 32_000; port++) {
            if (TRIED.add(port) && claim(port) && isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("No free port between " + first + " and 32000");
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @return whether the port is this process's now; it stays so until the process ends
    @SuppressWarnings("resource") // the lock lives as long as the channel
    private static boolean claim(int port) {
        try {
            // Another user's folder would not be writable.
            var folder = Files.createDirectories(Path.of(
                    System.getProperty("java.io.tmpdir"), "moldau-test-ports-" + System.getProperty("user.name")));
            var channel = FileChannel.open(folder.resolve(String.valueOf(port)), CREATE, WRITE);
            var lock = tryLock(channel);
            if (lock == null) {
                channel.close();
                return false;
            }
            CLAIMED.add(lock);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }
}
