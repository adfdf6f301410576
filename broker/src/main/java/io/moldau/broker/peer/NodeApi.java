package io.moldau.broker.peer;

import org.jspecify.annotations.Nullable;

/// The requests of nodes that a controller's listener serves itself. All others are a
/// [io.moldau.metadata.controller.NodeCall], and share the range of keys from 20000 on.
///
/// They come with a Kafka request header of version 2 and a response header of version 1, and no ApiVersions
/// response names them. Their bodies are protobuf; a response begins with an error code of two bytes, and where
/// that is not 0 the rest is a message for people.
public enum NodeApi {
    FORWARD(20_006),
    CLUSTER_IDENTITY(20_008),
    RAFT(20_010);

    private static final int FIRST_KEY = 20_000;
    private static final @Nullable NodeApi[] BY_KEY = new @Nullable NodeApi[11];

    static {
        for (NodeApi api : values()) {
            BY_KEY[api.key - FIRST_KEY] = api;
        }
    }

    private final short key;

    NodeApi(int key) {
        this.key = (short) key;
    }

    /// The request of that key, or null when there is none.
    public static @Nullable NodeApi forKey(short key) {
        int index = key - FIRST_KEY;
        return index >= 0 && index < BY_KEY.length ? BY_KEY[index] : null;
    }

    public short key() {
        return key;
    }
}
