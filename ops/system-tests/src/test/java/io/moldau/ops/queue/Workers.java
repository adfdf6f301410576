package io.moldau.ops.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Threads that work until they are closed. The failure of one fails the close.
final class Workers implements AutoCloseable {

    interface Work {
        void run(BooleanSupplier running) throws Exception;
    }

    private final AtomicBoolean running = new AtomicBoolean(true);
    private final List<FutureTask<Boolean>> tasks = new ArrayList<>();

    Workers(int count, Work work) {
        for (int i = 0; i < count; i++) {
            var task = new FutureTask<>(() -> {
                work.run(running::get);
                return true;
            });
            tasks.add(task);
            Thread.ofPlatform().daemon().name("worker-" + i).start(task);
        }
    }

    @Override
    public void close() throws ExecutionException {
        running.set(false);
        try {
            for (var task : tasks) {
                task.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
