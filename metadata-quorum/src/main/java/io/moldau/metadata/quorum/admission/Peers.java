package io.moldau.metadata.quorum.admission;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.quorum.transport.RaftTransport;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks other controllers for their status, and remembers what they said and where they were found.
///
/// Written by the admission's thread; [#latest] and [#addressOf] are for any.
final class Peers {

    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

    private static final long TIMEOUT_MS = 1000;
    /// More than any quorum has.
    private static final int MAX_PEERS = 64;

    private final RaftTransport transport;
    private final Map<Integer, ControllerStatus> latest = new ConcurrentHashMap<>();
    private final Map<String, ControllerAddress> confirmed = new ConcurrentHashMap<>();
    /// Addresses that others have named. They are only asked; nothing else is sent there before a response.
    private final Set<PeerAddress> hints = new LinkedHashSet<>();

    /// The voters of the last leader that did not list this one.
    private Set<String> otherQuorum = new HashSet<>();

    Peers(RaftTransport transport) {
        this.transport = transport;
    }

    /// The last word of each controller of this cluster, also of those that have been silent since, except voters
    /// of a leader that does not list this one.
    Collection<ControllerStatus> latest() {
        return latest.values();
    }

    /// Where this voter has responded in person; null if it has not.
    @Nullable
    PeerAddress addressOf(String key) {
        ControllerAddress found = confirmed.get(key);
        return found == null ? null : PeerAddress.of(found);
    }

    List<ControllerAddress> found() {
        return List.copyOf(confirmed.values());
    }

    Set<PeerAddress> hints() {
        return hints;
    }

    /// Completes on a thread of the network; never fails.
    CompletableFuture<Survey> ask(Collection<PeerAddress> addresses, ControllerStatus own) {
        Map<PeerAddress, CompletableFuture<ByteBuffer>> responses = new LinkedHashMap<>();
        for (PeerAddress address : addresses) {
            responses.put(
                    address,
                    transport.send(
                            address.host(),
                            address.port(),
                            RaftMessage.STATUS,
                            ByteBuffer.wrap(own.toByteArray()),
                            TIMEOUT_MS));
        }
        return CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new))
                .handle((done, failure) -> survey(responses));
    }

    private static Survey survey(Map<PeerAddress, CompletableFuture<ByteBuffer>> responses) {
        Map<PeerAddress, ControllerStatus> statuses = new HashMap<>();
        List<PeerAddress> older = new ArrayList<>();
        List<PeerAddress> absent = new ArrayList<>();
        responses.forEach((address, response) -> {
            try {
                statuses.put(address, ControllerStatus.parseFrom(response.join()));
            } catch (CompletionException | InvalidProtocolBufferException e) {
                LOG.debug("no status from the controller at {}", address, e);
                boolean unknownRequest =
                        e.getCause() instanceof ApiException api && api.error() == Errors.INVALID_REQUEST;
                (unknownRequest ? older : absent).add(address);
            }
        });
        return new Survey(statuses, older, absent);
    }

    void learn(Survey survey, ControllerStatus own) {
        // Such a voter may have been restored from before this one joined. Once stopped, it must not prevent elections.
        // Without a leader it could not have confirmed a real removal, so this voter may be the outdated one.
        latest.values()
                .removeIf(status -> otherQuorum.contains(status.getKey())
                        && omits(status, own.getKey())
                        && !hasResponded(status, survey));
        for (PeerAddress address : survey.absent()) {
            hints.remove(address);
            confirmed.values().removeIf(found -> PeerAddress.of(found).equals(address));
        }
        for (Map.Entry<PeerAddress, ControllerStatus> response :
                survey.statuses().entrySet()) {
            ControllerStatus status = response.getValue();
            confirmed
                    .entrySet()
                    .removeIf(found -> PeerAddress.of(found.getValue()).equals(response.getKey())
                            && !found.getKey().equals(status.getKey()));
            learn(status, own);
            // A name that several controllers share says nothing about where one of them is.
            if (isOfQuorum(status, own)
                    && !status.getKey().isEmpty()
                    && PeerAddress.of(status.getController()).equals(response.getKey())
                    // It may be a clone of the process at the confirmed address.
                    && !(status.getSearching() && confirmed.containsKey(status.getKey()))
                    && (confirmed.size() < MAX_PEERS || confirmed.containsKey(status.getKey()))) {
                confirmed.put(status.getKey(), status.getController());
            }
        }
    }

    private static boolean omits(ControllerStatus status, String key) {
        return !key.isEmpty()
                && status.getVotersCount() > 0
                && !status.getVotersList().contains(key);
    }

    private static boolean hasResponded(ControllerStatus earlier, Survey survey) {
        return survey.statuses().values().stream()
                .anyMatch(status -> status.getKey().equals(earlier.getKey()));
    }

    private boolean hasMoved(ControllerStatus status) {
        ControllerAddress known = confirmed.get(status.getKey());
        return known != null && !status.getSearching() && !known.equals(status.getController());
    }

    /// @return whether there is an address to ask
    boolean learn(ControllerStatus status, ControllerStatus own) {
        int id = status.getController().getControllerId();
        if (!isOfQuorum(status, own) || id == own.getController().getControllerId()) {
            return false;
        }
        if (latest.size() < MAX_PEERS || latest.containsKey(id)) {
            latest.put(id, status);
        }
        if (status.getVotersSettled() && omits(status, own.getKey())) {
            otherQuorum = new HashSet<>(status.getVotersList());
        } else if (status.getVotersList().contains(own.getKey())) {
            otherQuorum.remove(status.getKey());
        }
        if (own.getFixedVotersCount() > 0) {
            return false;
        }
        boolean news = hint(status.getController(), own) || hasMoved(status);
        for (ControllerAddress other : status.getOthersList()) {
            news |= hint(other, own);
        }
        return news;
    }

    private boolean hint(ControllerAddress named, ControllerStatus own) {
        PeerAddress address = PeerAddress.of(named);
        return !address.host().isEmpty()
                && !address.equals(PeerAddress.of(own.getController()))
                && hints.size() < MAX_PEERS
                && hints.add(address);
    }

    /// A recovered copy of a voter has its cluster id and its key, but another incarnation.
    private static boolean isOfQuorum(ControllerStatus status, ControllerStatus own) {
        return isOfCluster(status, own)
                && AdmissionRules.mayShareHistory(status, MetadataRecords.uuid(own.getIncarnation()));
    }

    static boolean isOfCluster(ControllerStatus status, ControllerStatus own) {
        return !status.hasClusterId()
                || !own.hasClusterId()
                || status.getClusterId().equals(own.getClusterId());
    }
}
