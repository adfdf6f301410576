package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.Uuid;
import io.moldau.log.LogMoves;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides at a start which log is current if a partition is in two log directories. Opens them to compare.
final class DuplicateLogs {

    private static final Logger LOG = LoggerFactory.getLogger(DuplicateLogs.class);

    /// The start waits for this read. The source of a larger move is set aside unverified.
    private static final long MAX_VERIFIED_BYTES = 1L << 30;

    /// The log start only rises, so it orders two logs with the same end.
    private static final Comparator<PartitionLog> BY_OFFSETS =
            Comparator.comparingLong(PartitionLog::logEndOffset).thenComparingLong(PartitionLog::logStartOffset);

    enum Evidence {
        /// The log has later records than the other.
        RECORDS,
        /// One of the directories missed a run of the broker, or failed in it.
        RUN_MARKS,
        /// The other log looks like the remains of a move.
        MOVES,
        NONE
    }

    record Choice(PartitionLog current, PartitionLog other, Evidence evidence) {}

    private final LogStorage storage;
    private final Function<Path, LogDirectory> directoryAt;

    DuplicateLogs(LogStorage storage, Function<Path, LogDirectory> directoryAt) {
        this.storage = storage;
        this.directoryAt = directoryAt;
    }

    /// The records decide if they can, because a directory can be in use in a run in which its log is not.
    Choice choose(PartitionLog first, PartitionLog second) {
        Choice byHistory = chooseByHistory(first, second);
        PartitionLog current = byHistory.current();
        PartitionLog other = byHistory.other();
        // First, since a log that has no records forgets its epoch when it is opened.
        int storedEpoch = StoredEpochs.read(storage, other.directory()).latestEpoch();
        if (hasFolder(current)
                && hasFolder(other)
                && !current.topicId().equals(Uuid.ZERO)
                && current.topicId().equals(other.topicId())
                && holdsOnceOpen(
                        other,
                        current,
                        () -> hasLaterRecords(other, current) || wasEmptiedLater(other, storedEpoch, current))) {
            return new Choice(other, current, Evidence.RECORDS);
        }
        if (byHistory.evidence() != Evidence.RUN_MARKS
                && areOfTwoTopics(current, other)
                && hasFolder(other)
                && hasMoreSpace(other, current)) {
            // The metadata corrects a wrong choice, but only if the chosen log's disk has the space to rename it.
            return new Choice(other, current, Evidence.NONE);
        }
        return byHistory;
    }

    static boolean areOfTwoTopics(PartitionLog first, PartitionLog second) {
        return !first.topicId().equals(Uuid.ZERO)
                && !second.topicId().equals(Uuid.ZERO)
                && !first.topicId().equals(second.topicId());
    }

    private boolean hasMoreSpace(PartitionLog log, PartitionLog other) {
        try {
            return storage.usableBytes(log.logDir()) > storage.usableBytes(other.logDir());
        } catch (IOException e) {
            LOG.warn("The free disk space of a log is unknown partition={}", log.topicPartition(), e);
            return false;
        }
    }

    private static boolean hasLaterRecords(PartitionLog log, PartitionLog other) {
        if (isEmpty(log) || isEmpty(other)) {
            // Offsets alone prove little: a sole replica begins again at 0 if its directory is missing.
            return !isEmpty(log) && log.logStartOffset() >= other.logEndOffset();
        }
        // A leader can commit the records of earlier epochs without appending any.
        return log.electionEpoch() >= other.electionEpoch() && compareRecords(log, other) > 0;
    }

    /// Whether retention or DeleteRecords has left nothing of a log that had got past the other.
    private static boolean wasEmptiedLater(PartitionLog log, int epoch, PartitionLog other) {
        return isEmpty(log)
                && !isEmpty(other)
                && log.logStartOffset() >= other.logEndOffset()
                && epoch >= other.electionEpoch();
    }

    private static int compareRecords(PartitionLog log, PartitionLog other) {
        return lastEpoch(log) == lastEpoch(other)
                ? BY_OFFSETS.compare(log, other)
                : Integer.compare(lastEpoch(log), lastEpoch(other));
    }

    /// A log whose records were all deleted has no epoch to compare.
    private static boolean isEmpty(PartitionLog log) {
        return lastEpoch(log) < 0 || log.logStartOffset() == log.logEndOffset();
    }

    /// By what happened to their directories. Without any evidence, the first is current.
    Choice chooseByHistory(PartitionLog first, PartitionLog second) {
        PartitionLog moved = movedLast(first, second);
        PartitionLog current = hasFolder(first) && hasFolder(second) ? usedLast(first, second, moved) : null;
        if (current != null) {
            return new Choice(current, current == first ? second : first, Evidence.RUN_MARKS);
        }
        return moved == null
                ? new Choice(first, second, Evidence.NONE)
                : new Choice(moved, moved == first ? second : first, Evidence.MOVES);
    }

    /// A directory that missed a run of the broker, or failed in it, has the outdated log.
    ///
    /// @return null if the count of moves is to decide
    private @Nullable PartitionLog usedLast(PartitionLog first, PartitionLog second, @Nullable PartitionLog moved) {
        PartitionLog ranLast = greater(first, second, log -> RunMarks.lastBrokerEpoch(storage, log.logDir()));
        if (ranLast != null) {
            return ranLast;
        }
        PartitionLog survivor = greater(first, second, log -> RunMarks.failuresOutlived(storage, log.logDir()));
        return survivor == moved && first.topicId().equals(second.topicId()) ? null : survivor;
    }

    private static @Nullable PartitionLog greater(
            PartitionLog first, PartitionLog second, ToLongFunction<PartitionLog> value) {
        return greater(first, value.applyAsLong(first), second, value.applyAsLong(second));
    }

    private static @Nullable PartitionLog greater(
            PartitionLog first, long ofFirst, PartitionLog second, long ofSecond) {
        return ofFirst == ofSecond ? null : ofFirst > ofSecond ? first : second;
    }

    private @Nullable PartitionLog movedLast(PartitionLog first, PartitionLog second) {
        try {
            return greater(first, moves(first), second, moves(second));
        } catch (IOException e) {
            LOG.error("The moves of a log are unknown partition={}", first.topicPartition(), e);
            return null;
        }
    }

    private long moves(PartitionLog log) throws IOException {
        return hasFolder(log) ? LogMoves.number(storage, log.directory()) : -1;
    }

    /// A crash in a move can leave a journal entry without a folder. That is no loss if the other log has its records.
    boolean hasOnlyLeftAnEntry(PartitionLog earlier, PartitionLog later) {
        var entry = directoryAt.apply(earlier.logDir()).summary(earlier);
        try {
            return entry != null
                    && !hasFolder(earlier)
                    && earlier.topicId().equals(later.topicId())
                    && entry.opening().soundUpTo() <= later.logEndOffset();
        } catch (StorageException | ApiException e) {
            LOG.warn("The end of a moved log is unknown partition={}", later.topicPartition(), e);
            return false;
        }
    }

    /// The count of moves says which log is the later one only if nobody has attached an old disk since.
    boolean isCoveredBy(PartitionLog earlier, PartitionLog later) {
        return !hasFolder(earlier)
                || holdsOnceOpen(
                        earlier,
                        later,
                        () -> earlier.topicId().equals(later.topicId())
                                && (earlier.logStartOffset() >= later.logStartOffset() || mayHaveCrashed(earlier))
                                && earlier.logEndOffset() <= later.logEndOffset()
                                && lastEpoch(earlier) <= lastEpoch(later)
                                && hasLastRecordOf(later, earlier)
                                && isIntact(later));
    }

    /// After [#isCoveredBy], which has scrubbed the copy. Whether the copy has corrupt records and has not changed
    /// since the move, while its source is intact.
    boolean canReplaceCorruptCopy(PartitionLog source, PartitionLog copy) {
        return copy.damages().stream().anyMatch(Damage::ofRecords)
                && holdsOnceOpen(
                        source,
                        copy,
                        () -> source.topicId().equals(copy.topicId())
                                && compareRecords(source, copy) == 0
                                && source.electionEpoch() == copy.electionEpoch()
                                && source.expiredBelow() == copy.expiredBelow()
                                && isIntact(source));
    }

    /// A log that was truncated after the move can have other records at the same offsets.
    private static boolean hasLastRecordOf(PartitionLog log, PartitionLog other) {
        return isEmpty(other)
                || log.logStartOffset() >= other.logEndOffset()
                || log.epochForOffset(other.logEndOffset() - 1) == lastEpoch(other);
    }

    /// Opening a log verifies only its end, and the failure that interrupted the move may have corrupted the rest.
    private static boolean isIntact(PartitionLog log) {
        try {
            return log.view().sizeInBytes() <= MAX_VERIFIED_BYTES
                    && new LogScrub(CleaningPace.UNBOUNDED).scrub(log) >= 0
                    && log.damages().isEmpty();
        } catch (IOException e) {
            LOG.warn("A moved log cannot be verified partition={}", log.topicPartition(), e);
            return false;
        }
    }

    /// The source of an interrupted move can lose its log start. After a clean stop, someone has put the folder there.
    private boolean mayHaveCrashed(PartitionLog log) {
        return directoryAt.apply(log.logDir()).previousBrokerEpoch() < 0;
    }

    /// Whether the last record of the other log is in this one too.
    boolean continues(PartitionLog log, PartitionLog other) {
        return holdsOnceOpen(
                log,
                other,
                () -> other.logEndOffset() == 0
                        || (log.logEndOffset() >= other.logEndOffset()
                                && log.epochForOffset(other.logEndOffset() - 1) == lastEpoch(other)));
    }

    boolean isNotBehind(PartitionLog log, PartitionLog other) {
        return holdsOnceOpen(log, other, () -> !hasLaterRecords(other, log));
    }

    /// @return false if one of the logs cannot be opened
    private static boolean holdsOnceOpen(PartitionLog one, PartitionLog other, BooleanSupplier comparison) {
        try {
            one.open();
            other.open();
            return comparison.getAsBoolean();
        } catch (StorageException | ApiException e) {
            LOG.warn("Two logs of a partition cannot be compared partition={}", other.topicPartition(), e);
            return false;
        }
    }

    private static int lastEpoch(PartitionLog log) {
        return log.epochForOffset(log.logEndOffset() - 1);
    }

    /// Only the directory's listing shows that there is none: a look-up of the path also fails on an I/O error.
    boolean hasFolder(PartitionLog log) {
        return storage.exists(log.directory())
                || !directoryAt.apply(log.logDir()).wasFoundWithoutFolder(log.topicPartition());
    }
}
