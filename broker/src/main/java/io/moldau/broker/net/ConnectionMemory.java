package io.moldau.broker.net;

/// The budget that the requests of one connection count in: that of strangers until a login is done and answered, and
/// everybody's from then on. Owned by the connection's event loop.
final class ConnectionMemory {

    private final RequestMemory everybodys;
    private RequestMemory current;

    ConnectionMemory(RequestMemory everybodys, RequestMemory strangers, boolean isStranger) {
        this.everybodys = everybodys;
        this.current = isStranger ? strangers : everybodys;
    }

    /// Whether nobody has logged in yet, so that there is less of everything.
    boolean isStrangers() {
        return current != everybodys;
    }

    /// To be called when nothing is reserved.
    void leaveStrangers() {
        current = everybodys;
    }

    boolean tryReserve(long bytes) {
        return current.tryReserve(bytes);
    }

    void release(long bytes) {
        current.release(bytes);
    }

    /// Asks to be called once there may be room again; from any thread, perhaps at once.
    void whenReleased(Runnable resume) {
        current.whenReleased(resume);
    }

    /// Whether connections wait for memory.
    boolean isContended() {
        return current.isContended();
    }
}
