package io.moldau.broker.component.backup;

import io.moldau.broker.component.backup.CutAttempt.Key;
import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedStalePartition;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides when a backup stops waiting for a partition, and stores its cut with that partition stale. Pure; owned by
/// the steps of its run.
///
/// A failure counts only within its leader epoch, so elections do not add up to a stale partition.
final class PartitionFaults {
    enum Stage {
        OFFSETS,
        COPY
    }

    /// Attempts can be long, so the time alone would let two unrelated failures suffice.
    private static final int MIN_FAILURES = 3;

    /// A partition that fails under one leader after another must not hold up the backup either.
    private static final int MAX_ELECTIONS = 5;

    private static final long MAX_PAUSE_MS = 4_000;

    private record Subject(Stage stage, Key key) {}

    private record Fault(int leaderEpoch, long sinceMs, int failures, int elections) {}

    private final boolean allowsStale;
    private final long patienceMs;
    private final Map<Subject, Fault> faults = new HashMap<>();
    private final Map<Key, SavedStalePartition> stale = new HashMap<>();

    /// The leader epochs in which the previous cut has already waited.
    private final Map<Key, Integer> awaitedBefore = new HashMap<>();

    /// Of the current attempt: whether any partition failed, and the failure to report.
    private boolean anyFailed;

    private @Nullable String awaited;
    private long pauseMs;

    /// @param patienceMs longer than the replacement of a failed leader takes
    PartitionFaults(boolean allowsStale, long patienceMs) {
        this.allowsStale = allowsStale;
        this.patienceMs = patienceMs;
    }

    boolean allowsStale() {
        return allowsStale;
    }

    void continueFrom(SavedCut previous) {
        previous.getStaleList()
                .forEach(it -> awaitedBefore.put(new Key(it.getTopicId(), it.getPartition()), it.getLeaderEpoch()));
    }

    void beginAttempt() {
        anyFailed = false;
        awaited = null;
        pauseMs = 0;
    }

    /// @param nowMs by the monotonic clock
    void failed(Stage stage, Target target, String cause, long nowMs) {
        int epoch = target.offsets().getLeaderEpoch();
        Fault fault = faults.merge(
                new Subject(stage, target.key()), new Fault(epoch, nowMs, 1, 0), PartitionFaults::continued);
        long lastedMs = nowMs - fault.sinceMs();
        boolean lasting = (fault.failures() >= MIN_FAILURES && lastedMs >= patienceMs)
                || Integer.valueOf(epoch).equals(awaitedBefore.get(target.key()));
        anyFailed = true;
        if (allowsStale && lasting) {
            stale.put(
                    target.key(),
                    SavedStalePartition.newBuilder()
                            .setTopicId(target.key().topicId())
                            .setPartition(target.key().partition())
                            .setLeaderEpoch(epoch)
                            .setCause(cause)
                            .build());
            return;
        }
        pauseMs = Math.max(pauseMs, Math.min(lastedMs, MAX_PAUSE_MS));
        // An internal topic is reported first, since no exclusion helps then.
        if (TopicNames.isInternal(target.topic())) {
            awaited = cause;
        } else if (awaited == null) {
            awaited = allowsStale ? cause : cause + remedy(target.topic());
        }
    }

    private static Fault continued(Fault before, Fault now) {
        return before.leaderEpoch() != now.leaderEpoch() && before.elections() < MAX_ELECTIONS
                ? new Fault(now.leaderEpoch(), now.sinceMs(), 1, before.elections() + 1)
                : new Fault(now.leaderEpoch(), before.sinceMs(), before.failures() + 1, before.elections());
    }

    /// The stage has succeeded or made progress.
    void passed(Stage stage, Target target) {
        faults.remove(new Subject(stage, target.key()));
    }

    /// Null unless the backup has stopped waiting for the partition. It does not try that one again.
    @Nullable
    SavedStalePartition stale(Target target) {
        return stale.get(target.key());
    }

    /// Fails the attempt if a partition has failed in it, and may still recover.
    void requireNoneAwaited() {
        if (awaited != null) {
            throw Steps.passing(awaited);
        }
    }

    /// Whether the current attempt has brought a partition closer to being stale, which is progress.
    boolean isCountingDown() {
        return allowsStale && anyFailed;
    }

    /// Grows with the age of a fault, because each attempt holds up transactions and may repeat uploads.
    long pauseMs() {
        return allowsStale ? pauseMs : 0;
    }

    private static String remedy(String topic) {
        return " If that lasts, back up the other topics without it: 'moldau configs set topic " + topic + " "
                + TopicConfigKeys.BACKUP_EXCLUDE.name()
                + "=true', and unset that when the topic is back. Suspend 'backup prune' first if older cuts may be its only copy.";
    }
}
