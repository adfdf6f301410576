package io.moldau.broker.component.tier;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.op.CommitTier;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionHistory;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a partition has uploaded under a pointer that older metadata lacks entirely. It is reported and never served:
/// DeleteRecords leaves no trace below the local start, so nothing shows that these records should still exist.
///
/// @param prefix of the partition, possibly under a store id that the metadata lacks too
/// @param manifest the name of the newest one
/// @param offsets null if that manifest, or the index of its first piece, is unreadable
record LostTier(String prefix, String manifest, @Nullable Offsets offsets) {

    /// @param end exclusive
    record Offsets(long start, long end) {}

    /// The pointer precedes the first object, so manifests of an earlier leader epoch than this belong to another
    /// pointer. 0 if the metadata shows that the store has none.
    static int epochLimit(@Nullable TierPointer tier, int leaderEpoch, boolean isRecovered) {
        int epoch = tier == null ? leaderEpoch : CommitTier.firstEpochOf(tier);
        // A restore from a backup skips epochs too, but founds another cluster.
        boolean followsOlderMetadata = isRecovered || EpochGenerations.differ(0, epoch);
        return followsOlderMetadata && epoch >= EpochGenerations.MIN_SKIP ? epoch : 0;
    }

    /// Which objects this cluster wrote for the partition before the [#epochLimit]. Those of a lost partition of the
    /// same number are not this log's.
    static Predicate<String> names(
            Uuid incarnation, List<Uuid> predecessors, PartitionHistory history, int epochLimit) {
        return name -> TierNames.predatesRestore(name, incarnation, predecessors, epochLimit)
                && !history.isEpochOfLostPartition(TierNames.leaderEpochOf(name));
    }

    /// The cause and the remedy.
    String describe(TopicPartition partition, long logStartOffset, String location) {
        String records = offsets == null ? "records" : "offsets " + offsets.start() + " to " + (offsets.end() - 1);
        String unreadable = offsets == null || logStartOffset > offsets.start()
                ? " Consumers cannot read those below offset "
                        + (offsets == null ? logStartOffset : Math.min(logStartOffset, offsets.end())) + "."
                : "";
        return "The store has " + records + " of " + partition + " in a tier that the metadata lacks, because it was"
                + " recovered or restored from before the first upload." + unreadable
                + " If the partition's replicas were lost too, its log uses these offsets again."
                + " Check the topic's tiering and retention settings. The tier's objects are those in '" + prefix
                + "' of " + location + " whose name has at most " + TierNames.leaderEpochOf(manifest)
                + " between the first two hyphens. Unless another running cluster has written them, move them out of"
                + " the store, which ends this hazard. Then print the .log files with 'moldau log dump --base64', and"
                + " produce again what you need.";
    }
}
