package io.moldau.broker.sasl;

/// Events of logins, for whoever counts them. Called on event loops: implementations must be quick and thread-safe.
public interface LoginMetrics {

    /// Counts nothing.
    LoginMetrics NONE = new LoginMetrics() {};

    /// @param again whether the connection had been logged in before (KIP-368)
    default void loggedIn(String listener, String mechanism, boolean again) {}

    default void refused(String listener, String mechanism, boolean again) {}

    /// A guess had to wait for its turn, or was refused for having waited too long.
    default void guessSlowed(String listener, String mechanism) {}
}
