package io.moldau.log.dir;

import io.moldau.log.epoch.LeaderEpochCheckpoint;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader epoch checkpoint of a log that is not open. It can lack the latest epochs.
final class StoredEpochs {

    private static final Logger LOG = LoggerFactory.getLogger(StoredEpochs.class);

    private StoredEpochs() {}

    /// Empty if the file is missing, corrupt or unreadable.
    static LeaderEpochHistory read(LogStorage storage, Path folder) {
        Path file = folder.resolve(LeaderEpochCheckpoint.FILE_NAME);
        try {
            return LeaderEpochCheckpoint.parse(storage.readAll(file)).orElse(LeaderEpochHistory.EMPTY);
        } catch (IOException e) {
            LOG.info("The leader epochs of a log cannot be read file={} cause={}", file, e.toString());
            return LeaderEpochHistory.EMPTY;
        }
    }
}
