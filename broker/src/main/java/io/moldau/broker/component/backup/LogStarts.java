package io.moldau.broker.component.backup;

import io.moldau.broker.component.backup.CutAttempt.Key;
import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What a backup concludes from log starts that retention or DeleteRecords has moved: the order of its copies, and
/// what it has missed. Owned by the steps of its run.
final class LogStarts {
    /// Compaction stays paused while the urgent partitions are copied.
    static final long MAX_URGENT_BYTES = 1L << 30;

    /// Why a partition may lose records before its turn, most pressing first.
    private enum Risk {
        /// Its coordinator deletes records regularly, and it may have no gap.
        SHARE_STATE,
        /// Its start has passed a copy, in this run or in the previous cut.
        OVERTAKEN,
        /// All that the previous cut has of it is deleted, so the next deletion takes records without a copy.
        EXPOSED,
        NONE
    }

    private final Map<Key, Long> previousEnds = new HashMap<>();
    private final Set<Key> overtaken = new HashSet<>();

    /// @param previous the newest cut, empty if there is none. Not a checkpoint, which nobody can restore
    LogStarts(SavedCut previous) {
        for (SavedChain chain : previous.getChainsList()) {
            var key = new Key(chain.getTopicId(), chain.getPartition());
            previousEnds.put(key, chain.getEndOffset());
            if (chain.getCompleteMs() == 0) {
                overtaken.add(key);
            }
        }
    }

    /// A coordinator deletes records once later ones replace them, and those may lie beyond the cut.
    static boolean allowsGap(Target target) {
        return !TopicNames.isInternal(target.topic());
    }

    void noteOvertaken(Target target) {
        overtaken.add(target.key());
    }

    /// By risk, then the smallest first, since they delay the others least.
    List<Target> inCopyOrder(List<Target> targets) {
        return targets.stream()
                .sorted(Comparator.comparing(this::risk)
                        .thenComparingLong(target -> target.offsets().getLogBytes()))
                .toList();
    }

    /// Those to copy even before the compacted topics, in order.
    List<Target> urgent(List<Target> targets) {
        var urgent = new ArrayList<Target>();
        long bytes = 0;
        for (Target target : inCopyOrder(targets)) {
            Risk risk = risk(target);
            if (risk == Risk.SHARE_STATE) {
                urgent.add(target);
            } else if (risk != Risk.NONE && bytes + target.offsets().getLogBytes() <= MAX_URGENT_BYTES) {
                urgent.add(target);
                bytes += target.offsets().getLogBytes();
            }
        }
        return urgent;
    }

    /// The offsets before the chain's start that no cut has. Coordinators lose nothing by what they delete.
    long missedOffsets(Target target, SavedChain chain) {
        return allowsGap(target) ? Math.max(0, chain.getStartOffset() - previousEnd(target)) : 0;
    }

    private Risk risk(Target target) {
        if (target.topic().equals(ShareStateTopic.NAME)) {
            return Risk.SHARE_STATE;
        }
        if (overtaken.contains(target.key())) {
            return Risk.OVERTAKEN;
        }
        long start = target.offsets().getStartOffset();
        return start > 0 && start >= previousEnd(target) ? Risk.EXPOSED : Risk.NONE;
    }

    private long previousEnd(Target target) {
        return previousEnds.getOrDefault(target.key(), 0L);
    }
}
