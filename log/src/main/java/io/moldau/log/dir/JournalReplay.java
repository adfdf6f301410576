package io.moldau.log.dir;

import static io.moldau.log.dir.JournalFrames.CLEANED;
import static io.moldau.log.dir.JournalFrames.DIRTY;
import static io.moldau.log.dir.JournalFrames.GAPS;
import static io.moldau.log.dir.JournalFrames.HEADER;
import static io.moldau.log.dir.JournalFrames.LOG_START;
import static io.moldau.log.dir.JournalFrames.MAX_FRAME_BYTES;
import static io.moldau.log.dir.JournalFrames.NOT_CLEAN;
import static io.moldau.log.dir.JournalFrames.REMOVED;
import static io.moldau.log.dir.JournalFrames.SEGMENTS;
import static io.moldau.log.dir.JournalFrames.STATE;
import static io.moldau.log.dir.JournalFrames.TRUNCATED;
import static io.moldau.log.dir.JournalFrames.crc;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.disk.FileFormat;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.LogView;
import io.moldau.log.recovery.AbortDigest;
import io.moldau.log.recovery.LogDigest;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the files of a [LogDirJournal] in order into one state. Used by one thread.
final class JournalReplay {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirJournal.class);

    final Map<TopicPartition, RememberedLog> logs = new LinkedHashMap<>();
    // What notes said of where logs begin whose state was not found.
    final Map<TopicPartition, Long> unseenLogStarts = new HashMap<>();
    final String directoryId;
    final String mountId;
    private final Set<TopicPartition> seen = new HashSet<>();
    private final String currentBoot;
    private boolean foreign;
    long generation = -1;
    long markerMs = NOT_CLEAN;
    /// Whether neither a reboot nor another mount can have lost writes that were not fsynced.
    boolean sameMount = true;

    JournalReplay(String currentBoot, String mountId, String directoryId) {
        this.mountId = mountId;
        this.currentBoot = currentBoot;
        this.directoryId = directoryId;
    }

    /// Takes the frames of a file that are sound.
    ///
    /// @return whether all were, and there was a header
    boolean read(Path file, LogStorage storage) throws IOException {
        byte[] content = DerivedFiles.readInLogDir(storage, () -> storage.readAll(file));
        if (content == null) {
            // Only this file can show that records are missing, so an operator decides to do without it.
            throw new IOException("'" + file + "' has a read error. If it persists, move that file out of the log"
                    + " directory: the next start recovers from the partitions' files. Repeat recent DeleteRecords"
                    + " requests afterwards");
        }
        var buffer = ByteBuffer.wrap(content);
        boolean sound = content.length > 0;
        boolean begun = false;
        while (buffer.hasRemaining()) {
            int start = buffer.position();
            int length = frameAt(buffer, start);
            if (length < 0) {
                // Notes behind a damaged one still count: the next frame is where a checksum fits again.
                sound = false;
                buffer.position(start + 1);
                continue;
            }
            byte type = buffer.get(start + 8);
            if (type == HEADER) {
                checkVersion(file, buffer.slice(start + 9, length - 9));
            }
            // Without a header nobody knows whose notes these are.
            begun |= type == HEADER;
            if (begun && !foreign) {
                apply(type, buffer.slice(start + 9, length - 9));
            }
            buffer.position(start + length);
        }
        if (!sound || !begun || foreign) {
            LOG.warn(
                    foreign
                            ? "Ignoring a file that belongs to another log directory file={}"
                            : "The journal of a log directory is truncated or corrupt file={}",
                    file);
        }
        boolean whole = sound && begun && !foreign;
        foreign = false;
        return whole;
    }

    /// A header without a version is of version 1.
    static void checkVersion(Path file, ByteBuffer header) throws NewerFormatException {
        header.getLong();
        text(header);
        header.getLong();
        if (header.hasRemaining()) {
            text(header);
        }
        if (header.remaining() >= Short.BYTES) {
            FileFormat.LOG_JOURNAL.checkReadable(file, Short.toUnsignedInt(header.getShort()));
        }
    }

    /// The length of a sound frame, -1 if none begins there.
    static int frameAt(ByteBuffer buffer, int start) {
        if (buffer.limit() - start < 9) {
            return -1;
        }
        int length = buffer.getInt(start);
        return length >= 5
                        && length <= MAX_FRAME_BYTES
                        && length <= buffer.limit() - start - 4
                        && buffer.getInt(start + 4) == crc(buffer.array(), start + 8, length - 4)
                ? length + 4
                : -1;
    }

    /// Leaves logs to their files of which only notes are left, since what the notes change is
    /// not known.
    void forgetUnseen() {
        for (var log : logs.entrySet()) {
            if (!seen.contains(log.getKey())) {
                unseenLogStarts.put(log.getKey(), log.getValue().logStartOffset);
            }
        }
        logs.keySet().retainAll(seen);
    }

    private void apply(byte type, ByteBuffer in) {
        switch (type) {
            case HEADER -> {
                long number = in.getLong();
                var boot = text(in);
                long marker = in.getLong();
                var owner = in.hasRemaining() ? text(in) : "";
                if (!owner.isEmpty() && !directoryId.isEmpty() && !owner.equals(directoryId)) {
                    foreign = true;
                    return;
                }
                generation = number;
                markerMs = marker;
                // After a clean stop everything was forced, whatever happened to the machine.
                sameMount &= markerMs != NOT_CLEAN || isCurrent(boot, mountAfterVersion(in));
            }
            case STATE -> readState(in);
            case DIRTY -> {
                var partition = partition(in);
                var topicId = new Uuid(in.getLong(), in.getLong());
                var log = logs.computeIfAbsent(partition, p -> new RememberedLog(topicId));
                log.changes(topicId);
            }
            case TRUNCATED -> change(in, (log, offset) -> log.truncated(offset));
            case LOG_START ->
                change(in, (log, offset) -> {
                    log.logStartOffset = offset;
                    // The view still shows the old start.
                    log.dirty = true;
                });
            case CLEANED -> change(in, (log, offset) -> log.cleanedUpTo = offset);
            case GAPS, SEGMENTS -> {
                var log = logs.get(partition(in));
                if (log != null) {
                    log.mayHaveGaps |= type == GAPS;
                    log.segmentsChange();
                }
            }
            case REMOVED -> {
                var partition = partition(in);
                logs.remove(partition);
                seen.remove(partition);
            }
            default -> {
                // A later version's; its own changes cannot be understood, but the partition was announced
                // as dirty.
            }
        }
    }

    /// Empty in a header of an earlier release.
    private static String mountAfterVersion(ByteBuffer header) {
        return header.remaining() > Short.BYTES ? text(header.position(header.position() + Short.BYTES)) : "";
    }

    private boolean isCurrent(String boot, String mount) {
        return !currentBoot.isEmpty() && currentBoot.equals(boot) && (mount.isEmpty() || mount.equals(mountId));
    }

    private static String text(ByteBuffer in) {
        var bytes = new byte[in.getShort() & 0xFFFF];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private interface Change {
        void apply(RememberedLog log, long offset);
    }

    private void change(ByteBuffer in, Change change) {
        var log = logs.get(partition(in));
        long offset = in.getLong();
        if (log != null) {
            change.apply(log, offset);
        }
    }

    private void readState(ByteBuffer in) {
        var partition = partition(in);
        var log = new RememberedLog(new Uuid(in.getLong(), in.getLong()));
        log.view = new LogView(
                in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getLong(), in.getLong(), in.getLong());
        log.highWatermark = in.getLong();
        log.activeSizeInBytes = in.getInt();
        log.durableUpTo = in.getLong();
        log.logStartOffset = in.getLong();
        log.dirty = in.get() != 0;
        log.foreign = in.get() != 0;
        if (in.hasRemaining()) {
            log.cleanedUpTo = in.getLong();
            log.mayHaveGaps = in.get() != 0;
        }
        if (in.hasRemaining() && in.get() != 0) {
            log.digest = new LogDigest(
                    in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt());
        }
        if (in.hasRemaining()) {
            log.flushedAborts = new AbortDigest(in.getLong(), in.getLong(), in.getLong());
        }
        logs.put(partition, log);
        seen.add(partition);
    }

    private static TopicPartition partition(ByteBuffer in) {
        var topic = new byte[in.getShort() & 0xFFFF];
        in.get(topic);
        return new TopicPartition(new String(topic, StandardCharsets.UTF_8), in.getInt());
    }
}
