package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Fences this voter once it hears that `moldau quorum recover` has replaced its quorum.
///
/// A recovered controller names the replaced incarnations in its status when [FormerQuorum] has decided so, and a
/// fenced voter names its own. A controller whose log is of such an incarnation stores that, and from then on
/// neither votes, follows nor serves.
///
/// Changed under the monitor of its [Admission]; [#isSuperseded] is for any thread.
final class Succession {
    private final AdmissionFiles files;
    private final Hazards hazards;
    private final Path directory;
    private volatile boolean superseded;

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

    private void fence() {
        superseded = true;
        hazards.raise(
                Hazard.CONTROLLER_SUPERSEDED,
                "controller",
                "This controller belongs to a quorum that 'moldau quorum recover' has replaced, so it no longer votes"
                        + " or serves metadata. To join the recovered quorum: stop this node, move " + directory
                        + " aside, name the recovered controller in controller.quorum.bootstrap.servers instead of"
                        + " controller.quorum.voters, start the node, and run 'moldau quorum add ID'.");
    }
}
