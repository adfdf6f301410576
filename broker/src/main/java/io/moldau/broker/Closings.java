package io.moldau.broker;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What there is to undo when a node stops, or when its start fails half-way: what was begun last is ended first.
///
/// Any thread may add something.
final class Closings implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Closings.class);

    private record Closing(String what, AutoCloseable action) {}

    private final Deque<Closing> closings = new ConcurrentLinkedDeque<>();

    /// Has a part closed.
    <T extends AutoCloseable> T opened(String what, T part) {
        add(what, part);
        return part;
    }

    void add(String what, AutoCloseable action) {
        closings.addFirst(new Closing(what, action));
    }

    @Override
    public void close() {
        Closing closing;
        while ((closing = closings.pollFirst()) != null) {
            try {
                closing.action().close();
            } catch (Exception e) {
                // The rest must be closed all the same, above all the logs.
                LOG.error("closing failed part=\"{}\"", closing.what(), e);
            }
        }
    }
}
