package io.moldau.metadata.quorum.admission;

import io.moldau.common.disk.DurableDirectories;
import io.moldau.metadata.quorum.StrictFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/// What the directory of the metadata log says about a controller's right to vote. Empty files hold what the log
/// cannot; a voter in good standing has neither, like one of a release that does not know them.
///
///     recovering.mark   the log is being refilled after a loss: its entries give no right to vote
///     founder.mark      this controller founded the cluster: it votes although its log may still be empty
///     outdated.mark     another controller has adopted newer metadata of Kafka: this one votes but does not stand
///     superseded.mark   a recovered quorum has replaced the one of this log: it neither votes nor serves
public final class AdmissionFiles {

    private static final String RECOVERING = "recovering.mark";
    private static final String FOUNDER = "founder.mark";
    private static final String OUTDATED = "outdated.mark";
    private static final String SUPERSEDED = "superseded.mark";
    /// raft/GROUP/current/FILE
    private static final int LOG_DEPTH = 3;

    private final Path directory;

    public AdmissionFiles(Path directory) {
        this.directory = directory;
    }

    /// Whether the directory has ever held an entry. A log that is damaged counts: it is refused when it is opened.
    public boolean hasLog() throws IOException {
        if (StrictFiles.exists(directory.resolve("commit.mark"))
                || StrictFiles.exists(directory.resolve("voters.mark"))) {
            return true;
        }
        Path raft = directory.resolve("raft");
        if (!StrictFiles.isDirectory(raft)) {
            return false;
        }
        try (Stream<Path> files = Files.walk(raft, LOG_DEPTH)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .anyMatch(name -> name.startsWith("log_") || name.startsWith("snapshot."));
        }
    }

    /// Whether its log is a partial copy.
    public boolean isRecovering() throws IOException {
        return StrictFiles.exists(directory.resolve(RECOVERING)) && !isFounder();
    }

    boolean isFounder() throws IOException {
        return StrictFiles.exists(directory.resolve(FOUNDER));
    }

    void markRecovering() throws IOException {
        create(RECOVERING);
    }

    void markFounder() throws IOException {
        create(FOUNDER);
    }

    boolean isSuperseded() throws IOException {
        return StrictFiles.exists(directory.resolve(SUPERSEDED));
    }

    void markSuperseded() throws IOException {
        create(SUPERSEDED);
    }

    boolean isOutdated() throws IOException {
        return StrictFiles.exists(directory.resolve(OUTDATED));
    }

    void markOutdated() throws IOException {
        create(OUTDATED);
    }

    void clearOutdated() throws IOException {
        Files.deleteIfExists(directory.resolve(OUTDATED));
        sync();
    }

    /// From now on the log speaks for itself.
    void clear() throws IOException {
        for (String name : new String[] {RECOVERING, FOUNDER}) {
            if (Files.deleteIfExists(directory.resolve(name))) {
                sync();
            }
        }
    }

    private void create(String name) throws IOException {
        DurableDirectories.create(directory);
        try (var file =
                FileChannel.open(directory.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        sync();
    }

    private void sync() throws IOException {
        sync(directory);
    }

    static void sync(Path directory) throws IOException {
        try (var folder = FileChannel.open(directory, StandardOpenOption.READ)) {
            folder.force(true);
        }
    }
}
