package io.moldau.broker.sasl;

/// A way in which this node logs in at others. Thread-safe.
public interface PeerMechanism {

    /// As servers name it, such as `SCRAM-SHA-512`.
    String name();

    /// As whom, for messages.
    String user();

    /// @param host the other node's, as this one was told it
    PeerExchange begin(String host);
}
