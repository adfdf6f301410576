package io.moldau.broker.component.backup;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Shares the result of a scan of a volume's replicas among the lanes of a restore, which poll far more often than a
/// broker with many partitions can scan. Thread-safe.
final class VolumeScans<T> {
    static final long VALID_MS = 500;

    private record Scan<T>(T result, long atMs) {}

    private final Map<String, Scan<T>> scans = new HashMap<>();

    /// @param nowMs by the monotonic clock
    synchronized T get(String volume, long nowMs, Supplier<T> scanner) {
        Scan<T> scan = scans.get(volume);
        if (scan == null || nowMs - scan.atMs() >= VALID_MS) {
            scan = new Scan<>(scanner.get(), nowMs);
            scans.put(volume, scan);
        }
        return scan.result();
    }
}
