package io.moldau.log.space;

/// Where the watermarks of one volume are. Pure.
///
/// A mark counts as passed upwards again only when half as much again is free, so that a volume at a mark does not
/// open and close its topics with every deleted file. [DirectorySpace] exempts a brief shortage.
///
/// @param shortBytes below it space is short
/// @param fullBytes below it the volume counts as full; at most `shortBytes`
/// @param reserveBytes kept in a file that is given up when nothing else is left
public record SpaceMarks(long shortBytes, long fullBytes, long reserveBytes) {

    /// Nothing is refused before the disk refuses it.
    public static final SpaceMarks NONE = new SpaceMarks(0, 0, 0);

    private static final long MIB = 1 << 20;
    private static final long MOST_SHORT = 5 * 1024 * MIB;
    private static final long MOST_FULL = 1024 * MIB;
    private static final long MOST_RESERVE = 8 * MIB;
    private static final long START_BYTES = 256 << 10;
    // Enough for over 100,000 logs. The configured reserve can exceed the disk.
    private static final long MAX_START_BYTES = 64 * MIB;
    // A start writes the directory's checkpoint again. This covers a log with the longest topic name.
    private static final long START_BYTES_PER_LOG = 512;
    // A stop has the journal and a new checkpoint at the same time, and each names every log.
    private static final long STOP_BYTES_PER_LOG = 2 * START_BYTES_PER_LOG;

    /// As configured: -1 takes what suits a volume of that size, 0 does without.
    ///
    /// @param totalBytes of the volume
    public static SpaceMarks of(long shortBytes, long fullBytes, long reserveBytes, long totalBytes) {
        if (totalBytes <= 0) {
            return NONE;
        }
        long full = fullBytes >= 0 ? fullBytes : Math.min(MOST_FULL, totalBytes / 20);
        long first = shortBytes >= 0 ? shortBytes : Math.min(MOST_SHORT, totalBytes / 10);
        long reserve = reserveBytes >= 0 ? reserveBytes : Math.min(MOST_RESERVE, totalBytes / 32);
        return new SpaceMarks(Math.max(first, full), full, reserve);
    }

    /// With a reserve whose last quarter is enough to start and stop that many logs. In whole MiB, so that it seldom
    /// changes.
    SpaceMarks withReserveFor(int logs, long totalBytes) {
        long lastPart = START_BYTES + (START_BYTES_PER_LOG + STOP_BYTES_PER_LOG) * logs;
        long needed = Math.min(4 * Math.ceilDiv(lastPart, MIB) * MIB, totalBytes / 32);
        return new SpaceMarks(shortBytes, fullBytes, Math.max(reserveBytes, needed));
    }

    /// What replication leaves free beside the reserve: followers keep writing between two checks of the disk.
    long replicationMarginBytes() {
        return Math.min(fullBytes, MOST_FULL) / 4;
    }

    /// What commits leave free for the metadata log and restarts.
    long commitMarginBytes() {
        return reserveBytes / 16 * 3;
    }

    /// The same after a start has released the reserve's last part, of which the metadata log has preallocated 1 MiB.
    long commitMarginAfterStartBytes() {
        return Math.max(commitMarginBytes() - MIB, reserveBytes / 16);
    }

    /// The reserve's last part, and the stop's share beside it. Bounded, because the stop writes it to find out.
    long wantedAtStop() {
        return Math.min(reserveBytes / 4, MAX_START_BYTES) + Math.min(reserveBytes / 4, MOST_RESERVE);
    }

    /// How much of the available space a stop keeps for the next start. Only a clean stop keeps replicas eligible after
    /// a reboot, so it gets an eighth, or the space for its checkpoint if the start's fits too.
    long keptForStart(long availableBytes, int logs) {
        long kept = Math.min(
                availableBytes / 8 * 7,
                Math.max(availableBytes - STOP_BYTES_PER_LOG * logs, START_BYTES_PER_LOG * logs));
        return Math.min(kept, reserveBytes / 4);
    }

    /// @param before what it was at the last look
    /// @param freeBytes what is free besides the reserve
    public SpaceLevel next(SpaceLevel before, long freeBytes) {
        if (freeBytes < fullBytes || before == SpaceLevel.FULL && freeBytes < leaving(fullBytes)) {
            return SpaceLevel.FULL;
        }
        if (freeBytes < shortBytes || before != SpaceLevel.AMPLE && freeBytes < leaving(shortBytes)) {
            return SpaceLevel.SHORT;
        }
        return SpaceLevel.AMPLE;
    }

    private static long leaving(long mark) {
        return mark + mark / 2;
    }
}
