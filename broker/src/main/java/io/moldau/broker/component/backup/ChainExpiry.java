package io.moldau.broker.component.backup;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedRange;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a compacted chain knows of the tombstones that its log has dropped. It is a mark in the names of the chain's
/// pieces, which every release reads as plain names.
///
/// @param below the log's [io.moldau.log.PartitionLog#expiredBelow] when the chain began, so the chain has no value
///     that a tombstone below it deletes; -1 if unknown
record ChainExpiry(long below) {
    static final ChainExpiry UNKNOWN = new ChainExpiry(-1);

    private static final Pattern MARK = Pattern.compile("-x(\\d{1,18})-");

    /// A log can drop tombstones in every compaction, and a whole copy each time would cost too much.
    private static final long CHECK_INTERVAL_MS = TimeUnit.DAYS.toMillis(1);

    /// Below level 6, a broker may run a release that drops tombstones without recording it.
    static ChainExpiry ofNewChain(MoldauVersion level, long reportedBelow) {
        return level.isAtLeast(MoldauVersion.LEVEL_6) ? new ChainExpiry(reportedBelow) : UNKNOWN;
    }

    static ChainExpiry of(SavedChain chain) {
        List<SavedRange> pieces = chain.getNewest().getPiecesList();
        Matcher mark = MARK.matcher(pieces.isEmpty() ? "" : pieces.getLast().getName());
        return mark.find() ? new ChainExpiry(Long.parseLong(mark.group(1))) : UNKNOWN;
    }

    /// Whether the leader must show that it has erased no key since the chain began.
    static boolean isCheckDue(long previousCutMs, long cutMs) {
        return previousCutMs / CHECK_INTERVAL_MS != cutMs / CHECK_INTERVAL_MS;
    }

    String mark() {
        return below < 0 ? "" : "-x" + below;
    }

    /// Whether the chain may continue over offsets that compaction has removed. A leader reports nothing if it has
    /// dropped no tombstone there, which is evidence only if all leaders since the chain began have kept a record.
    ///
    /// @param reportedBelow by the fetches from the chain's end on; 0 for no report
    boolean allowsRemovedOffsets(long reportedBelow) {
        return below >= 0 && reportedBelow == 0;
    }
}
