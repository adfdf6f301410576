package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Fences this voter once it hears that `moldau quorum recover` has replaced its quorum.
///
/// A recovered controller names the replaced incarnations in its status when [FormerQuorum] has decided so, a
/// broker names them in its fetches, and a fenced voter names its own. A controller whose log is of such an
/// incarnation stores that, and from then on neither votes, follows nor serves.
///
/// Changed under the monitor of its [Admission]; [#isSuperseded] is for any thread.
final class Succession {
    private static final String SUBJECT = "recovered cluster";
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AdmissionFiles files;
    private final Hazards hazards;
    private final Path directory;
    private volatile boolean superseded;
    private long contactedNanos;
    private List<Uuid> reported = List.of();

    Succession(Path directory, AdmissionFiles files, Hazards hazards) throws IOException {
        this.directory = directory;
        this.files = files;
        this.hazards = hazards;
        if (files.isSuperseded()) {
            fence();
        }
    }

    boolean isSuperseded() {
        return superseded;
    }

    static boolean isFenced(ControllerStatus voter) {
        return voter.getSupersededIncarnationsList().contains(voter.getIncarnation());
    }

    /// Its own incarnation if it is fenced.
    List<Uuid> known(@Nullable MemberState state) {
        return superseded && state != null && !state.incarnation().equals(Uuid.ZERO)
                ? List.of(state.incarnation())
                : List.of();
    }

    /// A controller without a log needs no fence: it fetches the recovered metadata like a broker.
    void learn(Collection<Uuid> replaced, @Nullable MemberState state) throws IOException {
        if (!superseded
                && state != null
                && !state.incarnation().equals(Uuid.ZERO)
                && replaced.contains(state.incarnation())
                && files.hasLog()) {
            fence();
            files.markSuperseded();
        }
    }

    /// A broker or a fenced voter names these. It may belong to a drill, so the other voters are asked first.
    void report(List<Uuid> replaced) {
        reported = replaced;
    }

    /// The other voters have been asked. A quorum in service believes only a recovered controller.
    void surveyed(boolean inService, @Nullable MemberState state) throws IOException {
        if (!inService) {
            learn(reported, state);
        }
        reported = List.of();
    }

    /// A node of a recovered cluster has contacted this controller, whose quorum is in service.
    void contacted(long nowNanos) {
        contactedNanos = nowNanos;
        hazards.raise(
                Hazard.FOREIGN_CONTROLLER,
                SUBJECT,
                "Other nodes run on metadata that 'moldau quorum recover' took from this quorum, so two clusters"
                        + " have the same id and may both accept writes. If that is a drill, stop it. Otherwise stop"
                        + " one of the clusters: see 'Old voters that return' in the manual.");
    }

    void poll(long nowNanos) {
        if (superseded || nowNanos - contactedNanos >= SILENCE_NANOS) {
            hazards.clear(Hazard.FOREIGN_CONTROLLER, SUBJECT);
        }
    }

    private void fence() {
        superseded = true;
        hazards.raise(
                Hazard.CONTROLLER_SUPERSEDED,
                "controller",
                "This controller belongs to a quorum that 'moldau quorum recover' has replaced, so it no longer votes"
                        + " or serves metadata. If that recovery was a drill, do not join it: see 'Rehearsing a"
                        + " recovery' in the manual. To join the recovered quorum: stop this node, move " + directory
                        + " aside, name the recovered controller in controller.quorum.bootstrap.servers instead of"
                        + " controller.quorum.voters, start the node, and run 'moldau quorum add ID'.");
    }
}
