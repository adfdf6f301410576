package io.moldau.broker.component.backup;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.time.Deadline;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.log.store.StoreException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// Runs long work as a sequence of short steps, none of which waits for a future. Each step sees what the one before it
/// wrote. After [#close] no further step runs. Thread-safe.
public final class Steps implements Executor, AutoCloseable {
    static final CompletableFuture<Boolean> MORE = CompletableFuture.completedFuture(true);
    static final CompletableFuture<Boolean> END = CompletableFuture.completedFuture(false);
    static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    interface Action {
        void run() throws StoreException;
    }

    /// Completes with whether there is another step.
    interface Step {
        CompletableFuture<Boolean> run() throws StoreException;
    }

    private final Executor threads;
    private final Time time;
    private final Timer timer;
    private volatile boolean closed;

    public Steps(Executor threads, Time time, Timer timer) {
        this.threads = threads;
        this.time = time;
        this.timer = timer;
    }

    @Override
    public void execute(Runnable step) {
        if (!closed) {
            threads.execute(step);
        }
    }

    CompletableFuture<Void> run(Action action) {
        return repeat(() -> {
            action.run();
            return END;
        });
    }

    CompletableFuture<Void> repeat(Step step) {
        var done = new CompletableFuture<Void>();
        execute(() -> next(step, done));
        return done;
    }

    private void next(Step step, CompletableFuture<Void> done) {
        try {
            var _ = step.run()
                    .whenComplete((more, failure) -> execute(() -> {
                        if (failure != null) {
                            done.completeExceptionally(failure);
                        } else if (more) {
                            next(step, done);
                        } else {
                            done.complete(null);
                        }
                    }));
        } catch (StoreException | RuntimeException e) {
            done.completeExceptionally(e);
        }
    }

    <T> CompletableFuture<Void> each(List<T> items, Function<T, CompletableFuture<?>> work) {
        Iterator<T> rest = items.iterator();
        return repeat(() -> rest.hasNext() ? work.apply(rest.next()).thenApply(_ -> true) : END);
    }

    /// Starts the items in order, with up to `lanes` in progress, and none after a failure. Completes only when all
    /// that were started have ended, so that a retry never overlaps them.
    <T> CompletableFuture<Void> each(List<T> items, int lanes, Function<T, CompletableFuture<?>> work) {
        var rest = new ConcurrentLinkedQueue<>(items);
        var running = new CompletableFuture<?>[lanes];
        for (int lane = 0; lane < lanes; lane++) {
            running[lane] = repeat(() -> {
                        T item = rest.poll();
                        return item == null ? END : work.apply(item).thenApply(_ -> true);
                    })
                    // A lane ends only when no item is left or one has failed.
                    .whenComplete((_, _) -> rest.clear());
        }
        return CompletableFuture.allOf(running);
    }

    /// Completes with true.
    public CompletableFuture<Boolean> pause(long ms) {
        var over = new CompletableFuture<Boolean>();
        if (!closed) {
            timer.schedule(Deadline.afterMillis(time.nanoseconds(), ms), () -> execute(() -> over.complete(true)));
        }
        return over;
    }

    static String describe(Throwable failure) {
        Throwable cause = Failures.cause(failure);
        return cause instanceof StoreException || cause instanceof ApiException
                ? String.valueOf(cause.getMessage())
                : cause.toString();
    }

    /// A condition that another attempt may not meet.
    static ApiException passing(String message) {
        return new ApiException(Errors.REQUEST_TIMED_OUT, message);
    }

    @Override
    public void close() {
        closed = true;
    }
}
