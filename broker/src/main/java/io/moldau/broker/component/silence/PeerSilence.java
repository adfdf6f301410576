package io.moldau.broker.component.silence;

/// For how long one replication peer has been silent. A late fetch alone proves little, since a large response can
/// be slow, so a quiet peer is probed on another connection and counts as silent only if that fails too.
///
/// Pure: time passes by [#tick]. Owned by [SilenceComponent].
final class PeerSilence {

    static final long TICK_MS = 250;

    /// Longer than an idle replica fetch waits at its leader by default.
    private static final long PROBE_AFTER_MS = 750;

    /// A peer that responds to probes but has not replicated for this long shares no partition with this broker.
    private static final long UNUSED_MS = 10_000;

    private final long brokerEpoch;
    private boolean replicating;
    private boolean probing;
    private long silentMs;
    private long unusedMs;

    PeerSilence(long brokerEpoch) {
        this.brokerEpoch = brokerEpoch;
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    long silentMs() {
        return silentMs;
    }

    /// Whether a probe has been without a response since an earlier tick.
    boolean isSuspect() {
        return silentMs > PROBE_AFTER_MS;
    }

    /// Whether silence leads to a probe.
    boolean isProbed() {
        return replicating;
    }

    /// When the next tick is needed. Nothing can happen before a probe is due.
    long nextTickMs() {
        return silentMs < PROBE_AFTER_MS ? PROBE_AFTER_MS - silentMs : TICK_MS;
    }

    /// Returns whether to send a probe now; its end must be passed to [#probed].
    ///
    /// @param plannedMs how long after the last one this tick was due
    /// @param heardAgoMs negative if the peer was not heard since the last tick
    boolean tick(long elapsedMs, long plannedMs, long heardAgoMs) {
        // A late tick means that this process was paused or starved, which says nothing about the peer.
        long counted = elapsedMs > plannedMs + TICK_MS ? 0 : elapsedMs;
        if (heardAgoMs >= 0) {
            replicating = true;
            silentMs = 0;
            unusedMs = 0;
            counted = Math.min(counted, heardAgoMs);
        }
        if (replicating) {
            // A pause can hide in a long sleep, so only the time after a probe can make a peer silent.
            silentMs = silentMs < PROBE_AFTER_MS ? Math.min(PROBE_AFTER_MS, silentMs + counted) : silentMs + counted;
            unusedMs += counted;
        }
        boolean due = !probing && silentMs >= PROBE_AFTER_MS;
        probing |= due;
        return due;
    }

    void probed(boolean responded) {
        probing = false;
        if (responded) {
            silentMs = 0;
            replicating &= unusedMs < UNUSED_MS;
        }
    }
}
