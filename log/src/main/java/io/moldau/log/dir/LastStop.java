package io.moldau.log.dir;

import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clean-shutdown marker of a directory between a start and its registration. No record is acknowledged in that
/// time, so the directory is still complete if the start is killed.
final class LastStop {

    static final String FILE_NAME = "moldau-last-stop";

    private static final Logger LOG = LoggerFactory.getLogger(LastStop.class);

    private LastStop() {}

    /// Removes the marker. The caller fsyncs the directory.
    static void takeMarker(LogStorage storage, Path directory, long brokerEpoch) throws IOException {
        Path marker = directory.resolve(CleanShutdownMarker.FILE_NAME);
        if (brokerEpoch >= 0) {
            try {
                storage.rename(marker, directory.resolve(FILE_NAME));
                return;
            } catch (IOException e) {
                LOG.warn("The clean-shutdown marker cannot be kept until the registration path={}", directory, e);
            }
        }
        storage.delete(marker);
    }

    /// -1 if it is unknown.
    static long brokerEpoch(LogStorage storage, Path directory) {
        try {
            return CleanShutdownMarker.readFile(storage, directory.resolve(FILE_NAME))
                    .orElse(-1);
        } catch (IOException e) {
            LOG.warn("The last clean stop cannot be read path={}", directory, e);
            return -1;
        }
    }
}
