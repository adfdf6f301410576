package io.moldau.broker.backup;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The retentions with which a source is pruned. A snapshot copy of a cluster can look exactly like its restarted
/// original, so its prune must keep what the original's would. Each prune rewrites the empty object
/// `keep-days/SOURCE/DAYS`. Every method blocks.
public record PruneRetentions(ObjectStore objects, String source) {
    private static final String AREA = "keep-days/";

    /// @param usedMs the time of the last prune with it, by the store's clock
    record Retention(int days, long usedMs) {

        /// It applies to the cuts of a further week, so that it lasts until the next run of its job. Later cuts are
        /// free of it, or a retention could never be shortened.
        ///
        /// @param cuts all of the source, newest first
        Set<CutName> needs(List<CutName> cuts, long nowMs) {
            long sinceMs = nowMs - TimeUnit.DAYS.toMillis(days);
            long untilMs = usedMs + CutHistories.RECENT_MS;
            if (sinceMs > untilMs) {
                return Set.of();
            }
            Set<CutName> needed = new HashSet<>(cuts);
            BackupPruning.expired(cuts, sinceMs).forEach(needed::remove);
            needed.removeIf(cut -> cut.timeMs() > untilMs);
            return needed;
        }
    }

    /// A failure is only a warning, because a prune must be able to free space in a full store.
    public void record(int days, Consumer<String> warnings) {
        try {
            objects.put(prefix() + days, new byte[0]);
        } catch (StoreException e) {
            warnings.accept("cannot record --keep-days in the store, so the prune of a copy of this cluster may delete"
                    + " cuts earlier. Allow this command to write below '" + AREA + "'. Cause: " + e.getMessage());
        }
    }

    /// For a prune that names its source: the operator has chosen this retention for all cuts.
    public void replaceWith(int days, Consumer<String> warnings) throws StoreException {
        record(days, warnings);
        for (Retention other : read()) {
            if (other.days() != days) {
                objects.delete(List.of(prefix() + other.days()));
            }
        }
    }

    /// Longest first. Empty if a bucket policy does not allow the prefix, which [#record] reports.
    List<Retention> read() throws StoreException {
        var retentions = new ArrayList<Retention>();
        try {
            objects.forEach(prefix(), entry -> {
                String days = entry.key().substring(prefix().length());
                if (days.matches("\\d{1,10}") && Long.parseLong(days) <= Integer.MAX_VALUE) {
                    retentions.add(new Retention(Integer.parseInt(days), entry.modifiedMs()));
                }
            });
        } catch (StoreException e) {
            if (e.kind() != Kind.DENIED) {
                throw e;
            }
        }
        retentions.sort(Comparator.comparingInt(Retention::days).reversed());
        return retentions;
    }

    private String prefix() {
        return AREA + source + "/";
    }
}
