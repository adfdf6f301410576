package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.quorum.admission.Admission.MemberState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// When a controller asks the others for their status: one round at a time, and none while it has a leader and no news.
/// Pure; owned by the admission's thread.
final class SurveySchedule {

    private static final long WAITING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LEADERLESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private boolean asking;
    private boolean requested = true;
    private long endedNanos;

    void request() {
        requested = true;
    }

    /// Whether a round begins now.
    ///
    /// @param state null until the quorum has started
    /// @param fenced a fenced leader stays one until its followers are fenced too, which its status does
    boolean begin(boolean waiting, boolean fenced, @Nullable MemberState state, long nowNanos) {
        long idle = nowNanos - endedNanos;
        boolean wanted = waiting
                ? requested || idle >= WAITING_NANOS
                : state != null && (requested || ((fenced || !state.hasLeader()) && idle >= LEADERLESS_NANOS));
        if (!wanted || asking) {
            return false;
        }
        asking = true;
        requested = false;
        return true;
    }

    void ended(long nowNanos) {
        asking = false;
        endedNanos = nowNanos;
    }

    /// Whether no round is under way or asked for.
    boolean isIdle() {
        return !asking && !requested;
    }
}
