package io.moldau.broker.backup;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The retention with which a source was last pruned by itself. A prune of several sources may be the job of any of
/// their clusters, so it must not shorten the history of another. Stored as the name of an empty object,
/// `retention/SOURCE/MILLISECONDS`.
record SourceRetention(ObjectStore objects, String source) {

    /// The retention for a prune that did not name this source; empty if it must leave the source alone.
    OptionalLong amongSeveral(long requestedMs, Consumer<String> notes) throws StoreException {
        OptionalLong storedMs = keys().stream()
                .mapToLong(key -> Long.parseLong(key.substring(prefix().length())))
                .max();
        if (storedMs.isEmpty()) {
            notes.accept("warning: source " + source
                    + " is skipped, since its retention is unknown. Prune it once with --source.");
            return storedMs;
        }
        if (storedMs.getAsLong() > requestedMs) {
            notes.accept("Source " + source + " keeps --keep-days " + TimeUnit.MILLISECONDS.toDays(storedMs.getAsLong())
                    + " of an earlier prune. Name it with --source to keep less.");
            return storedMs;
        }
        return OptionalLong.of(requestedMs);
    }

    /// Ignores 0, which erases data once and is no schedule.
    void store(long retentionMs, Consumer<String> notes) {
        try {
            if (retentionMs > 0) {
                write(retentionMs);
            }
        } catch (StoreException e) {
            // A prune has to work on a full store, and with the right to delete alone.
            notes.accept("warning: cannot store the retention of source " + source + ": " + e.getMessage());
        }
    }

    private void write(long retentionMs) throws StoreException {
        String key = prefix() + retentionMs;
        List<String> stored = keys();
        if (!stored.contains(key)) {
            objects.put(key, new byte[0]);
        }
        objects.delete(stored.stream().filter(other -> !other.equals(key)).toList());
    }

    private List<String> keys() throws StoreException {
        return objects.list(prefix(), "", ObjectStore.MAX_KEYS).stream()
                .map(ObjectStore.Entry::key)
                .filter(key -> key.substring(prefix().length()).matches("\\d{1,18}"))
                .toList();
    }

    private String prefix() {
        return "retention/" + source + "/";
    }
}
