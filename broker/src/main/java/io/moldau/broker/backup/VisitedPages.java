package io.moldau.broker.backup;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Successive cuts share most of their pages, so a walk over many cuts reads each page once. Owned by one thread.
final class VisitedPages {
    /// By key, the lowest offset down to which the page and its older ones were followed.
    private final Map<String, Long> offsets = new HashMap<>();

    /// @return whether the page may lead to pieces from `offset` on that no earlier visit has found
    boolean visit(String key, long offset) {
        if (offsets.getOrDefault(key, Long.MAX_VALUE) <= offset) {
            return false;
        }
        offsets.put(key, offset);
        return true;
    }

    Set<String> keys() {
        return offsets.keySet();
    }
}
