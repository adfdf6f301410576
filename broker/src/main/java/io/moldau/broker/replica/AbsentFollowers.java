package io.moldau.broker.replica;

import io.moldau.metadata.partition.AbsentReplica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// Decides which followers a leader lists as [absent][AbsentReplica], so that an election need not wait for them.
///
/// A follower gets no records from the moment it is proposed until the metadata has a later partition epoch without
/// it. A response of the controller is not enough, since an earlier attempt can still arrive.
///
/// Pure; owned by the partition's mailbox.
final class AbsentFollowers {

    /// The delay for a follower that is not to be listed.
    static final long NEVER = -1;

    /// For a broker that has failed.
    static final long SHORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// For one that is probably restarting, or is fenced and still fetches: listing takes two changes of the metadata.
    static final long LONG_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// A fenced follower of an idle partition fetches it only after each listing, so each return doubles the delay.
    private static final int MAX_DOUBLINGS = 16;

    private List<AbsentReplica> listed = List.of();
    private int partitionEpoch = -1;
    private volatile Set<Integer> withheld = Set.of();

    /// Whether the follower must not be sent records. Any thread.
    boolean withholds(int brokerId) {
        Set<Integer> now = withheld;
        return !now.isEmpty() && now.contains(brokerId);
    }

    /// The metadata has this list.
    void onRegistration(int newPartitionEpoch, List<AbsentReplica> absent) {
        if (newPartitionEpoch > partitionEpoch) {
            partitionEpoch = newPartitionEpoch;
            listed = absent;
            withheld = Set.copyOf(absent.stream().map(AbsentReplica::brokerId).toList());
        }
    }

    void onFetch(FollowerPosition follower, long nowNanos) {
        boolean returns = withholds(follower.brokerId());
        if (returns && !follower.returned && follower.returns < MAX_DOUBLINGS) {
            follower.returns++;
        }
        follower.returned = returns;
        follower.absentAtNanos = nowNanos + (LONG_DELAY_NANOS << follower.returns);
    }

    /// The list to propose, null if the metadata has it already or is behind the leader's partition epoch.
    ///
    /// @param delayNanos by broker: for how long it has to be down, or [#NEVER] if it is up
    /// @param here by broker: its entry at the current end of the log
    @Nullable
    List<AbsentReplica> propose(
            int leadersPartitionEpoch,
            FollowerPosition[] followers,
            long nowNanos,
            IntToLongFunction delayNanos,
            IntFunction<AbsentReplica> here) {
        if (leadersPartitionEpoch != partitionEpoch) {
            return null;
        }
        var wanted = new ArrayList<AbsentReplica>(0);
        var ids = new HashSet<Integer>();
        for (FollowerPosition follower : followers) {
            int id = follower.brokerId();
            follower.returned &= withholds(id);
            boolean due = isDue(follower, follower.counts ? NEVER : delayNanos.applyAsLong(id), nowNanos);
            if (withholds(id) ? !follower.returned : due) {
                ids.add(id);
                wanted.add(listed.stream()
                        .filter(it -> it.brokerId() == id)
                        .findFirst()
                        .orElseGet(() -> here.apply(id)));
            }
        }
        if (ids.equals(withheld) && listed.containsAll(wanted)) {
            return null;
        }
        ids.addAll(withheld);
        withheld = Set.copyOf(ids);
        return List.copyOf(wanted);
    }

    private static boolean isDue(FollowerPosition follower, long delayNanos, long nowNanos) {
        if (!follower.down) {
            follower.absentAtNanos = nowNanos + delayNanos;
        }
        follower.down = delayNanos != NEVER;
        return follower.down && nowNanos - follower.absentAtNanos >= 0;
    }
}
