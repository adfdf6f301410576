package io.moldau.broker.coordinator.group.streams;

/// A member of a streams group: a thread of a Kafka Streams application.
public record StreamsMember(String id, StreamsMemberMetadata metadata, CurrentTasks current) {

    public static StreamsMember unknown(String id) {
        return new StreamsMember(id, StreamsMemberMetadata.NONE, CurrentTasks.NEW);
    }

    public int epoch() {
        return current.epoch();
    }

    public StreamsMember with(StreamsMemberMetadata newMetadata) {
        return new StreamsMember(id, newMetadata, current);
    }

    public StreamsMember with(CurrentTasks newCurrent) {
        return new StreamsMember(id, metadata, newCurrent);
    }
}
