package io.moldau.log.recovery;

import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files in a partition's directory that hold one offset. Most partitions have none of them.
public enum OffsetFile {
    /// See [SegmentGaps].
    GAPS("moldau-gaps"),
    /// An offset above every tombstone and transaction marker that compaction has dropped.
    EXPIRED("moldau-expired");

    private static final Logger LOG = LoggerFactory.getLogger(OffsetFile.class);
    private static final Pattern CONTENT = Pattern.compile("version=1\noffset=(\\d{1,18})\n");

    private final String fileName;

    OffsetFile(String fileName) {
        this.fileName = fileName;
    }

    /// 0 if the file is missing or corrupt. No checksum covers its version, so another version is corrupt too: the
    /// directory's stamp excludes a newer release's files.
    public long read(LogStorage storage, Path directory) throws IOException {
        Path file = directory.resolve(fileName);
        if (!storage.existsOrThrow(file)) {
            return 0;
        }
        var text = new String(storage.readAll(file), StandardCharsets.US_ASCII);
        var content = CONTENT.matcher(text);
        if (content.matches()) {
            return Long.parseLong(content.group(1));
        }
        LOG.warn("Ignoring a corrupt file file={}", file);
        return 0;
    }

    /// Durable on return.
    public void write(LogStorage storage, Path directory, long offset) throws IOException {
        byte[] content = ("version=1\noffset=" + offset + "\n").getBytes(StandardCharsets.US_ASCII);
        storage.replace(directory.resolve(fileName), content, true);
    }

    /// For a log whose segments are copied to another directory. Durable on return.
    public static void copyAll(LogStorage storage, Path from, Path to) throws IOException {
        for (OffsetFile file : values()) {
            long offset = file.read(storage, from);
            if (offset > 0) {
                file.write(storage, to, offset);
            }
        }
    }
}
