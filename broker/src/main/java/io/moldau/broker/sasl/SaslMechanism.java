package io.moldau.broker.sasl;

/// A way to log in, at the server's side. Any thread.
public interface SaslMechanism {

    /// As clients name it, such as `SCRAM-SHA-512`.
    String name();

    SaslExchange begin();
}
