package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.DuplicateLogs.Choice;
import io.moldau.log.dir.DuplicateLogs.Evidence;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.StorageException;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Leaves one log for each name and each partition among those that a start finds. It must finish in that start: the
/// broker's registration then gives all directories the same run mark. Owned by the thread that opens [LogDirs].
final class FoundLogs {

    private static final Logger LOG = LoggerFactory.getLogger(FoundLogs.class);

    /// A partition under any name: the trash and an undelete rename its folder.
    private record Identity(Uuid topicId, int partition) {
        static Identity of(PartitionLog log) {
            return new Identity(log.topicId(), log.topicPartition().partition());
        }
    }

    private final LogTrash.Owner directories;
    private final DuplicateLogs duplicates;
    private final Map<TopicPartition, PartitionLog> logs;
    private final Set<TopicIdPartition> missingFolders;
    /// Logs whose name another topic's log has. The metadata decides whether their topic is still needed.
    private final Set<PartitionLog> displaced = new LinkedHashSet<>();

    /// @param logs receives the logs
    /// @param missingFolders loses the entries that are no loss, and gains partitions whose two logs diverge or
    ///     whose only log is set aside
    FoundLogs(
            LogStorage storage,
            LogTrash.Owner directories,
            Map<TopicPartition, PartitionLog> logs,
            Set<TopicIdPartition> missingFolders) {
        this.directories = directories;
        this.duplicates = new DuplicateLogs(storage, directories::at);
        this.logs = logs;
        this.missingFolders = missingFolders;
    }

    void add(PartitionLog log) {
        var first = logs.putIfAbsent(log.topicPartition(), log);
        if (first == null) {
            return;
        }
        Choice choice = duplicates.choose(first, log);
        logs.put(log.topicPartition(), choice.current());
        if (choice.evidence() == Evidence.RECORDS && !duplicates.continues(choice.current(), choice.other())) {
            // Its later records may be ones that the other log had truncated, so it is not known to be complete.
            missingFolders.add(idOf(log));
        }
        if (DuplicateLogs.areOfTwoTopics(first, log)) {
            displaced.add(choice.other());
        } else {
            retireOther(choice);
        }
    }

    /// After the last [#add].
    void finish(LogTrash trash) {
        forgetEntriesOfRenamedLogs(keepOneOfEachPartition());
        trash.adopt();
        for (var log : displaced) {
            LOG.warn("Two topics have a log of one name partition={} other={}", log.topicPartition(), log.topicId());
            PartitionLog left = duplicates.hasFolder(log) ? trash.addDisplaced(log) : log;
            if (left != null) {
                if (duplicates.hasFolder(left)
                        && trash.get(left.topicId(), left.topicPartition().partition()) == null) {
                    // An undelete starts an empty log here, which must not count as complete.
                    missingFolders.add(idOf(left));
                }
                retire(left, !duplicates.hasFolder(left));
            }
        }
    }

    private List<PartitionLog> all() {
        return Stream.concat(logs.values().stream(), displaced.stream()).toList();
    }

    private void remove(PartitionLog log) {
        logs.remove(log.topicPartition(), log);
        displaced.remove(log);
    }

    private Map<Identity, PartitionLog> keepOneOfEachPartition() {
        var kept = new HashMap<Identity, PartitionLog>();
        for (var log : all()) {
            if (hasTopicId(log) && !isOnlyAnEntry(log)) {
                kept.merge(Identity.of(log), log, this::keepOne);
            }
        }
        return kept;
    }

    /// A directory can be present in a run in which its log is not used under that name, so the records must confirm
    /// the choice. Otherwise both stay, and the one with the topic's present name is used.
    private PartitionLog keepOne(PartitionLog first, PartitionLog second) {
        if (!duplicates.hasFolder(first) || !duplicates.hasFolder(second)) {
            return duplicates.hasFolder(first) ? first : second;
        }
        Choice choice = duplicates.chooseByHistory(first, second);
        if (choice.evidence() == Evidence.NONE) {
            return choice.current();
        }
        boolean confirmed = duplicates.isNotBehind(choice.current(), choice.other());
        if (!confirmed || !replaces(choice.current(), choice.other())) {
            missingFolders.add(idOf(choice.current()));
        }
        if (confirmed) {
            remove(choice.other());
            setOtherAside(choice);
        }
        return choice.current();
    }

    /// Both logs are open. Retention may have deleted every record that they had in common.
    private boolean replaces(PartitionLog log, PartitionLog other) {
        return log.logStartOffset() >= other.logEndOffset() || duplicates.continues(log, other);
    }

    /// A move off a full disk can leave an entry there while the log gets another name, in the trash or by an undelete.
    private void forgetEntriesOfRenamedLogs(Map<Identity, PartitionLog> withFolder) {
        for (var entry : all()) {
            if (isOnlyAnEntry(entry)
                    && withFolder.get(Identity.of(entry)) instanceof PartitionLog renamed
                    && duplicates.hasFolder(renamed)) {
                if (duplicates.hasOnlyLeftAnEntry(entry, renamed)) {
                    missingFolders.remove(idOf(entry));
                }
                remove(entry);
                retire(entry, true);
            }
        }
    }

    private void retireOther(Choice choice) {
        var current = choice.current();
        var other = choice.other();
        if (choice.evidence() != Evidence.MOVES) {
            setOtherAside(choice);
            return;
        }
        boolean isCovered = duplicates.isCoveredBy(other, current);
        if (!isCovered && duplicates.canReplaceCorruptCopy(other, current)) {
            logs.put(other.topicPartition(), other);
            setOtherAside(new Choice(other, current, Evidence.RECORDS));
            return;
        }
        LOG.info(
                "A partition has moved partition={} from={} to={}",
                current.topicPartition(),
                other.logDir(),
                current.logDir());
        if (duplicates.hasOnlyLeftAnEntry(other, current)) {
            missingFolders.remove(idOf(other));
        }
        retire(other, isCovered);
    }

    /// Both may hold acknowledged records, as when a disk was missing for a while, so a person has to look.
    private void setOtherAside(Choice choice) {
        LOG.error(
                "A partition is in two log directories, using the first and setting the second aside partition={}"
                        + " first={} second={}",
                choice.current().topicPartition(),
                choice.current().logDir(),
                choice.other().logDir());
        retire(choice.other(), false);
    }

    /// Needs no disk space. If the log keeps its name anyway, its directory goes offline and gets no new run mark.
    private void retire(PartitionLog log, boolean delete) {
        var directory = directories.at(log.logDir());
        try {
            if (directory.isOnline()) {
                directory.forget(log);
            }
            if (delete) {
                directories.deleteFiles(log);
            } else {
                directories.setFilesAside(log);
            }
        } catch (IOException e) {
            directory.fail("Removing the outdated log '" + log.directory() + "' failed", e);
        } catch (ApiException e) {
            directory.fail("Removing the outdated log '" + log.directory() + "' failed", new IOException(e));
        } catch (StorageException e) {
            LOG.warn("An outdated log stays in its failed directory partition={}", log.topicPartition(), e);
        }
    }

    /// A partition can be reported as missing and still have an outdated folder in another directory.
    private boolean isOnlyAnEntry(PartitionLog log) {
        return missingFolders.contains(idOf(log)) && !duplicates.hasFolder(log);
    }

    private static boolean hasTopicId(PartitionLog log) {
        return !log.topicId().equals(Uuid.ZERO);
    }

    private static TopicIdPartition idOf(PartitionLog log) {
        return new TopicIdPartition(log.topicId(), log.topicPartition());
    }
}
