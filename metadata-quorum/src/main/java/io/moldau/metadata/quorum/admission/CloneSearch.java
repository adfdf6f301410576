package io.moldau.metadata.quorum.admission;

import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Looks for a second process that is the same voter, as on a copy of its directory, and decides which of the two ends.
///
/// Ratis cannot tell the two apart. A clone wins elections although nobody can connect to it, and each of the two can
/// form a majority with another voter. So a voter neither votes nor stands before it has asked the addresses at which
/// the settings and the other controllers expect it.
///
/// Sends nothing itself. Owned by the admission's thread; [#isCleared] is for any.
final class CloneSearch {

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long HAZARD_NANOS = TimeUnit.MINUTES.toNanos(15);
    private static final int MAX_ADDRESSES = 64;

    /// Both processes compare the same two statuses, so exactly one of them ends: the greater. The one at the
    /// listed address stays even if it started later, because only it can be reached.
    private static final Comparator<ControllerStatus> SENIORITY = Comparator.comparing(
                    ControllerStatus::getToOwnAddress)
            .thenComparing(ControllerStatus::getSearching)
            .thenComparingLong(ControllerStatus::getStartedMs)
            .thenComparingLong(ControllerStatus::getStartedNanos);

    private final AdmissionSettings settings;
    private final Hazards hazards;
    private final FaultHandler faults;
    private final Set<PeerAddress> known = new HashSet<>();
    private final Set<PeerAddress> unasked = new LinkedHashSet<>();
    /// No process has responded there as this voter yet. One may be down, paused, cut off or still starting.
    private final Set<PeerAddress> silent = new LinkedHashSet<>();

    private boolean surveyed;
    private boolean asking;
    private long askedNanos;
    private long metNanos;
    private boolean raised;
    private volatile boolean searched;
    private volatile boolean refused;

    CloneSearch(AdmissionSettings settings, Hazards hazards, FaultHandler faults) {
        this.settings = settings;
        this.hazards = hazards;
        this.faults = faults;
    }

    /// Whether the other voters have been asked since the log was opened, and no senior process was found.
    boolean isCleared() {
        return searched && !refused;
    }

    /// Whether the search is over and no address is left to ask.
    boolean isIdle() {
        return searched && !asking && unasked.isEmpty() && silent.isEmpty();
    }

    boolean isSearching() {
        return !searched;
    }

    /// Takes the addresses from a survey that began after the quorum had started.
    void surveyed(Survey survey, int voters) {
        surveyed = true;
        // The copy of a lone voter is a cluster of its own.
        if (voters > 1) {
            settings.ownAddress().ifPresent(this::suspect);
            survey.statuses().values().stream()
                    .flatMap(status -> status.getOthersList().stream())
                    .filter(other -> other.getControllerId() == settings.nodeId())
                    .forEach(other -> suspect(PeerAddress.of(other)));
        }
    }

    private void suspect(PeerAddress address) {
        if (!address.host().isEmpty() && known.size() < MAX_ADDRESSES && known.add(address)) {
            unasked.add(address);
        }
    }

    /// The addresses to ask now. Unless there are none, [#responded] must follow.
    Set<PeerAddress> poll(long nowNanos) {
        if (raised && nowNanos - metNanos >= HAZARD_NANOS) {
            raised = false;
            hazards.clear(Hazard.DUPLICATE_BROKER, subject());
        }
        if (!surveyed || asking || refused) {
            return Set.of();
        }
        if (unasked.isEmpty() && nowNanos - askedNanos >= RETRY_NANOS) {
            unasked.addAll(silent);
        }
        Set<PeerAddress> due =
                settings.ownAddress().filter(unasked::contains).map(Set::of).orElse(Set.copyOf(unasked));
        unasked.removeAll(due);
        asking = !due.isEmpty();
        searched |= !asking;
        return due;
    }

    /// Whether these addresses, from [#poll], are the one at which the settings list this voter.
    boolean isOwnAddress(Set<PeerAddress> addresses) {
        return settings.ownAddress().filter(addresses::contains).isPresent();
    }

    /// @param own the status that was sent
    void responded(Survey result, ControllerStatus own, long nowNanos) {
        asking = false;
        askedNanos = nowNanos;
        silent.addAll(result.absent());
        result.older().forEach(silent::remove);
        result.statuses().forEach((address, theirs) -> {
            if (theirs.getKey().equals(own.getKey())) {
                silent.remove(address);
            } else {
                silent.add(address);
            }
            meet(own, theirs, nowNanos);
        });
    }

    /// Another process has sent its status, or responded with it.
    void meet(ControllerStatus own, ControllerStatus theirs, long nowNanos) {
        if (refused || !isClone(own, theirs)) {
            return;
        }
        if (SENIORITY.compare(own, theirs) > 0) {
            refused = true;
            faults.handle("looking for a second process of this controller", new Refusal(text(theirs, own)));
        } else {
            raised = true;
            metNanos = nowNanos;
            hazards.raise(Hazard.DUPLICATE_BROKER, subject(), text(own, theirs));
        }
    }

    private static boolean isClone(ControllerStatus own, ControllerStatus theirs) {
        return !own.getKey().isEmpty()
                && own.getKey().equals(theirs.getKey())
                && own.getClusterId().equals(theirs.getClusterId())
                && AdmissionRules.mayShareHistory(theirs, MetadataRecords.uuid(own.getIncarnation()))
                && (own.getStartedMs() != theirs.getStartedMs() || own.getStartedNanos() != theirs.getStartedNanos());
    }

    private String subject() {
        return "controller " + settings.nodeId();
    }

    private String text(ControllerStatus stays, ControllerStatus ends) {
        return "Two processes run as " + subject() + ". The one at " + PeerAddress.of(stays.getController())
                + " stays, the one at " + PeerAddress.of(ends.getController())
                + " ends. Do not start a copy of a controller's directory beside the original; to add a node, give it"
                + " another node.id and a new data directory.";
    }
}
