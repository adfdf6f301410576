package io.moldau.ops.bench.node;

import java.util.Map;

/// A broker that is compared: its name, and how a node of it is started. Functions.
public sealed interface Subject permits MoldauSubject, KafkaSubject, CommandSubject {

    /// For people, such as "Apache Kafka 4.4.0".
    String name();

    /// The heap each node gets, such as "1g"; empty where the broker decides.
    String heap();

    StartPlan plan(NodePlan node);

    /// The settings of a topic whose records are on the disk when they are acknowledged with acks=all.
    default Map<String, String> flushed() {
        return Map.of("flush.messages", "1");
    }
}
