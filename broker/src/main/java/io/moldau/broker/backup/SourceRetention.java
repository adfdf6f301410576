package io.moldau.broker.backup;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import java.util.List;

/// The longest retention that a prune has applied to a source since it was last pruned by itself. A prune of several
/// sources may be the job of any of their clusters, so it must not shorten the history of another. Stored as the name
/// of an empty object, `retention/SOURCE/MILLISECONDS`.
record SourceRetention(ObjectStore objects, String source) {

    /// 0 if none is stored.
    long readMs() throws StoreException {
        return keys().stream()
                .mapToLong(key -> Long.parseLong(key.substring(prefix().length())))
                .max()
                .orElse(0);
    }

    void write(long retentionMs) throws StoreException {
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
