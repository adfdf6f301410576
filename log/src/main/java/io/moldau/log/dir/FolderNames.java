package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The names of a log directory's folders that hold no partition's current log. Pure.
final class FolderNames {

    private static final String DELETE_SUFFIX = "-delete";
    private static final String STRAY_SUFFIX = "-stray";
    private static final String FUTURE_SUFFIX = "-future";
    private static final Pattern FUTURE = Pattern.compile("(.+)-(\\d{1,9})\\.[0-9a-f]{32}" + FUTURE_SUFFIX);

    // Strays in Kafka's eyes, which lets them lie.
    private static final Pattern DAMAGED = Pattern.compile("(.+)\\.(damaged|discarded)([0-9a-f]{16})" + STRAY_SUFFIX);
    private static final long DAMAGED_KEPT_MS = TimeUnit.DAYS.toMillis(7);

    private static final String PENDING_SUFFIX = ".pending" + STRAY_SUFFIX;
    private static final Pattern PENDING_TAIL =
            Pattern.compile("(.+)-(\\d{1,9})\\.tail[0-9a-f]{16}" + Pattern.quote(PENDING_SUFFIX));

    /// The copy of a tail while it is written, when its log still has the original. Any release deletes it at a start.
    static final String UNFINISHED_TAIL = "tail-0.unfinished" + DELETE_SUFFIX;

    private FolderNames() {}

    /// The name a partition's directory gets before it is deleted; never longer than a file name may be.
    static String deletionName(TopicPartition partition, Uuid unique) {
        return uniqueName(partition, unique, DELETE_SUFFIX);
    }

    /// The name of the directory that a partition is copied to which moves here, as Kafka's.
    static String futureName(TopicPartition partition, Uuid unique) {
        var hex = HexFormat.of();
        return partition + "." + hex.toHexDigits(unique.mostSignificantBits())
                + hex.toHexDigits(unique.leastSignificantBits()) + FUTURE_SUFFIX;
    }

    /// Null if it is not a [#futureName].
    static @Nullable TopicPartition partitionOfFuture(String name) {
        var matcher = FUTURE.matcher(name);
        return matcher.matches() ? new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))) : null;
    }

    /// Whether the folder is deleted at [#deleteAtMs].
    static boolean expires(String name) {
        return name.endsWith(DELETE_SUFFIX) || DAMAGED.matcher(name).matches();
    }

    /// The name of a directory that is kept though no partition has it any more. Nothing reads it.
    static String strayName(TopicPartition partition, Uuid unique) {
        return uniqueName(partition, unique, STRAY_SUFFIX);
    }

    /// The name of a directory whose log was damaged and is copied anew.
    static String damagedName(TopicPartition partition, long nowMs) {
        return named(partition, "damaged" + HexFormat.of().toHexDigits(nowMs), STRAY_SUFFIX);
    }

    static String discardedName(TopicPartition partition, long nowMs) {
        return named(partition, "discarded" + HexFormat.of().toHexDigits(nowMs), STRAY_SUFFIX);
    }

    /// For a truncated tail that does not expire.
    static String tailName(TopicPartition partition, long nowMs) {
        return named(partition, "tail" + HexFormat.of().toHexDigits(nowMs), STRAY_SUFFIX);
    }

    /// The same while its log is one of the [IncompleteLogs]. An ordinary stray log for releases without those.
    static String pendingTailName(TopicPartition partition, long nowMs) {
        return named(partition, "tail" + HexFormat.of().toHexDigits(nowMs), PENDING_SUFFIX);
    }

    /// Null if it is not a [#pendingTailName].
    static @Nullable TopicPartition partitionOfPendingTail(String name) {
        var matcher = PENDING_TAIL.matcher(name);
        return matcher.matches() ? new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))) : null;
    }

    /// What a folder with a [#pendingTailName] is renamed to.
    static Path settledTail(Path pending) {
        String name = String.valueOf(pending.getFileName());
        return pending.resolveSibling(name.substring(0, name.length() - PENDING_SUFFIX.length()) + STRAY_SUFFIX);
    }

    /// Copies of corrupt logs and of truncated records have the same suffix, and reports of their own.
    static boolean isStray(String name) {
        return name.endsWith(STRAY_SUFFIX)
                && !DAMAGED.matcher(name).matches()
                && !CorruptLog.isName(name)
                && !TruncatedCopies.isCopy(name);
    }

    static boolean isDamagedCopyOf(Path path, TopicPartition partition) {
        var matcher = DAMAGED.matcher(String.valueOf(path.getFileName()));
        return matcher.matches()
                && matcher.group(1).equals(partition.toString())
                && matcher.group(2).equals("damaged");
    }

    /// When a directory goes that is no partition's any more: at once, unless it was kept because it was damaged.
    static long deleteAtMs(Path path, long nowMs) {
        var matcher = DAMAGED.matcher(String.valueOf(path.getFileName()));
        return matcher.matches() ? HexFormat.fromHexDigitsToLong(matcher.group(3)) + DAMAGED_KEPT_MS : nowMs;
    }

    private static String uniqueName(TopicPartition partition, Uuid unique, String ending) {
        var id = Long.toHexString(unique.mostSignificantBits()) + Long.toHexString(unique.leastSignificantBits());
        return named(partition, id, ending);
    }

    static String named(TopicPartition partition, String id, String ending) {
        var suffix = "-" + partition.partition() + "." + id + ending;
        var topic = partition.topic();
        return topic.substring(0, Math.min(topic.length(), 255 - suffix.length())) + suffix;
    }
}
