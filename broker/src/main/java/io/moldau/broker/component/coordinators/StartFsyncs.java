package io.moldau.broker.component.coordinators;

import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.common.ApiException;
import io.moldau.common.time.Deadline;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.log.storage.StorageException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fsyncs the records that say where share groups begin. Requests that wait together share one fsync. Thread-safe.
///
/// The records are already committed, so a disk that fails or hangs only delays the response.
final class StartFsyncs implements ShareCoordinator.Fsync {
    private static final Logger LOG = LoggerFactory.getLogger(StartFsyncs.class);

    /// @param fsync of a partition; blocks for the disk
    /// @param thread of its own, because fsyncs that hang would take all background threads
    /// @param timeoutMs after which a request gets its response without the fsync
    record Services(IntConsumer fsync, Executor thread, Executor background, Time time, Timer timer, long timeoutMs) {}

    private final Services services;

    /// By partition: the fsync that has not begun yet.
    private final Map<Integer, CompletableFuture<Void>> queued = new ConcurrentHashMap<>();

    StartFsyncs(Services services) {
        this.services = services;
    }

    @Override
    public void fsync(int partition, Runnable done) {
        var fresh = new CompletableFuture<Void>();
        var shared = queued.putIfAbsent(partition, fresh);
        var _ = (shared == null ? fresh : shared).thenRunAsync(done, services.background());
        if (shared == null) {
            var timeout = services.timer()
                    .schedule(
                            Deadline.afterMillis(services.time().nanoseconds(), services.timeoutMs()),
                            () -> fresh.complete(null));
            services.thread().execute(() -> {
                run(partition, fresh);
                timeout.cancel();
            });
        }
    }

    private void run(int partition, CompletableFuture<Void> waiting) {
        queued.remove(partition);
        try {
            services.fsync().accept(partition);
        } catch (ApiException | StorageException e) {
            LOG.info(
                    "Cannot fsync the start of a share group partition={}-{} error={}",
                    ShareStateTopic.NAME,
                    partition,
                    e.getMessage());
        } finally {
            waiting.complete(null);
        }
    }
}
