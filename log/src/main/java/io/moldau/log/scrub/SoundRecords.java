package io.moldau.log.scrub;

import io.moldau.log.segment.SegmentedLog;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Another copy of a log's records.
@FunctionalInterface
public interface SoundRecords {

    /// For a log that has no other copy.
    SoundRecords NONE = (log, offset, upTo) -> null;

    /// Some whole, sound batches from the one that holds `offset` on, all below `upTo`; empty if the copy has none
    /// there, as after a compaction. May wait.
    ///
    /// @return null if no copy can be asked, or none reaches that far
    /// @throws io.moldau.common.ApiException if a copy has them, but cannot be used
    @Nullable
    ByteBuffer fetch(SegmentedLog log, long offset, long upTo);

    /// The bytes of the last fetch are no longer needed.
    default void release() {}
}
