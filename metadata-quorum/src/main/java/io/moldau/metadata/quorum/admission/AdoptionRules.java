package io.moldau.metadata.quorum.admission;

import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.admission.AdmissionRules.Verdict;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Which controller founds a cluster from the metadata of Apache Kafka. Pure.
///
/// The newest copy among a majority of Kafka's voters holds every committed change, and is the one that Kafka would
/// have elected. All voters are awaited nevertheless, unless an operator orders otherwise: an absent one may have
/// been forgotten, and may still run Kafka.
final class AdoptionRules {

    private AdoptionRules() {}

    /// By node id.
    static SortedMap<Integer, AdoptedCopy> copies(Collection<ControllerStatus> statuses) {
        var copies = new TreeMap<Integer, AdoptedCopy>();
        for (ControllerStatus status : statuses) {
            AdoptedCopy.parse(status.getEvidence())
                    .ifPresent(copy -> copies.put(status.getController().getControllerId(), copy));
        }
        return copies;
    }

    /// @param all the controllers that respond, this one included; none has a log, at least one has a copy
    /// @param absent the listed controllers that do not respond
    /// @param order the command that lets the cluster start without them
    static Verdict decide(
            AdmissionSettings settings,
            List<ControllerStatus> all,
            List<String> absent,
            boolean ordered,
            String order) {
        SortedMap<Integer, AdoptedCopy> copies = copies(all);
        Map.Entry<Integer, AdoptedCopy> first = copies.entrySet().stream()
                .reduce((one, other) -> other.getValue().isNewerThan(one.getValue()) ? other : one)
                .orElseThrow();
        AdoptedCopy newest = first.getValue();
        if (copies.values().stream().anyMatch(copy -> !copy.clusterId().equals(newest.clusterId()))) {
            return new AdmissionRules.Wait(
                    Hazard.VOTERS_MISMATCH,
                    "Controllers " + copies.keySet() + " have adopted different Kafka clusters. List the controllers"
                            + " of one cluster only.");
        }
        List<Integer> missing =
                newest.voters().stream().filter(id -> !copies.containsKey(id)).toList();
        boolean majority = missing.size() * 2 < newest.voters().size();
        if (!majority || (!ordered && !(missing.isEmpty() && absent.isEmpty()))) {
            return new AdmissionRules.Wait(
                    Hazard.QUORUM_NOT_FOUNDED,
                    "The adopted cluster waits for its controllers, because one of them may have newer metadata. Kafka"
                            + " voters that have not reported their metadata: " + missing + "; addresses that do not"
                            + " respond: " + absent + ". Run 'moldau adopt' on each controller and start it."
                            + (majority ? " If those are lost for good, " + order + " continues without them." : ""));
        }
        if (!settings.isFixed() && first.getKey() != settings.nodeId()) {
            // A dynamic quorum has one founder, which the others join.
            return ordered
                    ? new AdmissionRules.Wait(
                            Hazard.QUORUM_NOT_FOUNDED,
                            "Controller " + first.getKey() + " has the newest metadata. Run the command there.")
                    : new AdmissionRules.Undecided();
        }
        AdoptedCopy own = copies.get(settings.nodeId());
        return own == null || newest.isNewerThan(own)
                ? new AdmissionRules.Second(newest.clusterId())
                : new AdmissionRules.Found(Optional.of(newest.clusterId()));
    }
}
