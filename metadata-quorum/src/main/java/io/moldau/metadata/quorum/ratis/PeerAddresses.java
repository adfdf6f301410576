package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.PeerAddress;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/// Where voters are reached.
///
/// Ratis never changes the addresses in its configuration, so they count last. A fixed voter is where
/// `controller.quorum.voters` says at this start, as in Kafka. A dynamic one is where it last responded in person,
/// which takes no quorum; else where it has registered.
final class PeerAddresses {

    record Address(String host, int port) {}

    private final Map<String, Address> configured = new ConcurrentHashMap<>();
    private final Map<String, Address> fixed;
    private final Function<String, @Nullable PeerAddress> responded;
    private final IntFunction<@Nullable Address> registered;

    /// @param voters as the settings name them
    /// @param responded where a voter has responded, by key, or null
    /// @param registered the address a controller registered, by node id, or null
    PeerAddresses(
            Collection<Voter> voters,
            Function<String, @Nullable PeerAddress> responded,
            IntFunction<@Nullable Address> registered) {
        this.fixed = voters.stream()
                .filter(voter -> !voter.host().isEmpty())
                .collect(Collectors.toUnmodifiableMap(Voter::key, voter -> new Address(voter.host(), voter.port())));
        this.responded = responded;
        this.registered = registered;
    }

    void add(Collection<RaftPeer> peers) {
        for (RaftPeer peer : peers) {
            @Nullable String text = peer.getAddress();
            int colon = text == null ? -1 : text.lastIndexOf(':');
            if (text != null && colon > 0) {
                configured.put(
                        peer.getId().toString(),
                        new Address(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1))));
            }
        }
    }

    /// @param key of a voter, see [Voter#key()]
    /// @return null if nobody said where it is
    @Nullable
    Address find(String key) {
        Address address = fixed.get(key);
        if (address == null) {
            PeerAddress found = responded.apply(key);
            address = found == null ? registered.apply(Voter.nodeId(key)) : new Address(found.host(), found.port());
        }
        return address == null ? configured.get(key) : address;
    }

    /// @throws IOException if nobody said where it is
    Address of(String key) throws IOException {
        Address address = find(key);
        if (address == null) {
            throw new IOException("the address of voter " + key + " is not known");
        }
        return address;
    }
}
