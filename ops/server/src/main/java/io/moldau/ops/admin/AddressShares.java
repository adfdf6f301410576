package io.moldau.ops.admin;

import java.util.HashMap;
import java.util.Map;

/// Counts the requests in progress by address, so that one client's waiting requests cannot occupy every connection.
/// Guarded by its own monitor; has an entry only while an address has a request.
final class AddressShares {

    private final int maxPerAddress;
    private final Map<String, Integer> inProgress = new HashMap<>();

    AddressShares(int maxPerAddress) {
        this.maxPerAddress = maxPerAddress;
    }

    synchronized boolean tryEnter(String address) {
        int now = inProgress.getOrDefault(address, 0);
        if (now >= maxPerAddress) {
            return false;
        }
        inProgress.put(address, now + 1);
        return true;
    }

    synchronized void leave(String address) {
        inProgress.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
    }
}
