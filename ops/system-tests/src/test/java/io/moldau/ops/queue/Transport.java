package io.moldau.ops.queue;

import java.util.function.Consumer;

/// A queue under measurement. Its broker confirms each record, and its consumers acknowledge each.
interface Transport extends AutoCloseable {

    /// Consumers of the queue.
    int CONSUMERS = 4;

    /// Records that one consumer takes at a time.
    int PREFETCH = 500;

    /// Does not wait for the confirmation.
    void send(int number, String value) throws Exception;

    void awaitConfirmations() throws Exception;

    Workers consume(Consumer<String> handler);

    /// The broker's process.
    ProcessHandle broker();

    @Override
    void close();
}
