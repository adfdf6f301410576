package io.moldau.broker.coordinator.runtime;

import io.moldau.common.memory.Claim;
import org.jspecify.annotations.Nullable;

/// The estimated heap of one kind of state in one shard. Owned by the shard.
public final class ShardMemory {
    private static final int STRING_BYTES = 40;

    private final CoordinatorMemory node;
    private long bytes;
    private long published;

    public ShardMemory(CoordinatorMemory node) {
        this.node = node;
    }

    /// The heap of a client's text, which may take two bytes for each character.
    public static long ofText(@Nullable String text) {
        return text == null || text.isEmpty() ? 0 : STRING_BYTES + 2L * text.length();
    }

    /// The heap of a topic's name, which is ASCII.
    public static long ofTopic(String name) {
        return STRING_BYTES + (long) name.length();
    }

    /// Negative if the state has shrunk.
    public void add(long delta) {
        bytes += delta;
    }

    public long bytes() {
        return bytes;
    }

    /// Whether the shard may grow by that much.
    public boolean admits(Claim claim, long more) {
        return node.admits(claim, bytes - published + more);
    }

    /// Counts a refusal, and returns its cause and remedy.
    public String refuse() {
        return node.share().refuse();
    }

    /// Counts the changes since the last call in the node's budget.
    public void publish() {
        if (bytes != published) {
            node.add(bytes - published);
            published = bytes;
        }
    }

    /// The shard is unloaded.
    public void release() {
        node.add(-published);
        published = 0;
    }
}
