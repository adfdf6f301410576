package io.moldau.log.dir;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Recovers logs on threads of their own. Thread-safe.
final class RecoveryThreads implements RecoveryRunner {
    // Guarded by this.
    private final List<Thread> threads = new ArrayList<>();

    @Override
    public synchronized void start(BooleanSupplier step) {
        threads.add(Thread.ofPlatform().name("log-recovery").daemon(true).start(() -> {
            boolean more = true;
            while (more) {
                more = step.getAsBoolean();
            }
        }));
    }

    @Override
    public void await() throws InterruptedException {
        for (var thread = nextAlive(); thread != null; thread = nextAlive()) {
            thread.join();
        }
    }

    private synchronized @Nullable Thread nextAlive() {
        for (var thread : threads) {
            if (thread.isAlive() && thread != Thread.currentThread()) {
                return thread;
            }
        }
        return null;
    }
}
