package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The folder of a log that could not be opened, while its replica is copied again. If the source of that copy is lost,
/// the folder may hold the only copy of records. Its name has the fields that its files lack, so they survive a
/// restart and need no space on a full disk.
///
/// @param topicId [Uuid#ZERO] if the folder has none
/// @param leaderEpoch of the log's last committed record, -1 if unknown
/// @param highWatermark of the log when it was set aside
public record CorruptLog(
        Path path, TopicPartition partition, Uuid topicId, long setAsideMs, int leaderEpoch, long highWatermark) {

    private static final Pattern NAME =
            Pattern.compile("(.+)-(\\d{1,9})\\.corrupt([0-9a-f]{16})([0-9a-f]{8})([0-9a-f]{16})-stray");

    /// Whether the new log has every record that was committed in this one, or has deleted it by retention. Records of
    /// another epoch at these offsets are other records.
    public boolean isContainedIn(PartitionLog log) {
        return log.view().localLogStartOffset() >= highWatermark || hasCopied(log, highWatermark - 1, leaderEpoch);
    }

    /// Whether a follower that ended with this record would have nothing to truncate for that log, which therefore has
    /// it and all before it, or has compacted them.
    static boolean hasCopied(PartitionLog log, long offset, int epoch) {
        var end = log.leaderEpochs().endOffsetFor(epoch, log.logEndOffset());
        return end.leaderEpoch() == epoch && end.offset() > offset;
    }

    static String name(TopicPartition partition, long nowMs, int leaderEpoch, long highWatermark) {
        var hex = HexFormat.of();
        return FolderNames.named(
                partition,
                "corrupt" + hex.toHexDigits(nowMs) + hex.toHexDigits(leaderEpoch) + hex.toHexDigits(highWatermark),
                "-stray");
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /// Null for any other folder. A topic name that was shortened to fit yields a partition that does not exist.
    static @Nullable CorruptLog read(LogStorage storage, Path path) throws IOException {
        var name = NAME.matcher(String.valueOf(path.getFileName()));
        return name.matches()
                ? new CorruptLog(
                        path,
                        new TopicPartition(name.group(1), Integer.parseInt(name.group(2))),
                        PartitionMetadataFile.read(storage, path),
                        HexFormat.fromHexDigitsToLong(name.group(3)),
                        HexFormat.fromHexDigits(name.group(4)),
                        HexFormat.fromHexDigitsToLong(name.group(5)))
                : null;
    }
}
