package io.moldau.metadata.partition;

import io.moldau.metadata.record.PlacedRecord;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.List;

/// Who chose a partition's replicas last, and when. While a reassignment runs, this is its origin.
///
/// @param timeMs by the wall clock; 0 for a manual change that pins nothing
public record Placed(Cause cause, long timeMs) {

    public static final Placed AT_CREATION = new Placed(Cause.CREATION, 0);

    public static Placed from(PlacedRecord record) {
        return new Placed(record.getCause(), record.getTimeMs());
    }

    public PlacedRecord toRecord() {
        return PlacedRecord.newBuilder().setCause(cause).setTimeMs(timeMs).build();
    }

    public boolean byBalancer() {
        return cause != Cause.CREATION && cause != Cause.MANUAL;
    }

    /// Whether a person chose the replicas less than `holdMs` ago.
    public boolean isHeld(long nowMs, long holdMs) {
        return cause == Cause.MANUAL && timeMs != 0 && holdMs > 0 && nowMs - timeMs < holdMs;
    }

    /// The number of replicas that caps `min.insync.replicas`. Those that are being added do not count: a partition
    /// with fewer replicas than the minimum would refuse writes until the copy has caught up. They do count in a
    /// reassignment from before level 2, which has no origin, because older nodes count them.
    public int countedReplicas(List<Integer> replicas, List<Integer> adding) {
        return replicas.size() - (cause == Cause.CREATION ? 0 : adding.size());
    }
}
