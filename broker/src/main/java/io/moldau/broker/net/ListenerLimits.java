package io.moldau.broker.net;

import io.moldau.broker.quota.ConnectionRates;

/// How many connections a listener takes.
///
/// @param maxConnections at a time (`listener.name.NAME.max.connections`)
/// @param maxConnectionRate new ones a second (`listener.name.NAME.max.connection.creation.rate`)
/// @param ofBrokers whether brokers use it among themselves while clients have others: then the limits of the whole
///     node do not keep them out
public record ListenerLimits(int maxConnections, int maxConnectionRate, boolean ofBrokers) {

    public static final ListenerLimits NONE = new ListenerLimits(Integer.MAX_VALUE, ConnectionRates.UNLIMITED, false);
}
