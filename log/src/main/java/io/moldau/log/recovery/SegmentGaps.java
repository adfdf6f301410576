package io.moldau.log.recovery;

import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `moldau-gaps` of a partition: up to which offset a gap between two segments is no loss.
///
/// Apache Kafka's compaction leaves such gaps, and ours does not. Only adopted logs that have one get the file.
public final class SegmentGaps {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentGaps.class);
    private static final String FILE_NAME = "moldau-gaps";
    private static final Pattern VERSION = Pattern.compile("version=(\\d{1,9})\n");
    private static final Pattern CONTENT = Pattern.compile("version=1\noffset=(\\d{1,18})\n");

    private SegmentGaps() {}

    /// The base offset of the last segment that follows such a gap; 0 if there is none or the file is corrupt.
    static long read(LogStorage storage, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!storage.exists(file)) {
            return 0;
        }
        var text = new String(storage.readAll(file), StandardCharsets.US_ASCII);
        var content = CONTENT.matcher(text);
        if (content.matches()) {
            return Long.parseLong(content.group(1));
        }
        var version = VERSION.matcher(text);
        if (version.lookingAt()) {
            FileFormat.SEGMENT_GAPS.checkReadable(file, Integer.parseInt(version.group(1)));
        }
        LOG.warn("Ignoring a corrupt file file={}", file);
        return 0;
    }

    /// Whether a gap before the segment with that base offset is no loss.
    public static boolean allowsBefore(LogStorage storage, Path directory, long baseOffset) throws IOException {
        return baseOffset <= read(storage, directory);
    }

    /// From now on only gaps up to the segment with that base offset are no loss. All earlier segments must be fsynced,
    /// because recovery no longer notices that one has lost its end. Durable on return.
    public static void allowUpTo(LogStorage storage, Path directory, long baseOffset) throws IOException {
        byte[] content = ("version=1\noffset=" + baseOffset + "\n").getBytes(StandardCharsets.US_ASCII);
        storage.replace(directory.resolve(FILE_NAME), content, true);
    }

    /// For a log whose segments are copied to another directory. Durable on return.
    public static void copy(LogStorage storage, Path from, Path to) throws IOException {
        long offset = read(storage, from);
        if (offset > 0) {
            allowUpTo(storage, to, offset);
        }
    }
}
