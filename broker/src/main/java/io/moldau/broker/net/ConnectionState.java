package io.moldau.broker.net;

/// The state of an accepted connection. It alternates between reading and paused; draining and closed have no way
/// back. The states are constants, so a transition allocates nothing.
sealed interface ConnectionState {

    ConnectionState READING = new Reading();
    ConnectionState PAUSED = new Paused();
    ConnectionState DRAINING = new Draining();
    ConnectionState CLOSED = new Closed();

    /// Requests are read and served.
    record Reading() implements ConnectionState {}

    /// A bound or a quota is reached. Received bytes are kept and served later.
    record Paused() implements ConnectionState {}

    /// No further request is served. The connection closes when the open ones have their responses.
    record Draining() implements ConnectionState {}

    /// All resources are released. Responses that still arrive are discarded.
    record Closed() implements ConnectionState {}

    /// Whether a request that has not begun may still be served.
    default boolean acceptsRequests() {
        return this instanceof Reading || this instanceof Paused;
    }

    /// Whether the connection counts in the metric of paused connections.
    default boolean suspendsReading() {
        return this instanceof Paused || this instanceof Draining;
    }
}
