package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.quorum.Voter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a controller knows about its quorum before it has asked anybody.
///
/// @param directory of the metadata log; need not exist
/// @param address where others reach this controller; null if nowhere
/// @param fixedVoters `controller.quorum.voters`, this controller among them; empty in a dynamic quorum
/// @param bootstrap `controller.quorum.bootstrap.servers` without this controller
/// @param mayFound whether the settings let it found a cluster: true for every fixed voter
/// @param listenMs how long it listens for nodes of an earlier cluster before it founds one
/// @param evidence why the node believes that a cluster has existed; empty if it does not
public record AdmissionSettings(
        int nodeId,
        Path directory,
        @Nullable PeerAddress address,
        List<Voter> fixedVoters,
        List<PeerAddress> bootstrap,
        boolean mayFound,
        long listenMs,
        String evidence) {

    public AdmissionSettings {
        fixedVoters = List.copyOf(fixedVoters);
        bootstrap = List.copyOf(bootstrap);
    }

    boolean isFixed() {
        return !fixedVoters.isEmpty();
    }

    List<Integer> fixedIds() {
        return fixedVoters.stream().map(Voter::nodeId).sorted().toList();
    }

    List<ControllerAddress> fixedAddresses() {
        return fixedVoters.stream()
                .map(voter -> new PeerAddress(voter.host(), voter.port()).toMessage(voter.nodeId()))
                .toList();
    }

    /// Where the settings send others who look for this controller.
    Optional<PeerAddress> ownAddress() {
        return fixedVoters.stream()
                .filter(voter -> voter.nodeId() == nodeId)
                .map(voter -> new PeerAddress(voter.host(), voter.port()))
                .findFirst()
                .or(() -> Optional.ofNullable(address));
    }

    /// The other controllers that the settings name.
    List<PeerAddress> listed() {
        return isFixed()
                ? fixedVoters.stream()
                        .filter(voter -> voter.nodeId() != nodeId)
                        .map(voter -> new PeerAddress(voter.host(), voter.port()))
                        .toList()
                : bootstrap;
    }
}
