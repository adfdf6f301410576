package io.moldau.broker.backup;

import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Chooses the source of a prune that names none. A drill has production's settings and so its prune job, so access
/// to the store gives no right to delete. Pure.
///
/// @param cuts all in the store, newest first within each source
public record PruneOwnership(List<CutName> cuts, SourceLineage lineage) {
    public static PruneOwnership read(BackupStore store) throws StoreException {
        return new PruneOwnership(store.requireCuts(""), SourceLineage.read(store.objects()));
    }

    /// @param own the source of the cluster that the prune belongs to; empty if that is unknown
    /// @return empty if the prune owns no cuts, and no cut has expired
    /// @throws StoreException if it owns none and some have expired: a job must not succeed while the store grows
    public Optional<String> choose(Optional<String> own, long sinceMs, Consumer<String> notes) throws StoreException {
        Map<String, List<CutName>> sources =
                cuts.stream().collect(Collectors.groupingBy(CutName::source, TreeMap::new, Collectors.toList()));
        var clusters = new TreeSet<>(sources.keySet());
        // A drill has a link from the start of its restore, long before its first cut.
        lineage.links().forEach(link -> clusters.add(link.source()));
        Optional<String> chosen = own.or(() -> clusters.size() == 1 ? Optional.of(clusters.first()) : Optional.empty())
                .filter(sources::containsKey);
        List<String> expired = sources.entrySet().stream()
                .filter(source ->
                        !BackupPruning.expired(source.getValue(), sinceMs).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (chosen.isPresent()) {
            expired.stream()
                    .filter(source -> !source.equals(chosen.get()))
                    .forEach(source -> notes.accept("Source " + source + " is another cluster's, and keeps its cuts."
                            + " If that cluster is gone, prune it with --source."));
            return chosen;
        }
        String reason = own.map(source -> "this cluster, source " + source + ", has no backup in the store. Name"
                        + " another source with --source.")
                .orElseGet(() -> "several clusters have used the store (" + String.join(", ", clusters)
                        + "), and any of them may run this command. Identify yours with --node, with --config on one of"
                        + " its nodes, or with --source.");
        if (!expired.isEmpty()) {
            throw new StoreException(Kind.MISCONFIGURED, "Nothing was pruned: " + reason);
        }
        notes.accept("warning: this prune fails once a cut has expired, because " + reason);
        return Optional.empty();
    }
}
