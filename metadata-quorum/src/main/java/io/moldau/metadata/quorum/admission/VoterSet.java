package io.moldau.metadata.quorum.admission;

import java.util.List;

/// The voters as one controller's log names them.
///
/// @param keys see [io.moldau.metadata.quorum.Voter#key()]
/// @param settled the controller leads, these voters are committed, and no change is in progress
public record VoterSet(List<String> keys, boolean settled) {

    public static final VoterSet UNKNOWN = new VoterSet(List.of(), false);

    public VoterSet {
        keys = List.copyOf(keys);
    }
}
