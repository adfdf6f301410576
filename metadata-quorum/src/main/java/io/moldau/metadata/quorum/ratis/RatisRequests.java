package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.quorum.transport.RaftRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Hands what other voters say to the Ratis server of this process.
///
/// Ratis takes its server's lock for each message and writes term and vote to the disk under it, so no message is
/// handled on the network's thread. Entries have a thread of their own, which takes them in the order in which they
/// came: Ratis refuses to append while another thread does, and entries that overtake others are refused too. The
/// few threads end when nothing comes.
final class RatisRequests implements RaftRequests, AutoCloseable {

    private static final int THREADS = 4;
    private static final int WAITING = 64;
    private static final long INSTALLATION_TIMEOUT_SECONDS = 5;

    private final Supplier<@Nullable GuardedServer> server;
    private final Map<RaftMessage, RaftRequests> own;
    private final BiConsumer<RaftMessage, ByteBuffer> unserved;
    private final ExecutorService messages;
    private final ExecutorService entries;
    private final ExecutorService snapshots;

    /// @param own kinds of messages that are not Ratis', with who handles them
    /// @param unserved hears of messages that come while no server runs; must not block
    RatisRequests(
            String name,
            Supplier<@Nullable GuardedServer> server,
            Map<RaftMessage, RaftRequests> own,
            BiConsumer<RaftMessage, ByteBuffer> unserved) {
        this.unserved = unserved;
        this.server = server;
        this.own = own;
        this.messages = pool(name + "-messages", THREADS, WAITING);
        this.entries = pool(name + "-entries", 1, WAITING);
        this.snapshots = pool(name + "-snapshots", 1, 4);
    }

    private static ExecutorService pool(String name, int threads, int waiting) {
        var pool = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waiting), task -> {
                    var thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(RaftMessage kind, ByteBuffer request) {
        RaftRequests handler = own.get(kind);
        if (handler != null) {
            return handler.handle(kind, request);
        }
        GuardedServer current = server.get();
        if (current == null) {
            unserved.accept(kind, request);
            return refused("this controller is not a voter");
        }
        var answer = new CompletableFuture<ByteBuffer>();
        try {
            threadOf(kind).execute(() -> answer(current, kind, request, answer));
        } catch (RejectedExecutionException e) {
            return refused("this voter has too many messages waiting, or is closing");
        }
        return answer;
    }

    private ExecutorService threadOf(RaftMessage kind) {
        return switch (kind) {
            case APPEND -> entries;
            case SNAPSHOT -> snapshots;
            default -> messages;
        };
    }

    private static CompletableFuture<ByteBuffer> refused(String why) {
        return CompletableFuture.completedFuture(RaftBytes.error(new IOException(why)));
    }

    private void answer(
            GuardedServer server, RaftMessage kind, ByteBuffer request, CompletableFuture<ByteBuffer> answer) {
        try {
            server.handle(kind, request)
                    .whenComplete(
                            (bytes, failure) -> answer.complete(failure == null ? bytes : RaftBytes.error(failure)));
        } catch (IOException | RuntimeException e) {
            answer.complete(RaftBytes.error(e));
        }
    }

    @Override
    public void close() {
        // Without an interrupt, which would close the file that somebody writes.
        messages.shutdown();
        entries.shutdown();
        snapshots.shutdown();
    }

    /// Waits for a snapshot that is being installed on a stopped server. Ratis' own close does not, and the
    /// installation would write to a directory that another server may have opened by then.
    ///
    /// @return false if it has not ended in time
    boolean awaitInstallation() {
        try {
            if (snapshots.isShutdown()) {
                return snapshots.awaitTermination(INSTALLATION_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
            var reached = new CountDownLatch(1);
            snapshots.execute(reached::countDown);
            return reached.await(INSTALLATION_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            // Its queue is full of chunks.
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
