package io.moldau.broker.telemetry;

/// Gets the metrics that clients push. Any thread, never an event loop; what it keeps it must bound.
@FunctionalInterface
public interface ClientMetricsReceiver {

    /// Keeps nothing.
    ClientMetricsReceiver NONE = (client, metrics, intervalMs, last) -> {};

    /// @param metrics all that the client has now, in the place of what it pushed before
    /// @param intervalMs when the next push can be expected
    /// @param last whether the client is about to end
    void pushed(ClientInstance client, ClientMetrics metrics, int intervalMs, boolean last);
}
