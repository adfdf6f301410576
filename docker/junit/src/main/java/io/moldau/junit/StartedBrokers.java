package io.moldau.junit;

import java.util.List;

/// Brokers that are ready. The components are JDK types, so that they can pass from one class loader to another.
///
/// @param addresses host and port of each broker, for clients
/// @param stop stops them all, and then throws [IllegalStateException] if one had an internal error
record StartedBrokers(List<String> addresses, Runnable stop) {}
