package io.moldau.log.dir;

import static io.moldau.common.WriteCounts.FAILURE_STEP;

import io.moldau.log.dir.RunMarks.Previous;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What one log directory recorded about the last registered process, when it was opened.
///
/// @param cleanEpoch the broker epoch of that process if it stopped the directory cleanly, else -1
/// @param remounted whether its volume was mounted again without a clean stop or a reboot; `previous` ignores that
/// @param hasWitness false if the witness is missing or a copy; unlike [Previous#sameFiles], valid after a reboot
/// @param fsyncInterval a power loss lowers the write count at most to a multiple of this
public record DirectoryRun(
        Path path, long cleanEpoch, Previous previous, boolean remounted, boolean hasWitness, long fsyncInterval) {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryRun.class);

    static DirectoryRun read(LogStorage storage, LogDirectory directory) {
        Path path = directory.path();
        RunMark mark = RunMarks.read(storage, path).orElse(null);
        long markEpoch = mark == null ? -1 : mark.brokerEpoch();
        long cleanEpoch = directory.previousBrokerEpoch();
        if (cleanEpoch < 0) {
            long lastStop = LastStop.brokerEpoch(storage, path);
            cleanEpoch = lastStop >= markEpoch ? lastStop : -1;
        }
        try {
            RunVolume stored = RunVolume.read(storage, path);
            // An earlier release writes the mark alone.
            RunVolume volume = stored.brokerEpoch() >= markEpoch ? stored : RunVolume.UNKNOWN;
            Path witness = path.resolve(RunMarks.WITNESS);
            boolean hasWitness = storage.existsOrThrow(witness) && volume.mayBeWitness(storage.fileId(witness));
            boolean otherMount = !volume.mayBeMount(storage.mountId(path));
            Previous previous =
                    previous(storage, mark, mark != null && hasWitness && stampsMatch(storage, path, mark, otherMount));
            boolean remounted = cleanEpoch < 0 && previous.sameBoot() && otherMount;
            if (remounted) {
                LOG.warn("A volume was mounted again without a clean stop, and may have lost writes path={}", path);
            }
            long interval = volume.brokerEpoch() == markEpoch ? RunMarkWriter.FSYNC_INTERVAL : FAILURE_STEP;
            return new DirectoryRun(path, cleanEpoch, previous, remounted, hasWitness, interval);
        } catch (IOException e) {
            LOG.warn("The evidence of the previous run cannot be read path={}", path, e);
            return new DirectoryRun(path, cleanEpoch, previous(storage, mark, false), false, false, FAILURE_STEP);
        }
    }

    /// For a controller of an earlier release, which would not compare the write count after a power loss.
    Previous summary() {
        return remounted ? new Previous(previous.brokerEpoch(), true, false, previous.writeCount()) : previous;
    }

    private static Previous previous(LogStorage storage, @Nullable RunMark mark, boolean sameFiles) {
        if (mark == null) {
            return RunMarks.UNMARKED;
        }
        return new Previous(
                mark.brokerEpoch(),
                !storage.bootId().isEmpty() && mark.bootId().equals(storage.bootId()),
                sameFiles,
                mark.brokerEpoch() == RunMarks.INVALIDATED ? 0 : mark.writeCount());
    }

    /// @param otherMount whether the volume was mounted again, and so may have another device number
    private static boolean stampsMatch(LogStorage storage, Path directory, RunMark mark, boolean otherMount)
            throws IOException {
        Path witness = directory.resolve(RunMarks.WITNESS);
        String stamp = storage.stamp(witness);
        return stamp.equals(mark.witnessStamp())
                || (otherMount && withoutDevice(stamp).equals(withoutDevice(mark.witnessStamp())))
                || RunWitness.follows(
                        storage.readAll(witness), mark.writeCount(), storage.stamp(directory.resolve(RunMarks.MARK)));
    }

    private static String withoutDevice(String stamp) {
        return stamp.substring(stamp.indexOf('/') + 1);
    }
}
