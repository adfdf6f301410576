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
import java.util.function.Predicate;

/// The retentions with which a source is pruned. A snapshot copy of a cluster can look exactly like its restarted
/// original, so its prune must keep what the original's would. Each prune that does not name its source
/// rewrites the empty object `keep-days/SOURCE/DAYS`. Every method blocks.
public record PruneRetentions(ObjectStore objects, String source) {
    private static final String AREA = "keep-days/";

    /// @param usedMs the time of the last prune with it, by the store's clock
    record Retention(int days, long usedMs) {

        /// It lasts until the next run of its job, and no longer: one mistyped prune must not stop all others.
        boolean isInUse(long nowMs) {
            return usedMs > nowMs - CutHistories.RECENT_MS;
        }

        /// @param cuts all of the source, newest first
        Set<CutName> needs(List<CutName> cuts, long nowMs) {
            if (!isInUse(nowMs)) {
                return Set.of();
            }
            Set<CutName> needed = new HashSet<>(cuts);
            BackupPruning.expired(cuts, nowMs - TimeUnit.DAYS.toMillis(days)).forEach(needed::remove);
            return needed;
        }
    }

    /// Also deletes the records that are no longer in use, since copying the store would renew them. A failure is
    /// only a warning, because a prune must be able to free space in a full store.
    public void record(int days, long nowMs, Consumer<String> warnings) {
        try {
            objects.put(prefix() + days, new byte[0]);
            delete(other -> other.days() != days && !other.isInUse(nowMs));
        } catch (StoreException e) {
            warnings.accept("cannot record --keep-days in the store, so the prune of a copy of this cluster may delete"
                    + " cuts earlier. Allow this command to write and delete below '" + AREA + "'. Cause: "
                    + e.getMessage());
        }
    }

    /// For a prune that names its source: the operator has chosen this retention for all cuts. It is not recorded,
    /// because such a prune is not the schedule.
    public void shortenTo(int days, Consumer<String> warnings) {
        try {
            delete(other -> other.days() > days);
        } catch (StoreException e) {
            warnings.accept("a longer --keep-days stays recorded for up to a week. Allow this command to delete below '"
                    + AREA + "'. Cause: " + e.getMessage());
        }
    }

    private void delete(Predicate<Retention> which) throws StoreException {
        // The prune reports a denied listing where it matters.
        List<String> keys = read(_ -> {}).stream()
                .filter(which)
                .map(it -> prefix() + it.days())
                .toList();
        if (!keys.isEmpty()) {
            objects.delete(keys);
        }
    }

    /// Longest first. Empty if a bucket policy does not allow the prefix, which must not stop all prunes.
    List<Retention> read(Consumer<String> warnings) throws StoreException {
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
            warnings.accept(
                    "cannot list '" + AREA + "', so this prune ignores a longer --keep-days of the original, if this"
                            + " cluster is a copy. Allow this command to list that prefix. Cause: " + e.getMessage());
        }
        retentions.sort(Comparator.comparingInt(Retention::days).reversed());
        return retentions;
    }

    private String prefix() {
        return AREA + source + "/";
    }
}
