package io.moldau.ops.soak;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Client threads that run until they are stopped, and the first failure of any. Started and stopped by one thread.
final class Workers implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    interface Work {
        void run() throws Exception;
    }

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean running = true;

    void start(String name, Work work) {
        threads.add(Thread.ofPlatform().daemon().name(name).start(() -> {
            try {
                work.run();
            } catch (Exception | AssertionError e) {
                fail(e);
            }
        }));
    }

    boolean running() {
        return running;
    }

    void fail(Throwable cause) {
        failure.compareAndSet(null, cause);
    }

    void check() {
        Throwable cause = failure.get();
        if (cause != null) {
            throw new AssertionError("A client failed: " + cause, cause);
        }
    }

    void stop() {
        running = false;
        Await.until("the clients to stop", STOP_TIMEOUT, () -> threads.stream().noneMatch(Thread::isAlive));
        check();
    }

    @Override
    public void close() {
        stop();
    }
}
