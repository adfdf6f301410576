package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Real storage whose fsyncs can be held until a test releases them.
public final class StalledFsyncs {
    private final Semaphore arrived = new Semaphore(0);
    private volatile CountDownLatch gate = new CountDownLatch(0);

    public LogStorage storage() {
        return stalling(LogStorage.class, new NioLogStorage());
    }

    public void stall() {
        gate = new CountDownLatch(1);
    }

    /// Returns when a thread is held in an fsync.
    public void awaitStalled() throws InterruptedException {
        assertThat(arrived.tryAcquire(20, TimeUnit.SECONDS))
                .as("an fsync began")
                .isTrue();
    }

    /// Runs the check during each fsync of the work, until that is done.
    ///
    /// @return how many fsyncs there were
    public int duringEach(CompletableFuture<?> work, Runnable check) throws InterruptedException {
        int count = 0;
        while (!work.isDone()) {
            if (arrived.tryAcquire(10, TimeUnit.MILLISECONDS)) {
                count++;
                check.run();
                CountDownLatch held = gate;
                stall();
                held.countDown();
            }
        }
        return count;
    }

    public void release() {
        gate.countDown();
    }

    private <T> T stalling(Class<T> type, T real) {
        InvocationHandler handler =
                (proxy, method, arguments) -> method.getName().equals("replace")
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : call(real, method, arguments);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private @Nullable Object call(Object real, Method method, Object[] arguments) throws Throwable {
        CountDownLatch now = gate;
        if (now.getCount() > 0 && Set.of("force", "syncDirectory").contains(method.getName())) {
            arrived.release();
            now.await();
        }
        try {
            Object result = method.invoke(real, arguments);
            return result instanceof LogFile file ? stalling(LogFile.class, file) : result;
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }
}
