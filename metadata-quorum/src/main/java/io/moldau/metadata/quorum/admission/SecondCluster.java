package io.moldau.metadata.quorum.admission;

import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.util.concurrent.TimeUnit;

/// Notices that the only voter of a cluster runs where another cluster expects a voter with the same id.
///
/// A node without settings founds a cluster without listening first, also if others had joined it before it lost its
/// disk. Their clients would then write to the new cluster. The other voters' messages arrive as the node starts, and
/// end it. If they arrive later they end it only while it has no topic, and otherwise raise a hazard: a stray
/// controller must not stop a cluster that is in use.
///
/// Owned by the admission's thread.
final class SecondCluster {
    private static final long STARTING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final String SUBJECT = "address of this controller";
    private static final String ACTIVITY = "looking for another cluster at this address";

    private final AdmissionSettings settings;
    private final Hazards hazards;
    private final FaultHandler faults;
    private final long startNanos;
    private long addressedNanos;
    private boolean raised;
    private boolean refused;

    SecondCluster(AdmissionSettings settings, Hazards hazards, FaultHandler faults, long startNanos) {
        this.settings = settings;
        this.hazards = hazards;
        this.faults = faults;
        this.startNanos = startNanos;
    }

    /// A voter of another cluster has sent a message for this node's id.
    ///
    /// @param voters of this node's cluster
    /// @param hasTopics whether that has any, also in the trash
    void addressed(int voters, boolean hasTopics, long nowNanos) {
        if (voters != 1 || refused) {
            return;
        }
        addressedNanos = nowNanos;
        raised = true;
        hazards.raise(Hazard.FOREIGN_CONTROLLER, SUBJECT, text());
        boolean inUse = hasTopics && nowNanos - startNanos >= STARTING_NANOS;
        // Any other controller has listened or asked before it founded its cluster.
        if (settings.listenMs() == 0 && settings.listed().isEmpty() && !inUse) {
            refused = true;
            faults.handle(ACTIVITY, new Refusal(text()));
        }
    }

    /// The same for a rehearsal, which always ends: it has the address of a voter of the original, so the original's
    /// clients would write to it.
    void addressedAsRehearsal() {
        if (!refused) {
            refused = true;
            faults.handle(ACTIVITY, new Refusal(rehearsalText()));
        }
    }

    void poll(long nowNanos) {
        if (raised && nowNanos - addressedNanos >= SILENCE_NANOS) {
            raised = false;
            hazards.clear(Hazard.FOREIGN_CONTROLLER, SUBJECT);
        }
    }

    private String rehearsalText() {
        return "The controllers of another cluster expect their voter " + settings.nodeId() + " at this address, but "
                + settings.directory() + " belongs to a rehearsal. Give the rehearsal other listeners. If you ran"
                + " 'moldau quorum recover --rehearsal' on the original's directory by mistake, undo it: see"
                + " 'Rehearsing a recovery' in the manual.";
    }

    private String text() {
        return "The controllers of another cluster expect their voter " + settings.nodeId() + " at this address, but "
                + settings.directory() + " belongs to a cluster of its own. If this node has lost its disk, move its"
                + " data directories aside and start it with --join and the address of one of those controllers. To"
                + " keep both clusters, stop those controllers or give this node other ports.";
    }
}
