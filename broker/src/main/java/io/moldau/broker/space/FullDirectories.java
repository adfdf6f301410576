package io.moldau.broker.space;

import io.moldau.log.space.SpaceLevel;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Which log directories the controller is to take for full, so that others lead what is there. One is at once; it has
/// room again when it had some for a while. Two disks that fill and empty in turns would otherwise hand their leaders
/// to and fro as fast. Single-threaded.
final class FullDirectories {

    /// With the time the controller takes, still less than the ten seconds that writes are without a leader with room.
    static final long ROOM_LASTS_MS = 5_000;

    private final Map<Path, Long> lastFullMs = new LinkedHashMap<>();

    /// @param levels what each directory has now
    /// @return those that count as full
    Set<Path> look(Map<Path, SpaceLevel> levels, long nowMs) {
        levels.forEach((path, level) -> {
            if (level == SpaceLevel.FULL) {
                lastFullMs.put(path, nowMs);
            }
        });
        lastFullMs.values().removeIf(last -> nowMs - last >= ROOM_LASTS_MS);
        return Set.copyOf(lastFullMs.keySet());
    }
}
