package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Fences the voters of a quorum that `moldau quorum recover` has replaced: two of them are still a majority.
///
/// Controllers name the replaced incarnations in their status, and brokers in their fetches. A controller whose
/// log is of such an incarnation stores that, and from then on neither votes, follows nor serves. The leader of
/// the recovered quorum also sends its status to the former voters' addresses, since they may not know its own.
///
/// A recovery is tentative while it has one voter and no broker. It fences no other controller then, and fences
/// itself if it finds a predecessor working, as a rehearsal would. That is final: its metadata becomes outdated.
///
/// Changed under the monitor of its [Admission]; [#isSuperseded] and [#checked] are for any thread.
final class Succession {
    private static final long UNFINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FINISHED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /// Later the addresses are likely to be somebody else's.
    private static final long NOTIFY_MS = TimeUnit.DAYS.toMillis(30);

    private final AdmissionFiles files;
    private final Hazards hazards;
    private final Path directory;
    private final CompletableFuture<Void> checked = new CompletableFuture<>();
    private volatile Supplier<MetadataImage> image = () -> MetadataImage.EMPTY;
    private volatile boolean superseded;
    private long notifiedNanos;

    Succession(Path directory, AdmissionFiles files, Hazards hazards, long nowNanos) throws IOException {
        this.directory = directory;
        this.files = files;
        this.hazards = hazards;
        this.notifiedNanos = nowNanos - FINISHED_INTERVAL_NANOS;
        if (files.isSuperseded()) {
            fence(null);
        }
    }

    void attach(Supplier<MetadataImage> applied) {
        image = applied;
    }

    /// Completes when it is settled whether this controller may serve. Until then no broker must see its metadata:
    /// that broker would refuse the predecessor for good, and fence it.
    CompletableFuture<Void> checked() {
        return checked;
    }

    boolean isTentative(@Nullable MemberState state) {
        return state != null && state.voters() <= 1 && image.get().isRecoveryUnused();
    }

    /// Whether this controller must not introduce itself to others, which may have a voter with its key.
    boolean isWithdrawn(@Nullable MemberState state) {
        return isTentative(state) && (superseded || !checked.isDone());
    }

    void observe(MemberState state) {
        if (superseded) {
            // The cause is known only with the metadata.
            fence(state);
        }
        if (superseded || !isTentative(state) || !state.voterSet().keys().contains(state.key())) {
            checked.complete(null);
        }
    }

    /// The controllers that a tentative recovery has asked have responded.
    void probed(Survey survey, @Nullable MemberState state) throws IOException {
        if (!superseded
                && isTentative(state)
                && Predecessors.isAnyWorking(recovery(), survey.statuses().values())) {
            fence(state);
            files.markSuperseded();
        }
        checked.complete(null);
    }

    boolean isSuperseded() {
        return superseded;
    }

    /// The incarnations that this controller knows to be replaced.
    List<Uuid> known(@Nullable MemberState state) {
        var all = new ArrayList<>(isTentative(state) ? List.of() : recovery().predecessors());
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
            fence(state);
            files.markSuperseded();
        }
    }

    private void fence(@Nullable MemberState state) {
        superseded = true;
        String text = isTentative(state)
                ? "This controller has the metadata of a recovery that no broker has joined, and another quorum of the"
                        + " cluster was working, so it does not serve. Repeat a rehearsal on a machine that cannot reach"
                        + " the cluster. To join the working quorum: stop this node, move " + directory
                        + " aside, and add the node like a new controller. If that quorum is lost: stop all"
                        + " controllers, and run 'moldau quorum recover' again with new copies."
                : "This controller belongs to a quorum that 'moldau quorum recover' has replaced, so it no longer votes"
                        + " or serves metadata. To join the recovered quorum: stop this node, move " + directory
                        + " aside, name the recovered controller in controller.quorum.bootstrap.servers instead of"
                        + " controller.quorum.voters, start the node, and run 'moldau quorum add ID'.";
        hazards.raise(Hazard.CONTROLLER_SUPERSEDED, "controller", text);
    }

    /// Whether a status goes to the former voters now.
    boolean isDue(MemberState state, long nowNanos, long nowMs) {
        MetadataRecovery last = recovery();
        long interval = last.unfinished() ? UNFINISHED_INTERVAL_NANOS : FINISHED_INTERVAL_NANOS;
        // Until its log is applied, a restarted controller does not know whether a broker has joined.
        boolean mayProbe = !superseded && state.applied().term() == state.currentTerm();
        if (!state.leading()
                || (isTentative(state) && !mayProbe)
                || nowNanos - notifiedNanos < interval
                || (!last.unfinished() && nowMs - last.timestampMs() > NOTIFY_MS)) {
            return false;
        }
        notifiedNanos = nowNanos;
        return true;
    }

    /// Where the former voters were, except where this quorum's are.
    List<PeerAddress> formerVoters(MemberState state, @Nullable PeerAddress own) {
        return recovery().formerControllers().stream()
                .map(endpoint -> new PeerAddress(endpoint.getHost(), endpoint.getPort()))
                .filter(address -> !address.equals(own) && !state.others().contains(address))
                .toList();
    }

    boolean isRecoveryUnfinished() {
        return recovery().unfinished();
    }

    private MetadataRecovery recovery() {
        return image.get().history().recovery();
    }
}
