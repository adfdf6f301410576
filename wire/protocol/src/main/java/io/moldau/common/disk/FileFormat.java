package io.moldau.common.disk;

import io.moldau.common.InvariantViolation;
import io.moldau.common.MoldauVersion;
import java.util.Arrays;
import java.util.Optional;

/// Every kind of file in a data directory, with the version that is written at each level of `moldau.version`.
///
/// To change a format, add a level, give the format its new version from that level on, and have the writer
/// pass its directory's stamp to [#version(MoldauVersion)]. The stamp, not the metadata, says what may be
/// written: raising it can fail, and it is what keeps older releases out. A version stays at its place in the
/// file, under the same checksum.
public enum FileFormat {
    /// Includes the formula of the log digests in it.
    LOG_JOURNAL("moldau-log-checkpoint|moldau-log-journal-\\d+", 1, 1),
    /// The witness belongs to its mark, and other content in it only proves nothing.
    RUN_MARK("moldau-run|moldau-run-witness(\\.failed)?", 1, 1),
    /// Written at every level: earlier releases ignore it.
    RUN_VOLUME("moldau-run-volume", 1, 1),

    /// Written at every level: earlier releases ignore it.
    FLUSHED_TOPICS("moldau-flushed-topics", 1, 1),
    METADATA_POSITION("moldau-metadata-position(\\.old)?", 1, 1),
    /// Written from level 2 on.
    CONTROLLERS("moldau-controllers", 1, 1),
    /// Written from level 2 on.
    METADATA_COPY("moldau-metadata-copy(\\.before-recovery)?", 1),
    LOG_MOVES("moldau-moves", 1, 1),
    /// Written at every level: earlier releases ignore it.
    SEGMENT_GAPS("moldau-gaps", 1, 1),
    /// Written at every level: earlier releases ignore it.
    EXPIRED_TOMBSTONES("moldau-expired", 1, 1),

    /// The stamp of the quorum's directory, so its version rises with every level.
    QUORUM_PROPERTIES("quorum\\.properties", 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17),
    RAFT_MARK("(commit|vote|voters|log)\\.mark", 0, 0),
    /// Our entries, in Ratis' segments and in the copies of truncated ones.
    RAFT_ENTRY(
            "log_\\d+-\\d+|log_inprogress_\\d+|term-\\d+-(offset-\\d+|snapshot--?\\d+-at-\\d+-entries)(\\.[0-9a-f]{8})?",
            1, 1),
    METADATA_SNAPSHOT(
            "((damaged\\.)?snapshot|prepared)\\.\\d+_\\d+|fetched\\.snapshot|metadata-snapshot"
                    + "|term-\\d+-snapshot-\\d+(-at-\\d+\\.[0-9a-f]{8})?",
            1, 1),

    /// Kafka's formats, with Kafka's versions. `meta.properties` holds the stamp of a log directory.
    /// `moldau-last-stop` is a renamed `.kafka_cleanshutdown`.
    KAFKA(
            "\\d{20}\\.(log|index|timeindex|txnindex|snapshot)(\\.(deleted|cleaned|swap))*"
                    + "|leader-epoch-checkpoint|partition\\.metadata|meta\\.properties|\\.kafka_cleanshutdown"
                    + "|(recovery-point|log-start|replication|cleaner)-offset-checkpoint|moldau-last-stop",
            0,
            0),
    /// Ratis' formats.
    RATIS("raft-meta(\\.(conf|bootstrap))?|in_use\\.lock|snapshot\\.\\d+_\\d+\\.md5", 0, 0),
    /// Files whose content is never read.
    MARKER(
            "\\.lock|\\.moldau-(reserve(-last)?|probe)|(recovering|founder|superseded)\\.mark|(found|resume|stop)\\.order"
                    + "|moldau-fsync-failed",
            0,
            0),
    /// Written at every level: earlier releases ignore it.
    LEADER_EPOCH_MARK("moldau-leader-epoch", 1, 1);

    private static final String TEMPORARY = ".tmp";

    private final String names;

    @SuppressWarnings("ImmutableEnumChecker") // Never changed or handed out.
    private final int[] versions;

    /// @param names a regular expression
    /// @param versions from level 0 on; the last one also holds for all later levels
    FileFormat(String names, int... versions) {
        this.names = names;
        this.versions = versions;
    }

    /// The format of files with this name, or of the file that a temporary one will replace.
    public static Optional<FileFormat> of(String fileName) {
        String name =
                fileName.endsWith(TEMPORARY) ? fileName.substring(0, fileName.length() - TEMPORARY.length()) : fileName;
        return Arrays.stream(values()).filter(it -> name.matches(it.names)).findFirst();
    }

    /// The version to write in a directory with that stamp.
    public int version(MoldauVersion stamp) {
        return versions[Math.min(stamp.level(), versions.length - 1)];
    }

    /// The version of a format that is the same at all levels.
    public int version() {
        int latest = version(MoldauVersion.LATEST);
        if (latest != version(MoldauVersion.OLDEST)) {
            throw new InvariantViolation(this + " differs between levels: its writer must pass the directory's stamp");
        }
        return latest;
    }

    /// Call it only for a version whose checksum, if it has one, is right.
    ///
    /// @param file named in the message
    public void checkReadable(Object file, long found) throws NewerFormatException {
        int latest = version(MoldauVersion.LATEST);
        if (found > latest) {
            throw new NewerFormatException(file, "format version", found, latest);
        }
    }
}
