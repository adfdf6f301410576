package io.moldau.sim;

import io.moldau.broker.task.BackgroundTasks;
import io.moldau.broker.task.Task;
import io.moldau.broker.task.Worker;
import io.moldau.log.dir.RecoveryRunner;
import io.moldau.metadata.event.EventLoop;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The threads of one process, as events of the scheduler.
final class SimulatedTasks implements BackgroundTasks {
    /// One pause in so many ends its step, as the stop of a node would.
    private static final int ABANDON_ONE_IN = 8;

    private final Machine machine;
    private final SplittableRandom random;
    private final SimulatedExecutor background;
    private final SimulatedExecutor maintenance;

    SimulatedTasks(Machine machine, SplittableRandom random) {
        this.machine = machine;
        this.random = random;
        this.background = SimulatedExecutor.pool(machine, "background");
        this.maintenance = SimulatedExecutor.thread(machine, "maintenance");
    }

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public Executor awaited() {
        return Runnable::run;
    }

    @Override
    public Executor awaitedThread(String name) {
        return Runnable::run;
    }

    @Override
    public Executor pool(String name, int threads) {
        return SimulatedExecutor.pool(machine, name);
    }

    @Override
    public Function<Path, Executor> flushers(int threads) {
        Executor flushers = SimulatedExecutor.pool(machine, "flush");
        return _ -> flushers;
    }

    @Override
    public EventLoop eventLoop(String name) {
        return SimulatedExecutor.thread(machine, name);
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        return SimulatedExecutor.thread(machine, name);
    }

    /// In half of the processes a log takes so long that the broker registers and serves its other logs meanwhile.
    @Override
    public RecoveryRunner recovery() {
        long mostNanos = TimeUnit.MILLISECONDS.toNanos(random.nextBoolean() ? 1 : 400);
        return new RecoveryRunner() {
            @Override
            public void start(BooleanSupplier step) {
                machine.scheduler().after(random.nextLong(mostNanos), machine, "log-recovery", () -> {
                    if (step.getAsBoolean()) {
                        start(step);
                    }
                });
            }

            @Override
            public void await() {
                // Steps run on the caller's thread, so none is in progress.
            }
        };
    }

    @Override
    public void every(long intervalMs, String what, Runnable work) {
        var _ = maintenance.scheduleWithFixedDelay(work, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public Worker start(String name, String what, Task task) {
        var worker = new SimulatedWorker(name, task);
        worker.wake();
        return worker;
    }

    /// A step cannot wait, so its pauses are added to the time before the next one.
    private final class SimulatedWorker implements Worker {
        private final String name;
        private final Task task;
        private Scheduler.@Nullable Event next;
        private long pausedNanos;
        private boolean ended;

        SimulatedWorker(String name, Task task) {
            this.name = name;
            this.task = task;
        }

        private void step() {
            next = null;
            pausedNanos = 0;
            long waitNanos = task.step(nanos -> {
                pausedNanos += nanos;
                return random.nextInt(ABANDON_ONE_IN) > 0;
            });
            if (waitNanos == Task.DONE) {
                close();
            } else if (waitNanos != Task.UNTIL_WOKEN && next == null) {
                stepAfter(pausedNanos + waitNanos);
            }
        }

        private void stepAfter(long nanos) {
            cancel();
            if (!ended) {
                next = machine.scheduler().after(nanos + random.nextLong(20_000_000), machine, name, this::step);
            }
        }

        private void cancel() {
            if (next != null) {
                next.cancel();
            }
        }

        @Override
        public void wake() {
            stepAfter(0);
        }

        @Override
        public void close() {
            ended = true;
            cancel();
        }
    }
}
