package io.moldau.log;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.recovery.OffsetFile;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.scrub.Damage;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.DescriptorReserve;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.log.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where a log lives: the partition's own directory, which the first append makes, and the log directory that is in.
///
/// Whatever changes the log goes through here first, so that the log directory's [LogJournal] knows of it and a start
/// after a crash looks at this log; and so do failures, which the log directory answers for.
///
/// Changes are made under the log's lock. Any thread may ask where the log is, and report a failure.
final class LogHome {

    private static final Logger LOG = LoggerFactory.getLogger(LogHome.class);

    /// Where the log is; changes as a whole when it moves.
    ///
    /// @param logDir the log directory
    /// @param directory the partition's own in it
    /// @param journal of the log directory
    record Place(Path logDir, Path directory, LogJournal journal) {}

    // Only to say to the journal who is speaking.
    private final PartitionLog log;
    private final TopicPartition topicPartition;
    private final LogStorage storage;
    private final LogFlush flush;
    private volatile Uuid topicId;
    private volatile Place place;
    private volatile boolean hasDirectory;
    private volatile boolean unsaved;
    private volatile boolean retired;
    private volatile boolean renamedAway;
    private volatile long expiredBelow;

    // Both: under the lock.
    private boolean changeAnnounced;
    private boolean gapsAnnounced;
    /// This process has created the directory, and no segment in it yet. Under the lock.
    private boolean directoryIsNew;

    /// @param flush is told of files and names that have to be forced
    /// @param hasDirectory whether the partition has one already
    LogHome(
            PartitionLog log,
            TopicIdPartition partition,
            Path logDir,
            LogJournal journal,
            LogStorage storage,
            LogFlush flush,
            boolean hasDirectory) {
        this.log = log;
        this.topicPartition = partition.topicPartition();
        this.topicId = partition.topicId();
        this.storage = storage;
        this.flush = flush;
        this.place = new Place(logDir, logDir.resolve(topicPartition.toString()), journal);
        this.hasDirectory = hasDirectory;
    }

    TopicPartition topicPartition() {
        return topicPartition;
    }

    Uuid topicId() {
        return topicId;
    }

    Place place() {
        return place;
    }

    /// The partition's own directory.
    Path directory() {
        return place.directory();
    }

    boolean hasDirectory() {
        return hasDirectory;
    }

    /// Whether the log was closed, given up or deleted.
    boolean isRetired() {
        return retired;
    }

    void retire() {
        retired = true;
    }

    // ---- failures

    /// What to throw at a caller that uses the log after [#retire].
    ApiException deleted() {
        return new ApiException(Errors.UNKNOWN_TOPIC_OR_PARTITION, "Partition " + topicPartition + " has been deleted");
    }

    /// What to throw at a reader of a log that has ended. One that was only closed still exists, so the client should
    /// look for its next leader.
    ApiException unreadable() {
        return renamedAway
                ? deleted()
                : new ApiException(Errors.NOT_LEADER_OR_FOLLOWER, "The log of " + topicPartition + " is closed");
    }

    /// A failing disk takes the directory offline; a log that contradicts itself is refused alone.
    ///
    /// @return what to throw
    RuntimeException failed(IOException e) {
        return e instanceof CorruptLogException
                ? new ApiException(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()))
                : failedAt(place, e);
    }

    /// The disk failed where the log was when something began; it may have moved meanwhile.
    StorageException failedAt(Place there, IOException e) {
        return there.journal().failed(log, e);
    }

    /// As [#failed], for a step that leaves the log as it was when the disk is full or a file cannot be opened for lack
    /// of descriptors: both pass.
    RuntimeException unlessFull(IOException e) {
        return DiskException.isFull(e) ? space().ranOut(e) : unlessOutOfDescriptors(e);
    }

    interface Preparation {
        void run() throws IOException;
    }

    /// Runs what precedes a change of the log's segments. The log is still whole if that fails, so a full disk fails
    /// only the change.
    void prepare(Preparation step) {
        try {
            step.run();
        } catch (IOException e) {
            throw unlessFull(e);
        }
    }

    /// Precedes a change that cannot stop halfway, and would take the directory offline for lack of descriptors.
    void requireDescriptor() throws IOException {
        OutOfDescriptorsException.checkBeforeRename(storage, directory());
    }

    /// As [#failed], for a step that can be repeated if it got no file descriptor.
    RuntimeException unlessOutOfDescriptors(IOException e) {
        return e instanceof OutOfDescriptorsException shortage ? shortage.asApiException() : failed(e);
    }

    /// See [LogJournal#isBadSector].
    boolean isBadSector(DiskException e) {
        return place.journal().isBadSector(e);
    }

    /// As [#unlessFull], for a step that has changed nothing. A bad sector fails only that step, and its
    /// segment is repaired.
    RuntimeException readFailed(IOException e) {
        if (retired || renamedAway) {
            // Its files are closed or renamed, so this says nothing about the disk.
            LOG.debug("A log was deleted or closed while it was read partition={}", topicPartition, e);
            return unreadable();
        }
        if (e instanceof DiskException disk) {
            long segment = SegmentFiles.repairedWithSegment(disk.file());
            if (segment >= 0 && isBadSector(disk)) {
                log.reportCorruptSegment(Damage.ofReadError(segment, disk));
                return new ApiException(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()), e);
            }
        }
        if (e instanceof CorruptLogException corrupt && corrupt.derivedFile() instanceof Path file) {
            log.reportCorruptSegment(
                    Damage.ofIndex(SegmentFiles.repairedWithSegment(file), String.valueOf(e.getMessage())));
        }
        // A read writes an index that it has had to rebuild.
        return unlessFull(e);
    }

    /// Each further attempt would fail too, so the log is copied again.
    RuntimeException truncationFindsCorruption(CorruptLogException e) {
        log.setOutdated(true);
        return failed(e);
    }

    /// As [#readFailed], but the log is copied again. A repair would mix the leader's records with divergent ones.
    RuntimeException truncationCannotRead(IOException e) {
        if (e instanceof DiskException disk && isBadSector(disk)) {
            log.setOutdated(true);
            return new ApiException(Errors.KAFKA_STORAGE_ERROR, e.getMessage() + ". The log will be copied again", e);
        }
        return unlessFull(e);
    }

    boolean mayHaveGaps() {
        return place.journal().mayHaveGaps(log);
    }

    void checkOnline() {
        place.journal().checkOnline();
    }

    DirectorySpace space() {
        return place.journal().space();
    }

    // ---- what the journal is told

    /// To be called before anything is written: the directory exists and its journal knows that the log changes.
    void beforeChange() throws IOException {
        checkOnline();
        if (retired) {
            throw deleted();
        }
        if (!changeAnnounced) {
            place.journal().beforeFirstChange(log);
            changeAnnounced = true;
        }
        if (!hasDirectory) {
            makeDirectory();
        }
        unsaved = true;
    }

    /// Gives a log that has no topic id this one. Durable on return.
    void assignTopicId(Uuid id) throws IOException {
        topicId = id;
        unsaved = true;
        place.journal().beforeFirstChange(log);
        settle(Long.MAX_VALUE);
        makeDirectory();
        flush.forceRest(directory());
    }

    private void makeDirectory() throws IOException {
        var directory = directory();
        directoryIsNew = space().withRoom(() -> {
            boolean isNew = !topicId.equals(Uuid.ZERO) && !storage.exists(directory);
            storage.createDirectories(directory);
            if (isNew) {
                PartitionMetadataFile.create(storage, directory, topicId);
            } else {
                PartitionMetadataFile.write(storage, directory, topicId);
            }
            return isNew;
        });
        flush.written(directory.resolve(PartitionMetadataFile.FILE_NAME));
        hasDirectory = true;
    }

    /// The log is about to be cut; offsets at or behind `offset` may be missing from now on.
    void beforeTruncation(long offset) throws IOException {
        place.journal().beforeTruncation(log, offset);
    }

    /// The log begins at `offset` from now on; durable on return.
    void logStartAdvanced(long offset) throws IOException {
        place.journal().logStartAdvanced(log, offset);
    }

    /// The log begins at `offset` from now on, because retention let go of what lies below it.
    ///
    /// @return what [#settle] is to be called with before a file goes
    long logStartMoved(long offset) throws IOException {
        return place.journal().logStartMoved(log, offset);
    }

    /// Makes what was said up to that word durable.
    void settle(long word) throws IOException {
        place.journal().settle(word);
    }

    /// Compaction is about to put other segments in the place of some.
    void beforeReplacement() throws IOException {
        place.journal().gapsMayCome(log);
    }

    /// The leader sent batches with offsets missing between them, as compaction leaves them.
    void beforeGaps() throws IOException {
        if (!gapsAnnounced) {
            place.journal().gapsMayCome(log);
            gapsAnnounced = true;
        }
    }

    /// The segment is about to get a successor.
    void beforeRoll(LogSegment segment) throws IOException {
        if (place.journal().beforeRoll(log)) {
            flush.fsyncRecords(segment, directory());
        }
    }

    /// A segment is complete.
    void rolled() {
        place.journal().rolled(log);
    }

    /// Up to where the log has been compacted, -1 if it never was.
    long cleanedUpTo() {
        return place.journal().cleanedUpTo(log);
    }

    /// The log has been compacted up to `offset`.
    void cleaned(long offset) {
        place.journal().cleaned(log, offset);
    }

    /// Makes what [#cleaned] said durable.
    void saveCleanedUpTo() throws IOException {
        place.journal().saveCleanedUpTo();
    }

    // ---- dropped tombstones

    long expiredBelow() {
        return expiredBelow;
    }

    void loadExpiredBelow() throws IOException {
        expiredBelow = OffsetFile.EXPIRED.read(storage, directory());
    }

    /// Durable on return.
    void raiseExpiredBelow(long offset) throws IOException {
        if (offset > expiredBelow) {
            beforeChange();
            storeExpiredBelow(offset);
        }
    }

    /// Other records will have the offsets from there on.
    void lowerExpiredBelow(long offset) throws IOException {
        if (offset < expiredBelow) {
            storeExpiredBelow(offset);
        }
    }

    private void storeExpiredBelow(long offset) throws IOException {
        expiredBelow = space().withRoom(() -> {
            OffsetFile.EXPIRED.write(storage, directory(), offset);
            return offset;
        });
    }

    // ---- what the log directory remembers

    /// Whether the log directory remembers something else than the log is now.
    boolean isUnsaved() {
        return unsaved;
    }

    void noteUnsaved() {
        unsaved = true;
    }

    /// The log directory is about to be told all. What changes without the lock meanwhile counts as not told.
    void beginSave() {
        unsaved = false;
    }

    /// The log directory has been told all; the next change is announced to it again.
    void saved() {
        changeAnnounced = false;
    }

    // ---- files

    /// Gives a small file new content, which is forced with the next flush.
    void write(Path file, byte[] content) throws IOException {
        storage.replace(file, content, false);
        flush.written(file);
    }

    /// See [DerivedFiles#readAll].
    byte[] readDerived(Path file) throws IOException {
        return DerivedFiles.readAll(storage, file);
    }

    void delete(Path file) throws IOException {
        letGoOf(file);
        storage.delete(file);
    }

    /// A file got or lost a name.
    void namesChanged() {
        flush.namesChanged();
    }

    /// The file is about to go, so there is no reason to force it.
    void letGoOf(Path file) {
        flush.gone(file);
    }

    /// Makes the files of a segment, even if the disk is full.
    LogSegment createSegment(long baseOffset, long nowMs) throws IOException {
        var directory = directory();
        boolean first = directoryIsNew;
        directoryIsNew = false;
        var segment = space().withRoom(() -> first
                ? LogSegment.createFirst(storage, directory, baseOffset, nowMs)
                : LogSegment.create(storage, directory, baseOffset, nowMs));
        flush.namesChanged();
        return segment;
    }

    /// Where a producer snapshot is, or would be.
    Path snapshot(long offset) {
        return SegmentFiles.path(directory(), offset, SegmentFiles.PRODUCER_SNAPSHOT);
    }

    /// Makes the names of the partition's files durable.
    void sync() throws IOException {
        storage.syncDirectory(directory());
    }

    // ---- coming and going

    /// The journal speaks of a log before the log has a directory, so only the disk can tell whether there is one.
    void lookForDirectory() throws IOException {
        hasDirectory = storage.exists(directory().resolve(PartitionMetadataFile.FILE_NAME));
    }

    /// The log is in another log directory now, whose journal knows that it changes.
    void movedTo(Path logDir, LogJournal journal) {
        place = new Place(logDir, logDir.resolve(topicPartition.toString()), journal);
        hasDirectory = true;
        directoryIsNew = false;
        changeAnnounced = true;
        unsaved = true;
    }

    /// Gives the partition's directory a name under which no start takes it for a log.
    ///
    /// @return where it is now, null if there never was one
    @Nullable
    Path renameForDeletion(String newName) throws IOException {
        var from = place;
        // Set first, so that a reader that misses a file knows why without the lock.
        renamedAway = true;
        // Not by hasDirectory: a folder that has lost its partition.metadata may still have records.
        if (!storage.existsOrThrow(from.directory())) {
            return null;
        }
        var target = from.logDir().resolve(newName);
        storage.rename(from.directory(), target);
        DescriptorReserve.runWith(() -> storage.syncDirectory(from.logDir()));
        place = new Place(from.logDir(), target, from.journal());
        return target;
    }

    /// The log's directory is about to be given up.
    void beforeDeletion() throws IOException {
        requireDescriptor();
        place.journal().beforeDeletion(log);
    }
}
