package io.moldau.broker.telemetry;

import java.util.Map;

/// One value a client pushed.
///
/// @param name as the client has it: `org.apache.kafka.producer.connection.count`
/// @param isCounter whether it only grows, counted from the client's start
/// @param attributes what else tells it from others of that name, such as a topic
public record ClientMetric(String name, boolean isCounter, Map<String, String> attributes, double value) {}
