package io.moldau.broker.share;

import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Receives the failed reads and writes of share groups' state. Consumers retry at once, and each retry can cause
/// another. Any thread.
public interface StateFailures {

    void readFailed(String groupId, TopicPartition partition, Errors error, @Nullable String reason);

    void writeFailed(String groupId, TopicPartition partition, Errors error, @Nullable String reason);
}
