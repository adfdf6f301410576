package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The name under which a deleted topic's logs, offsets and transactions are kept. It is made of the topic id, and no
/// topic can have it.
public final class TrashNames {
    private static final String PREFIX = "trash~";

    private TrashNames() {}

    public static String of(Uuid topicId) {
        return PREFIX + topicId;
    }

    public static TopicPartition of(Uuid topicId, int partition) {
        return new TopicPartition(of(topicId), partition);
    }

    /// The topic id in such a name, null for any other name.
    public static @Nullable Uuid topicId(String name) {
        if (!name.startsWith(PREFIX)) {
            return null;
        }
        try {
            return Uuid.fromString(name.substring(PREFIX.length()));
        } catch (IllegalArgumentException notOurs) {
            return null;
        }
    }
}
