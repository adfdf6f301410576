package io.moldau.broker.component.backup;

import io.moldau.broker.component.backup.CutAttempt.Key;
import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedStalePartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Chooses what a cut holds of a stale partition. The newest cut thus always has the last copy, and no prune deletes
/// it. Pure.
final class StaleChains {
    record Choice(SavedChain chain, SavedStalePartition partition) {}

    private final Map<Key, SavedChain> previous = new HashMap<>();
    private final Map<Key, SavedChain> continuable;

    /// @param previous the newest readable cut, empty if there is none
    /// @param full the ticket of the last request for a full backup
    StaleChains(SavedCut previous, long full) {
        previous.getChainsList().forEach(chain -> this.previous.put(Key.of(chain), chain));
        this.continuable = continuable(previous, full);
    }

    /// The chains of a cut or checkpoint that a backup may extend.
    static Map<Key, SavedChain> continuable(SavedCut saved, long full) {
        Map<Key, SavedChain> chains = new LinkedHashMap<>();
        if (saved.getFull() == full) {
            saved.getChainsList().forEach(chain -> chains.put(Key.of(chain), chain));
            saved.getStaleList().stream()
                    .filter(SavedStalePartition::getSuperseded)
                    .forEach(it -> chains.remove(new Key(it.getTopicId(), it.getPartition())));
        }
        return chains;
    }

    /// The chain that reaches further. An interrupted copy of an internal topic is of no use: its coordinator may have
    /// deleted records because of later ones.
    ///
    /// @param target with its offsets, if the leader has reported them
    /// @param copied as far as this backup or an interrupted one got
    Choice choose(Target target, SavedStalePartition stale, @Nullable SavedChain copied) {
        SavedChain before = previous.get(target.key());
        if (copied != null
                && LogStarts.allowsGap(target)
                && (before == null || copied.getEndOffset() >= before.getEndOffset())) {
            return new Choice(withoutDeleted(copied, target), stale);
        }
        if (before == null) {
            return new Choice(empty(target.key()), stale);
        }
        return new Choice(
                withoutDeleted(before, target),
                stale.toBuilder()
                        .setSuperseded(!continuable.containsKey(target.key()))
                        .build());
    }

    /// Replaces the choice if `shared` has all its records and later ones. That chain is from another history's cut,
    /// so it has that cluster's log start, and is not continued.
    static Choice further(Choice choice, Target target, SavedChain shared) {
        SavedChain own = choice.chain();
        boolean dropsRecords =
                own.getEndOffset() > own.getStartOffset() && shared.getStartOffset() > own.getStartOffset();
        return shared.getEndOffset() > own.getEndOffset() && !dropsRecords
                ? new Choice(
                        withoutDeleted(shared, target),
                        choice.partition().toBuilder().setSuperseded(true).build())
                : choice;
    }

    private static SavedChain withoutDeleted(SavedChain chain, Target target) {
        long start = Math.min(target.offsets().getStartOffset(), chain.getEndOffset());
        return LogStarts.allowsGap(target) && start > chain.getStartOffset()
                ? chain.toBuilder().setStartOffset(start).build()
                : chain;
    }

    static SavedChain empty(Key key) {
        return SavedChain.newBuilder()
                .setTopicId(key.topicId())
                .setPartition(key.partition())
                .setLastEpoch(-1)
                .build();
    }
}
