package io.moldau.broker.backup;

import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// The cuts of a source that a later backup has found to be from another history than its own. Only a cluster's
/// metadata shows that for certain, and neither a prune nor a restore has it. Each mark is an empty object below
/// `forks/` with the name of the cut, and counts for as long as that cut is stored. Every method blocks.
public record ForkMarks(BackupStore store, String source) {
    private static final String AREA = "forks/";

    /// @param writtenMs by the store's clock
    record Mark(CutName cut, long writtenMs) {}

    public void add(CutName cut) throws StoreException {
        store.objects().put(AREA + cut.path(), new byte[0]);
    }

    /// The marks of these cuts, newest cut first.
    List<Mark> of(List<CutName> cuts, Consumer<String> warnings) throws StoreException {
        Set<CutName> stored = new HashSet<>(cuts);
        return read(warnings).stream()
                .filter(mark -> stored.contains(mark.cut()))
                .toList();
    }

    /// A failure is only a warning, because an unused mark has no effect.
    public void deleteUnused(Consumer<String> warnings) {
        try {
            // A mark is written after the cut that it names, so the marks are listed first.
            List<Mark> marks = read(_ -> {});
            Set<CutName> stored =
                    marks.isEmpty() ? Set.of() : new HashSet<>(store.names(BackupStore.CUTS, source + "/"));
            List<String> unused = marks.stream()
                    .filter(mark -> !stored.contains(mark.cut()))
                    .map(mark -> AREA + mark.cut().path())
                    .toList();
            if (!unused.isEmpty()) {
                store.objects().delete(unused);
            }
        } catch (StoreException e) {
            warnings.accept("unused objects stay below '" + AREA + "'. Allow this command to delete them. Cause: "
                    + e.getMessage());
        }
    }

    /// Empty if a bucket policy does not allow the prefix, which must not prevent a restore.
    private List<Mark> read(Consumer<String> warnings) throws StoreException {
        var marks = new ArrayList<Mark>();
        try {
            store.objects().forEach(AREA + source + "/", entry -> {
                if (CutName.parse(entry.key().substring(AREA.length())) instanceof CutName cut) {
                    marks.add(new Mark(cut, entry.modifiedMs()));
                }
            });
        } catch (StoreException e) {
            if (e.kind() != Kind.DENIED) {
                throw e;
            }
            warnings.accept("cannot list '" + AREA + "', so the cuts of a copy of the cluster may be taken for the"
                    + " original's. Allow these credentials to list that prefix. Cause: " + e.getMessage());
        }
        return marks;
    }
}
