package io.moldau.broker.share;

/// What is set about dead letters now. Any thread.
public interface DeadLetterSettings {

    /// `errors.deadletterqueue.topic.name` of the group; empty for none.
    String topic(String groupId);

    /// `errors.deadletterqueue.copy.record.enable` of the group: whether letters have the record's key and value.
    boolean copiesRecords(String groupId);

    /// `errors.deadletterqueue.topic.name.prefix`
    String namePrefix();

    /// `errors.deadletterqueue.auto.create.topics.enable`
    boolean createsTopics();

    /// `errors.deadletterqueue.group.enable` of the topic that is to have the letters.
    boolean accepts(String topic);

    /// `max.message.bytes` of that topic.
    int maxMessageBytes(String topic);
}
