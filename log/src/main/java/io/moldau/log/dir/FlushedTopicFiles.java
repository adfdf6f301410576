package io.moldau.log.dir;

import io.moldau.common.Uuid;
import io.moldau.common.disk.FileFormat;
import io.moldau.log.dir.RunMarks.Previous;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The topics of which this broker has fsynced every record that it has acknowledged, in `moldau-flushed-topics` of
/// each log directory. A topic's current setting does not show that: the broker may have run with another.
///
/// The file is overwritten in place, which rarely needs free space. It has no checksum, since a torn or corrupt line
/// names no topic, or one that was still flushed. Thread-safe.
public final class FlushedTopicFiles {

    static final String FILE_NAME = "moldau-flushed-topics";

    private static final Logger LOG = LoggerFactory.getLogger(FlushedTopicFiles.class);
    private static final Pattern HEADER = Pattern.compile("version=1 brokerEpoch=(\\d{1,18}) *\n");
    private static final Pattern TOPIC_ID = Pattern.compile("[\\w-]{21}[AQgw]");

    private final LogStorage storage;
    private final List<LogDirectory> directories;
    private final @Nullable Set<Uuid> previous;
    private volatile boolean incomplete;

    // Guarded by this.
    private final Set<Uuid> topics = new LinkedHashSet<>();
    private final Set<LogDirectory> outdated = new LinkedHashSet<>();
    private long brokerEpoch = -1;

    FlushedTopicFiles(LogStorage storage, Map<LogDirectory, DirectoryRun> runs) {
        this.storage = storage;
        this.directories = List.copyOf(runs.keySet());
        this.previous = readLatest(storage, runs.values());
        if (previous != null) {
            topics.addAll(previous);
        }
    }

    /// A directory that had failed or was absent lacks the later changes.
    private static @Nullable Set<Uuid> readLatest(LogStorage storage, Collection<DirectoryRun> runs) {
        Comparator<DirectoryRun> byAge = Comparator.comparing(
                run -> run.previous().durablePart(),
                Comparator.comparingLong(Previous::brokerEpoch).thenComparingLong(Previous::writeCount));
        Set<Uuid> common = null;
        for (DirectoryRun run : runs) {
            Set<Uuid> listed = byAge.compare(run, Collections.max(runs, byAge)) == 0 ? read(storage, run) : null;
            if (common == null) {
                common = listed;
            } else if (listed != null) {
                common.retainAll(listed);
            }
        }
        return common;
    }

    /// @return null if the directory is new, or was last used by a release without this file
    private static @Nullable Set<Uuid> read(LogStorage storage, DirectoryRun run) {
        Path file = run.path().resolve(FILE_NAME);
        var listed = new LinkedHashSet<Uuid>();
        try {
            if (!storage.existsOrThrow(file)) {
                return null;
            }
            var text = new String(storage.readAll(file), StandardCharsets.US_ASCII);
            var header = HEADER.matcher(text);
            if (!header.lookingAt()) {
                LOG.warn("The list of flushed topics is corrupt, and counts as empty file={}", file);
            } else if (Long.parseLong(header.group(1)) < run.previous().brokerEpoch()) {
                return null;
            } else {
                text.lines().filter(TOPIC_ID.asMatchPredicate()).forEach(line -> listed.add(Uuid.fromString(line)));
            }
        } catch (IOException e) {
            LOG.warn("The list of flushed topics cannot be read, and counts as empty file={}", file, e);
        }
        return listed;
    }

    /// For a decision to keep data, so an outdated or corrupt list counts, and an unreadable one has every topic.
    static Predicate<Uuid> mayBeListedIn(LogStorage storage, Path directory) {
        Path file = directory.resolve(FILE_NAME);
        try {
            byte[] content = storage.existsOrThrow(file) ? storage.readAll(file) : new byte[0];
            var text = new String(content, StandardCharsets.US_ASCII);
            return id -> text.contains(id.toString());
        } catch (IOException e) {
            LOG.warn(
                    "The list of flushed topics cannot be read, so intact records of all topics are kept file={}",
                    file,
                    e);
            return _ -> true;
        }
    }

    /// As the previous process left them. Empty if there was none, or its release does not record them.
    public Optional<Set<Uuid>> previous() {
        return Optional.ofNullable(previous).map(Collections::unmodifiableSet);
    }

    /// Before the run marks get this epoch, which would outdate the files.
    synchronized void registered(long epoch) {
        brokerEpoch = epoch;
        outdated.addAll(directories);
        writeOutdated();
    }

    /// Durable on return, unless the result [#isIncomplete]. Also retries earlier writes.
    public synchronized void update(Collection<Uuid> added, Predicate<Uuid> isFlushed) {
        boolean removed = topics.removeIf(isFlushed.negate());
        if (topics.addAll(added) || removed) {
            outdated.addAll(directories);
        }
        if (brokerEpoch >= 0) {
            writeOutdated();
        }
    }

    /// Whether a write to a directory that is online has failed. Never waits for a disk.
    public boolean isIncomplete() {
        return incomplete;
    }

    private void writeOutdated() {
        if (outdated.isEmpty()) {
            return;
        }
        // Of fixed length, so that a registration moves no other line.
        String header = "version=" + FileFormat.FLUSHED_TOPICS.version() + " brokerEpoch=" + brokerEpoch;
        var text = new StringBuilder("%-40s\n".formatted(header));
        topics.forEach(id -> text.append(id).append('\n'));
        byte[] content = text.toString().getBytes(StandardCharsets.US_ASCII);
        outdated.removeIf(directory -> !directory.isOnline() || write(directory.path(), content));
        incomplete = !outdated.isEmpty();
    }

    private boolean write(Path directory, byte[] content) {
        try {
            RunMarkWriter.overwrite(storage, directory.resolve(FILE_NAME), content, true);
            if (incomplete) {
                // A file that is created at the registration gets this fsync with the run mark.
                storage.syncDirectory(directory);
            }
            return true;
        } catch (IOException e) {
            LOG.atLevel(incomplete ? Level.DEBUG : Level.WARN)
                    .log(
                            "Writing the list of flushed topics failed, and is retried path={} cause={}",
                            directory,
                            e.toString());
            return false;
        }
    }
}
