package io.moldau.log.dir;

import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// The content of `moldau-run-volume`: where the directory was at a registration.
///
/// @param mountId empty if it was unknown
/// @param witnessId the witness's [file id][LogStorage#fileId], empty if the file system may not keep it
record RunVolume(long brokerEpoch, String mountId, String witnessId) {

    static final String FILE_NAME = "moldau-run-volume";

    /// Contradicts no mount and no witness.
    static final RunVolume UNKNOWN = new RunVolume(-1, "", "");

    private static final Pattern LINE =
            Pattern.compile("version=1 brokerEpoch=(\\d{1,18}) mount=(\\S*) witness=(\\S*) *\n");

    static RunVolume current(LogStorage storage, Path directory, long brokerEpoch) throws IOException {
        String mount = storage.mountId(directory);
        // Some of the file systems that have no mount id draw new inode numbers at each mount.
        return new RunVolume(
                brokerEpoch, mount, mount.isEmpty() ? "" : storage.fileId(directory.resolve(RunMarks.WITNESS)));
    }

    static RunVolume read(LogStorage storage, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        var line = LINE.matcher(
                storage.existsOrThrow(file) ? new String(storage.readAll(file), StandardCharsets.UTF_8) : "");
        return line.matches() ? new RunVolume(Long.parseLong(line.group(1)), line.group(2), line.group(3)) : UNKNOWN;
    }

    /// Of fixed length, so that it can be overwritten on a full disk.
    byte[] toBytes() {
        String line = "version=" + FileFormat.RUN_VOLUME.version() + " brokerEpoch=" + brokerEpoch + " mount=" + mountId
                + " witness=" + witnessId;
        return "%-255s\n".formatted(line).getBytes(StandardCharsets.UTF_8);
    }

    boolean mayBeMount(String id) {
        return mountId.isEmpty() || mountId.equals(id);
    }

    boolean mayBeWitness(String id) {
        return id.startsWith(witnessId) || witnessId.startsWith(id);
    }
}
