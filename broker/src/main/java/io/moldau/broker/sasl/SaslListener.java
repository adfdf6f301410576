package io.moldau.broker.sasl;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The ways into one listener. Immutable.
public final class SaslListener {

    /// @param maxSessionMs `connections.max.reauth.ms`, 0 for no limit
    public record Way(SaslMechanism mechanism, long maxSessionMs) {}

    private final Map<String, Way> ways;
    private final List<String> names;

    /// @param ways by the mechanism's name, in the order in which clients are told
    public SaslListener(Map<String, Way> ways) {
        this.names = List.copyOf(ways.keySet());
        this.ways = Map.copyOf(ways);
    }

    /// Null if the mechanism is not enabled.
    public @Nullable Way way(String mechanism) {
        return ways.get(mechanism);
    }

    public List<String> mechanisms() {
        return names;
    }
}
