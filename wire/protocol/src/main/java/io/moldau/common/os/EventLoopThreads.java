package io.moldau.common.os;

/// Lets code that runs on any thread find out whether it may wait.
public final class EventLoopThreads {

    private static final ScopedValue<Boolean> IN_EVENT_LOOP = ScopedValue.newInstance();

    private EventLoopThreads() {}

    /// Wraps the body of a thread that must never wait.
    public static Runnable marked(Runnable body) {
        return () -> ScopedValue.where(IN_EVENT_LOOP, true).run(body);
    }

    public static boolean isCurrent() {
        return IN_EVENT_LOOP.isBound();
    }
}
