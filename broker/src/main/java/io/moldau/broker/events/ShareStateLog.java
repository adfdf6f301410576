package io.moldau.broker.events;

import io.moldau.broker.share.StateFailures;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Logs failed reads and writes of share groups' state, at a limited rate. Thread-safe.
public record ShareStateLog(EventLog log) implements StateFailures {

    @Override
    public void readFailed(String groupId, TopicPartition partition, Errors error, @Nullable String reason) {
        write("No share state", groupId, partition, error, reason);
    }

    @Override
    public void writeFailed(String groupId, TopicPartition partition, Errors error, @Nullable String reason) {
        write("Share state not written", groupId, partition, error, reason);
    }

    private void write(String title, String groupId, TopicPartition partition, Errors error, @Nullable String reason) {
        log.write(new Event(title, groupId)
                .with("group", groupId)
                .with("partition", partition)
                .with("error", error)
                .with("reason", reason));
    }
}
