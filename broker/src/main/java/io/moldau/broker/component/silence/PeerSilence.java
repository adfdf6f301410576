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

    /// Returns whether to send a probe now; its end must be passed to [#probed].
    boolean tick(long elapsedMs, boolean heard) {
        if (heard) {
            replicating = true;
            silentMs = 0;
            unusedMs = 0;
        } else if (replicating) {
            // A late tick means that this process was paused or starved, which says nothing about the peer.
            long counted = elapsedMs > 2 * TICK_MS ? 0 : elapsedMs;
            silentMs += counted;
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
