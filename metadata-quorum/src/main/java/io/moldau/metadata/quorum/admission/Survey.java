package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.message.ControllerStatus;
import java.util.List;
import java.util.Map;

/// What other controllers responded in one round of status requests.
///
/// @param statuses by the address that was asked
/// @param older controllers of a release that does not know the request: they run, and may have a log
/// @param absent no response
record Survey(Map<PeerAddress, ControllerStatus> statuses, List<PeerAddress> older, List<PeerAddress> absent) {

    static final Survey NOBODY = new Survey(Map.of(), List.of(), List.of());
}
