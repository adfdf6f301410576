package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Fences the voters of a quorum that `moldau quorum recover` has replaced: two of them are still a majority.
///
/// Controllers name the replaced incarnations in their status, and brokers in their fetches. A controller whose
/// log is of such an incarnation stores that, and from then on neither votes, follows nor serves. The leader of
/// the recovered quorum also sends its status to the former voters' addresses, since they may not know its own.
///
/// Changed under the monitor of its [Admission]; [#isSuperseded] is for any thread.
final class Succession {
    private static final long UNFINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /// Later the addresses are likely to be somebody else's.
    private static final long NOTIFY_MS = TimeUnit.DAYS.toMillis(30);

    private final AdmissionFiles files;
    private final Hazards hazards;
    private final Path directory;
    private volatile Supplier<MetadataRecovery> recovery = () -> MetadataRecovery.NONE;
    private volatile boolean superseded;
    private long notifiedNanos;

    Succession(Path directory, AdmissionFiles files, Hazards hazards, long nowNanos) throws IOException {
        this.directory = directory;
        this.files = files;
        this.hazards = hazards;
        this.notifiedNanos = nowNanos - FINISHED_INTERVAL_NANOS;
        if (files.isSuperseded()) {
            fence();
        }
    }

    void attach(Supplier<MetadataRecovery> applied) {
        recovery = applied;
    }

    boolean isSuperseded() {
        return superseded;
    }

    /// The incarnations that this controller knows to be replaced.
    List<Uuid> known(@Nullable MemberState state) {
        var all = new ArrayList<>(recovery.get().predecessors());
        if (superseded && state != null && !state.incarnation().equals(Uuid.ZERO)) {
            all.add(state.incarnation());
        }
        return all;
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

    /// The former voters to send a status to now.
    List<PeerAddress> due(MemberState state, @Nullable PeerAddress own, long nowNanos, long nowMs) {
        MetadataRecovery last = recovery.get();
        long interval = last.unfinished() ? UNFINISHED_INTERVAL_NANOS : FINISHED_INTERVAL_NANOS;
        if (!state.leading()
                || nowNanos - notifiedNanos < interval
                || (!last.unfinished() && nowMs - last.timestampMs() > NOTIFY_MS)) {
            return List.of();
        }
        notifiedNanos = nowNanos;
        return last.formerControllers().stream()
                .map(endpoint -> new PeerAddress(endpoint.getHost(), endpoint.getPort()))
                .filter(address -> !address.equals(own) && !state.others().contains(address))
                .toList();
    }

    boolean isRecoveryUnfinished() {
        return recovery.get().unfinished();
    }
}
