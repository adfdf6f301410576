package io.moldau.broker.backup;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A part of a listing that fits into memory. Successive ranges cover every key once, also those of missing objects.
///
/// @param after the end of the previous range; empty in the first
/// @param end its last key; null in the last range
/// @param sizes of its objects, by key
record ListedRange(String after, @Nullable String end, Map<String, Long> sizes) {

    static ListedRange list(ObjectStore objects, String prefix, String after, int maxObjects) throws StoreException {
        Map<String, Long> sizes = new TreeMap<>();
        String end = after;
        while (sizes.size() < maxObjects) {
            int limit = Math.min(objects.pageSize(), maxObjects - sizes.size());
            List<ObjectStore.Entry> page = objects.list(prefix, end, limit);
            for (ObjectStore.Entry entry : page) {
                // An object outside its range would be deleted without a look at its partition's chains.
                if (entry.key().compareTo(end) <= 0) {
                    throw new StoreException(
                            StoreException.Kind.MISCONFIGURED,
                            objects.location() + " lists '" + entry.key() + "' after '" + end
                                    + "'. Backups need a store that lists its keys in order.");
                }
                end = entry.key();
                sizes.put(end, entry.size());
            }
            if (page.size() < limit) {
                return new ListedRange(after, null, sizes);
            }
        }
        return new ListedRange(after, end, sizes);
    }

    boolean isWholeListing() {
        return after.isEmpty() && end == null;
    }

    boolean covers(String key) {
        return key.compareTo(after) > 0 && (end == null || key.compareTo(end) <= 0);
    }

    /// Whether it may cover a key with this prefix.
    boolean overlaps(String prefix) {
        return covers(prefix) || after.startsWith(prefix);
    }
}
