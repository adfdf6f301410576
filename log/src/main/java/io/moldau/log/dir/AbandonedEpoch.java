package io.moldau.log.dir;

import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `moldau-abandoned-epoch`: the highest leader epoch of all metadata that an operator has abandoned for this log
/// directory. The logs do not keep it: recovery drops the epoch of one whose records are all deleted or tiered.
final class AbandonedEpoch {

    static final String FILE_NAME = "moldau-abandoned-epoch";

    private static final Logger LOG = LoggerFactory.getLogger(AbandonedEpoch.class);
    private static final Pattern LINE = Pattern.compile("version=1 leaderEpoch=(\\d{1,10})\n");

    private AbandonedEpoch() {}

    /// Raises it to `leaderEpoch`, and to the epochs in the checkpoints of the directory's logs. Durable on return.
    static void raise(LogStorage storage, Path directory, int leaderEpoch) throws IOException {
        int stored = read(storage, directory);
        int highest = Math.max(stored, leaderEpoch);
        for (String name : storage.list(directory)) {
            Path folder = directory.resolve(name);
            if (StoredEpochs.exist(storage, folder)) {
                highest = Math.max(highest, StoredEpochs.read(storage, folder).latestEpoch());
            }
        }
        if (highest > stored) {
            String line = "version=" + FileFormat.ABANDONED_EPOCH.version() + " leaderEpoch=" + highest + "\n";
            storage.replace(directory.resolve(FILE_NAME), line.getBytes(StandardCharsets.UTF_8), true);
        }
    }

    /// -1 if the file is missing, corrupt or unreadable.
    static int read(LogStorage storage, Path directory) {
        Path file = directory.resolve(FILE_NAME);
        try {
            if (!storage.existsOrThrow(file)) {
                return -1;
            }
            var line = LINE.matcher(new String(storage.readAll(file), StandardCharsets.UTF_8));
            if (!line.matches()) {
                throw new IOException("it is corrupt");
            }
            return Integer.parseInt(line.group(1));
        } catch (IOException | NumberFormatException e) {
            LOG.warn(
                    "Only the logs' leader epochs count, as a file cannot be read file={} cause={}",
                    file,
                    e.toString());
            return -1;
        }
    }
}
