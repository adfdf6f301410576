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
import static io.moldau.log.dir.JournalFrames.frame;
import static io.moldau.log.dir.JournalFrames.writeState;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.disk.FileFormat;
import io.moldau.log.LogSummary;
import io.moldau.log.LogView;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a log directory knows about its partitions without opening them, kept so that a start after a crash
/// looks at no partition but those that were being written: the checkpoint `moldau-log-checkpoint`, which is
/// replaced as a whole now and then, and journals `moldau-log-journal-N` of everything since.
///
/// Both are sequences of [JournalFrames]. The first frame says
/// which generation the file is (a checkpoint of generation N stands for all journals before N), in which run of
/// the operating system it was written, and, for the checkpoint of a clean stop, the time of the clean-shutdown
/// marker. If that is not the marker's time any more, another program has used the directory since, and nothing
/// here is believed. The header ends with the format version and the mount; a new kind of frame needs a new version.
///
/// Kafka's own files cannot do this: they hold offsets only and are written once a minute. Kafka ignores these.
///
/// Thread-safe. Appends to the journal are not forced, except where a method says so: what the machine's failure
/// can take away is checked at the next start, because then the boot or the mount is another one.
final class LogDirJournal {

    static final String CHECKPOINT = "moldau-log-checkpoint";
    static final String JOURNAL = "moldau-log-journal-";

    private static final Logger LOG = LoggerFactory.getLogger(LogDirJournal.class);
    private static final int ROTATE_BYTES = 4 << 20;
    private static final int DEFERRED_BYTES = 16 << 10;

    private final LogStorage storage;
    private final Path logDir;
    private final String directoryId;
    private final String mountId;
    private final Map<TopicPartition, RememberedLog> logs;
    private final Map<TopicPartition, Long> notedLogStarts;
    // Taken before the lock of the journal itself; while it is held the open file is not closed.
    private final Object forcing = new Object();
    private final boolean notesMayBeMissing;
    private final boolean onlyLastNotesMissing;
    private long generation;
    private @Nullable LogFile journal;
    private long journalSize;
    /// States of logs that are not in the file yet, so that a checkpoint of many logs takes few writes.
    private final ByteArrayOutputStream deferred = new ByteArrayOutputStream();
    private long notes;
    private volatile boolean abandoned;
    // Written by whoever forces; notes up to this one are durable.
    private volatile long forcedNotes;
    // The last note by which a log stopped being foreign.
    private volatile long adoptionNote;
    // The last note of removedLater.
    private volatile long removalNote;

    private LogDirJournal(
            LogStorage storage,
            Path logDir,
            JournalReplay replay,
            long generation,
            boolean notesMayBeMissing,
            boolean onlyLastNotesMissing) {
        this.notesMayBeMissing = notesMayBeMissing;
        this.onlyLastNotesMissing = onlyLastNotesMissing;
        this.storage = storage;
        this.logDir = logDir;
        this.directoryId = replay.directoryId;
        this.mountId = replay.mountId;
        this.logs = replay.logs;
        this.notedLogStarts = replay.unseenLogStarts;
        this.generation = generation;
    }

    // ---- starting

    /// Reads what the directory remembers.
    ///
    /// @param markerMs when the clean-shutdown marker was written, -1 if there is none
    /// @return null if there is nothing to be believed
    static @Nullable LogDirJournal read(LogStorage storage, Path logDir, long markerMs) throws IOException {
        var journals = journalsIn(storage, logDir);
        // By its name, because an I/O error makes a file seem not to exist.
        boolean hasCheckpoint = storage.list(logDir).contains(CHECKPOINT);
        var replay = newReplay(storage, logDir);
        boolean damaged = false;
        if (hasCheckpoint) {
            damaged = !replay.read(logDir.resolve(CHECKPOINT), storage);
        }
        long generation = Math.max(replay.generation, 0);
        boolean clean = hasCheckpoint && replay.markerMs != NOT_CLEAN;
        var newer = journals.tailMap(generation, true);
        // A clean stop leaves a checkpoint and no journal. A kill during a stop or a start leaves a journal and a
        // marker.
        if (newer.isEmpty()
                ? !hasCheckpoint || (clean && replay.markerMs != markerMs)
                : markerMs != NOT_CLEAN && !CleanShutdownMarker.isOwn(storage, logDir)) {
            return null;
        }
        boolean torn = false;
        for (var journal : newer.entrySet()) {
            torn |= !replay.read(journal.getValue(), storage);
            generation = Math.max(generation, journal.getKey());
        }
        if (!hasCheckpoint && newer.firstKey() == 0 && replay.logs.isEmpty()) {
            // The first start ended before it had changed a log, so these may still be Kafka's.
            return null;
        }
        // Journals before the one that the checkpoint goes with are deleted.
        boolean lacking = hasCheckpoint ? newer.isEmpty() && !clean : newer.firstKey() != 0;
        if (damaged || lacking) {
            LOG.error(
                    "The checkpoint or the journal of a log directory is missing or corrupt; recovering from"
                            + " the partitions' files file={}",
                    logDir.resolve(CHECKPOINT));
            replay.forgetUnseen();
        }
        if (lacking || torn) {
            MissedRenames.apply(storage, logDir, replay.logs);
        }
        boolean mayHaveLostWrites = !newer.isEmpty() && (!replay.sameMount || RunMarks.lacksWitness(storage, logDir));
        boolean notesMayBeMissing = damaged || lacking || torn || mayHaveLostWrites;
        if (notesMayBeMissing && !(clean && newer.isEmpty())) {
            replay.logs.values().forEach(RememberedLog::machineFailed);
        }
        return new LogDirJournal(
                storage, logDir, replay, generation, notesMayBeMissing, hasCheckpoint && !damaged && mayHaveLostWrites);
    }

    private static JournalReplay newReplay(LogStorage storage, Path logDir) throws IOException {
        return new JournalReplay(storage.bootId(), storage.mountId(logDir), directoryId(storage, logDir));
    }

    /// Reads only the headers of the checkpoint and the journals.
    static void checkVersions(LogStorage storage, Path logDir) throws IOException {
        for (var name : storage.list(logDir)) {
            if (name.equals(CHECKPOINT) || isJournal(storage, logDir, name)) {
                var head = ByteBuffer.allocate(MAX_FRAME_BYTES + 4);
                try (var file = storage.open(logDir.resolve(name), LogStorage.Access.READ)) {
                    file.read(head, 0);
                }
                int length = JournalReplay.frameAt(head.flip(), 0);
                if (length > 0 && head.get(8) == HEADER) {
                    JournalReplay.checkVersion(logDir.resolve(name), head.slice(9, length - 9));
                }
            }
        }
    }

    /// The id that stands in the directory's `meta.properties`, empty if there is none: a journal
    /// of another directory is not believed.
    private static String directoryId(LogStorage storage, Path logDir) throws IOException {
        var file = logDir.resolve("meta.properties");
        if (!storage.existsOrThrow(file)) {
            return "";
        }
        var prefix = "directory.id=";
        return new String(storage.readAll(file), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(prefix) && line.length() < 100)
                .map(line -> line.substring(prefix.length()))
                .findFirst()
                .orElse("");
    }

    /// A directory that remembers nothing yet.
    static LogDirJournal empty(LogStorage storage, Path logDir) throws IOException {
        storage.delete(logDir.resolve(CHECKPOINT));
        // Newest first: without the first one, the others would pass for what is left of a corrupt directory.
        for (Path file : journalsIn(storage, logDir).descendingMap().values()) {
            storage.delete(file);
        }
        return new LogDirJournal(storage, logDir, newReplay(storage, logDir), -1, false, false);
    }

    /// Whether the machine failed while this program used the directory, or its notes are damaged:
    /// a partition that the journal does not know may be its own then. Otherwise it was put there
    /// by somebody else.
    boolean notesMayBeMissing() {
        return notesMayBeMissing;
    }

    /// Whether the machine failed and the fsynced notes were read. A partition that they do not name was created just
    /// before; Kafka's checkpoint files then describe an earlier log of that name, if any.
    boolean onlyLastNotesMissing() {
        return onlyLastNotesMissing;
    }

    synchronized Map<TopicPartition, LogSummary> summaries() {
        var summaries = new LinkedHashMap<TopicPartition, LogSummary>();
        logs.forEach((partition, log) -> summaries.put(partition, log.summary(!notesMayBeMissing)));
        return summaries;
    }

    /// Where a partition began by the last note, if that is all that is left of what was known of
    /// it; else 0.
    long notedLogStart(TopicPartition partition) {
        return notedLogStarts.getOrDefault(partition, 0L);
    }

    /// Up to where a partition was compacted, [Long#MAX_VALUE] if that is not known here.
    synchronized long cleanedUpTo(TopicPartition partition) {
        var log = logs.get(partition);
        return log == null || log.cleanedUpTo == RememberedLog.UNKNOWN ? Long.MAX_VALUE : log.cleanedUpTo;
    }

    /// Adds a partition that was found on disk and that nothing is known about but this.
    synchronized void adopt(TopicPartition partition, LogSummary summary) {
        var log = new RememberedLog(summary.topicId());
        var opening = summary.opening();
        log.view = new LogView(
                opening.logStartOffset(),
                opening.soundUpTo(),
                summary.recoveryPoint(),
                -1,
                Long.MAX_VALUE,
                0,
                opening.logStartOffset());
        log.highWatermark = summary.highWatermark();
        log.dirty = true;
        log.logStartOffset = opening.logStartOffset();
        log.foreign = !opening.gapsAreLosses();
        log.mayHaveGaps = true;
        logs.put(partition, log);
    }

    /// Begins to take notes. Everything known so far is written down as the first checkpoint of this run.
    void start() throws IOException {
        checkpoint();
    }

    // ---- notes

    synchronized void dirty(TopicPartition partition, Uuid topicId) throws IOException {
        logs.computeIfAbsent(partition, p -> new RememberedLog(topicId)).changes(topicId);
        append(frame(DIRTY, out -> {
            JournalFrames.write(out, partition);
            JournalFrames.write(out, topicId);
        }));
    }

    /// Durable on return.
    void truncated(TopicPartition partition, long offset) throws IOException {
        synchronized (this) {
            var log = logs.get(partition);
            if (log == null) {
                return;
            }
            log.truncated(offset);
            appendTwice(frame(TRUNCATED, out -> {
                JournalFrames.write(out, partition);
                out.writeLong(offset);
            }));
        }
        force();
    }

    /// Durable on return.
    void logStartAdvanced(TopicPartition partition, long offset) throws IOException {
        settle(logStartMoved(partition, offset));
    }

    /// @return for [#settle(long)]
    synchronized long logStartMoved(TopicPartition partition, long offset) throws IOException {
        var log = logs.get(partition);
        if (log == null) {
            return 0;
        }
        appendTwice(frame(LOG_START, out -> {
            JournalFrames.write(out, partition);
            out.writeLong(offset);
        }));
        log.logStartOffset = offset;
        return notes;
    }

    /// Durable on return, with the notes before it.
    void settle(long note) throws IOException {
        if (note > forcedNotes) {
            force();
        }
    }

    /// The same, and segments before the offset are going to be deleted.
    synchronized long segmentsGo(TopicPartition partition, long offset) throws IOException {
        logStartMoved(partition, offset);
        var log = logs.get(partition);
        if (log != null) {
            log.segmentsChange();
            append(frame(SEGMENTS, out -> JournalFrames.write(out, partition)));
        }
        return notes;
    }

    synchronized void gapsMayCome(TopicPartition partition) throws IOException {
        var log = logs.get(partition);
        if (log != null) {
            log.mayHaveGaps = true;
            log.segmentsChange();
            append(frame(GAPS, out -> JournalFrames.write(out, partition)));
        }
    }

    synchronized boolean mayHaveGaps(TopicPartition partition) {
        var log = logs.get(partition);
        return log != null && log.mayHaveGaps;
    }

    /// Takes note of how far logs have been compacted.
    synchronized void cleaned(Map<TopicPartition, Long> offsets) throws IOException {
        for (var entry : offsets.entrySet()) {
            var log = logs.get(entry.getKey());
            if (log != null && log.cleanedUpTo != entry.getValue()) {
                append(frame(CLEANED, out -> {
                    JournalFrames.write(out, entry.getKey());
                    out.writeLong(entry.getValue());
                }));
                log.cleanedUpTo = entry.getValue();
            }
        }
    }

    /// Written with the next other note or [#settle()]. Until then a crash only leaves the log in doubt.
    synchronized void saved(TopicPartition partition, LogSummary summary) throws IOException {
        if (summary.view() != null) {
            if (deferred.size() >= DEFERRED_BYTES) {
                writeDeferred();
            }
            var log = logs.computeIfAbsent(partition, p -> new RememberedLog(summary.topicId()));
            boolean wasForeign = log.foreign;
            log.saved(summary);
            deferred.write(frame(STATE, out -> writeState(out, partition, log)));
            if (wasForeign && !log.foreign) {
                adoptionNote = notes + 1;
            }
        }
    }

    /// Makes it durable that logs are no longer foreign. A log's next change writes that note, and the next checkpoint
    /// fsyncs it, so this rarely waits for the disk.
    void syncAdoptions() throws IOException {
        settle(adoptionNote);
    }

    /// Durable on return.
    void removed(TopicPartition partition) throws IOException {
        synchronized (this) {
            if (!logs.containsKey(partition)) {
                return;
            }
            appendTwice(frame(REMOVED, out -> JournalFrames.write(out, partition)));
            logs.remove(partition);
        }
        force();
    }

    /// As [#removed], but written before the next note, since space or descriptors are short.
    synchronized void removedLater(TopicPartition partition) throws IOException {
        logs.remove(partition);
        byte[] frame = frame(REMOVED, out -> JournalFrames.write(out, partition));
        deferred.write(frame);
        deferred.write(frame);
        removalNote = notes + 1;
    }

    /// Makes [#removedLater] durable once it is written. A start would take a new log of that name for the old one.
    void syncRemovals() throws IOException {
        settle(removalNote);
    }

    /// Records a log under a second name, before its folder gets that name. Durable on return.
    void copy(TopicPartition from, TopicPartition to, Uuid topicId) throws IOException {
        synchronized (this) {
            // A start must find the two entries together, so the log is known by then.
            var log = logs.computeIfAbsent(from, _ -> {
                // Unknown is not empty: its files are to be read.
                var unknown = new RememberedLog(topicId);
                unknown.changes(topicId);
                return unknown;
            });
            appendTwice(frame(STATE, out -> writeState(out, to, log)));
            logs.put(to, log);
        }
        force();
    }

    synchronized @Nullable LogSummary summary(TopicPartition partition) {
        var log = logs.get(partition);
        return log == null ? null : log.summary(!notesMayBeMissing);
    }

    /// A crash during a move into or out of the trash leaves two entries for one folder. Drops the one without it.
    synchronized void finishRenames() throws IOException {
        if (logs.keySet().stream().allMatch(name -> TrashNames.topicId(name.topic()) == null)) {
            return;
        }
        for (var entry : List.copyOf(logs.entrySet())) {
            var name = entry.getKey();
            var twin = TrashNames.of(entry.getValue().topicId, name.partition());
            if (twin.equals(name) || !logs.containsKey(twin)) {
                continue;
            }
            if (!storage.existsOrThrow(logDir.resolve(twin.toString()))) {
                logs.remove(twin);
            } else if (!storage.existsOrThrow(logDir.resolve(name.toString()))) {
                logs.remove(name);
            }
        }
    }

    /// For notes of which nothing else remains: one of the two survives any damage in one place.
    private void appendTwice(byte[] frame) throws IOException {
        writeDeferred();
        long before = journalSize;
        try {
            write(frame);
            write(frame);
        } catch (IOException e) {
            // The caller changes nothing after a full disk, so a start must not find the first copy.
            if (DiskException.isFull(e) && journal instanceof LogFile open) {
                open.truncate(before);
                journalSize = before;
            }
            throw e;
        }
    }

    private void append(byte[] frame) throws IOException {
        writeDeferred();
        write(frame);
    }

    synchronized int logCount() {
        return logs.size();
    }

    synchronized boolean hasDeferred() {
        return deferred.size() > 0;
    }

    private void writeDeferred() throws IOException {
        if (deferred.size() > 0) {
            write(deferred.toByteArray());
            deferred.reset();
        }
    }

    private void write(byte[] frames) throws IOException {
        var open = journal;
        if (open == null) {
            throw new IOException("The journal of '" + logDir + "' is closed");
        }
        open.write(ByteBuffer.wrap(frames), journalSize);
        journalSize += frames.length;
        notes++;
    }

    /// Makes all notes so far durable. Not under the journal's own lock: notes of other partitions need not wait.
    private void force() throws IOException {
        synchronized (forcing) {
            @Nullable LogFile open;
            long upTo;
            synchronized (this) {
                open = journal;
                upTo = notes;
            }
            if (open != null) {
                open.force();
                forcedNotes = upTo;
            }
        }
    }

    /// Makes the notes and the saved states durable.
    void sync() throws IOException {
        long upTo;
        synchronized (this) {
            writeDeferred();
            upTo = notes;
        }
        settle(upTo);
    }

    /// Makes the notes durable; writes a checkpoint if the journal has grown long.
    void settle() throws IOException {
        boolean isLong;
        synchronized (this) {
            writeDeferred();
            isLong = journalSize >= ROTATE_BYTES;
        }
        if (isLong) {
            checkpoint();
        } else {
            force();
        }
    }

    /// Writes everything down anew and begins a new journal. Notes go on while the file is being written.
    private void checkpoint() throws IOException {
        byte[] content;
        long newGeneration;
        synchronized (forcing) {
            @Nullable LogFile old;
            synchronized (this) {
                newGeneration = generation + 1;
            }
            var one = frame(HEADER, out -> writeHeader(out, newGeneration, NOT_CLEAN));
            var header = ByteBuffer.allocate(2 * one.length).put(one).put(one).array();
            // Not under the journal's own lock, which appends take. Notes go to the old file meanwhile, and a start
            // reads both.
            var file = storage.open(journalPath(newGeneration), LogStorage.Access.CREATE);
            file.truncate(0);
            file.write(ByteBuffer.wrap(header), 0);
            file.force();
            storage.syncDirectory(logDir);
            synchronized (this) {
                if (abandoned) {
                    file.close();
                    throw new IOException("The journal of '" + logDir + "' is closed");
                }
                old = journal;
                journal = file;
                journalSize = header.length;
                generation = newGeneration;
                content = snapshot(NOT_CLEAN);
            }
            if (old != null) {
                // Whoever forces the new one takes the notes in this one for durable too.
                old.force();
                old.close();
            }
        }
        storage.replace(logDir.resolve(CHECKPOINT), content, true);
        deleteJournalsBefore(newGeneration);
    }

    /// Writes the checkpoint of a clean stop and closes.
    ///
    /// @param markerMs when the clean-shutdown marker was written
    synchronized void close(long markerMs) throws IOException {
        generation++;
        storage.replace(logDir.resolve(CHECKPOINT), snapshot(markerMs), true);
        abandon();
        deleteJournalsBefore(Long.MAX_VALUE);
        storage.syncDirectory(logDir);
    }

    boolean isClosed() {
        return abandoned;
    }

    synchronized void abandon() throws IOException {
        abandoned = true;
        var open = journal;
        if (open != null) {
            journal = null;
            open.close();
        }
    }

    private Path journalPath(long number) {
        return logDir.resolve(JOURNAL + number);
    }

    /// A partition's folder can have such a name too.
    private static boolean isJournal(LogStorage storage, Path logDir, String name) {
        return name.startsWith(JOURNAL)
                && name.substring(JOURNAL.length()).matches("\\d{1,18}")
                && !storage.isDirectory(logDir.resolve(name));
    }

    private static NavigableMap<Long, Path> journalsIn(LogStorage storage, Path logDir) throws IOException {
        var journals = new TreeMap<Long, Path>();
        for (var name : storage.list(logDir)) {
            if (isJournal(storage, logDir, name)) {
                journals.put(Long.parseLong(name.substring(JOURNAL.length())), logDir.resolve(name));
            }
        }
        return journals;
    }

    private void deleteJournalsBefore(long number) throws IOException {
        for (Path file : journalsIn(storage, logDir).headMap(number).values()) {
            storage.delete(file);
        }
    }

    // ---- bytes

    private byte[] snapshot(long markerMs) throws IOException {
        var bytes = new ByteArrayOutputStream(128 * (logs.size() + 1));
        var header = frame(HEADER, out -> writeHeader(out, generation, markerMs));
        bytes.write(header);
        bytes.write(header);
        for (var entry : logs.entrySet()) {
            bytes.write(frame(STATE, out -> writeState(out, entry.getKey(), entry.getValue())));
        }
        return bytes.toByteArray();
    }

    private void writeHeader(DataOutputStream out, long number, long markerMs) throws IOException {
        out.writeLong(number);
        out.writeUTF(storage.bootId());
        out.writeLong(markerMs);
        out.writeUTF(directoryId);
        out.writeShort(FileFormat.LOG_JOURNAL.version());
        out.writeUTF(mountId);
    }
}
