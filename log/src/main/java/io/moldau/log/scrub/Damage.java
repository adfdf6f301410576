package io.moldau.log.scrub;

import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.DiskException;

/// Bytes of a segment file that are not what was written, between the last sound batch before them and the first one
/// behind.
///
/// @param segment base offset of the segment
/// @param fromOffset the records from here
/// @param toOffset up to here, exclusive, may be lost on this node; the same as `fromOffset` if only an index is
/// damaged
/// @param what is wrong, with the file and the place in it
/// @param hopeless whether nobody was found who has them sound, at the last try
public record Damage(
        long segment, int fromPosition, int toPosition, long fromOffset, long toOffset, String what, boolean hopeless) {

    /// All records are there; the segment is written anew for the sake of its other files.
    public static Damage ofIndex(long segment, String what) {
        return new Damage(segment, 0, 0, segment, segment, what, false);
    }

    public boolean holds(long offset) {
        return fromOffset <= offset && offset < toOffset;
    }

    /// Whether records are missing, and not only the way to them.
    public boolean ofRecords() {
        return toPosition > fromPosition;
    }

    /// Whether it names the segment's transaction index. Unlike the other indexes, reads cannot do without that one.
    public boolean ofTransactionIndex() {
        return !ofRecords() && what.contains(SegmentFiles.name(segment, SegmentFiles.TRANSACTION_INDEX));
    }

    /// A read error in a segment or its indexes. The repair finds out whether records are affected.
    public static Damage ofReadError(long segment, DiskException cause) {
        return ofIndex(segment, String.valueOf(cause.getMessage()));
    }

    /// For a range below the log start. No reader needs it, and a rewrite of the segment drops it.
    public static Damage ofDeletedRecords(long segment, String what) {
        return ofIndex(segment, what);
    }

    public Damage withHopeless(boolean isHopeless) {
        return new Damage(segment, fromPosition, toPosition, fromOffset, toOffset, what, isHopeless);
    }
}
