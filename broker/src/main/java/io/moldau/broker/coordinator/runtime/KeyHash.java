package io.moldau.broker.coordinator.runtime;

/// Where in an internal topic the state of a key is.
public final class KeyHash {

    private KeyHash() {}

    /// The partition whose leader coordinates the key. The number of partitions is the topic's own, which cannot change
    /// without moving keys away from their state.
    public static int partitionFor(String key, int partitions) {
        return partitionFor(key, "", partitions);
    }

    /// The same for the key `prefix + suffix`. A string caches its hash, so a long prefix that many keys share is
    /// read only once.
    public static int partitionFor(String prefix, String suffix, int partitions) {
        int hash = prefix.hashCode();
        for (int i = 0; i < suffix.length(); i++) {
            hash = 31 * hash + suffix.charAt(i);
        }
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitions;
    }
}
