package io.moldau.log.dir;

import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.recovery.CleanShutdownMarker.Content;
import io.moldau.log.recovery.CleanShutdownMarker.Run;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A clean-shutdown marker as evidence that a directory is complete. A start keeps it under another name until the
/// registration: no record is acknowledged in that time, so it still holds if the start is killed.
final class LastStop {

    static final String FILE_NAME = "moldau-last-stop";

    private static final Logger LOG = LoggerFactory.getLogger(LastStop.class);

    private LastStop() {}

    static void writeMarker(LogStorage storage, Path directory, long brokerEpoch) throws IOException {
        // A killed process may have left the mark, and a power loss must not lower it below the marker's.
        Run run = RunMarks.read(storage, directory)
                .filter(_ -> RunMarks.fsync(storage, directory))
                .map(mark -> new Run(mark.brokerEpoch(), mark.writeCount()))
                .orElse(null);
        CleanShutdownMarker.write(storage, directory, new Content(brokerEpoch, run));
    }

    /// Durably removes the marker from its place.
    ///
    /// @return the broker epoch of the stop that it proves, else -1
    static long takeMarker(LogStorage storage, Path directory, Content marker) throws IOException {
        long brokerEpoch = provenEpoch(storage, directory, marker);
        Path file = directory.resolve(CleanShutdownMarker.FILE_NAME);
        if (brokerEpoch >= 0) {
            try {
                storage.rename(file, directory.resolve(FILE_NAME));
            } catch (IOException e) {
                LOG.warn("The clean-shutdown marker cannot be kept until the registration path={}", directory, e);
            }
        } else if (marker.brokerEpoch() >= 0) {
            // Without the marker, the copy could pass for the original after a power loss.
            storage.delete(directory.resolve(RunMarks.WITNESS));
        }
        storage.delete(file);
        storage.syncDirectory(directory);
        return brokerEpoch;
    }

    /// Of the marker that an earlier start has kept, -1 if there is none.
    static long brokerEpoch(LogStorage storage, Path directory) {
        try {
            Content marker = CleanShutdownMarker.readFile(storage, directory.resolve(FILE_NAME));
            return marker == null ? -1 : provenEpoch(storage, directory, marker);
        } catch (IOException e) {
            LOG.warn("The last clean stop cannot be read path={}", directory, e);
            return -1;
        }
    }

    /// The marker is a hidden file, so it outlives `rm -r DIR/*` and the restore of an older copy.
    private static long provenEpoch(LogStorage storage, Path directory, Content marker) throws IOException {
        boolean hadMark = marker.run() != null || storage.existsOrThrow(directory.resolve(RunMarks.MARK));
        boolean restored = (hadMark && !storage.existsOrThrow(directory.resolve(RunMarks.WITNESS)))
                || (marker.run() instanceof Run stop
                        && RunMarks.read(storage, directory)
                                .filter(mark -> hasReached(mark, stop))
                                .isEmpty());
        if (restored && marker.brokerEpoch() >= 0) {
            LOG.warn("A log directory is not as its clean stop left it, and counts as restored path={}", directory);
            return -1;
        }
        return marker.brokerEpoch();
    }

    private static boolean hasReached(RunMark mark, Run stop) {
        return mark.brokerEpoch() == stop.brokerEpoch()
                ? mark.writeCount() >= stop.writeCount()
                : mark.brokerEpoch() > stop.brokerEpoch();
    }
}
