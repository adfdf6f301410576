package io.moldau.metadata.quorum.ratis;

import io.moldau.common.FullDisk;
import io.moldau.common.Uuid;
import io.moldau.common.disk.DurableDirectories;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.metadata.image.snapshot.ImageReader;
import io.moldau.metadata.quorum.StrictFiles;
import io.moldau.metadata.quorum.Voter;
import java.io.BufferedInputStream;
import java.io.BufferedWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What Ratis keeps on the disk, looked at before it is opened. Vote and voters, of which Ratis writes one copy
/// without a checksum, are put right from a second one; a damaged snapshot is set aside where an older one and the
/// log can take its place. All else is refused, with the file and what to do.
///
/// Used by one thread, while no server of Ratis runs on the directory; [#sealVoters] is called by a running one.
final class RaftFiles {

    private static final Logger LOG = LoggerFactory.getLogger(RaftFiles.class);

    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final String SET_ASIDE = "damaged.";

    private record Snapshot(Path path, int term, long index) {}

    private record Vote(long term, String candidate) {}

    private final Path directory;
    private final Path group;
    private final Uuid clusterId;
    private final CommitMark commitMark;
    private final VoteMark voteMark;
    private final SealedFile voters;
    private final SealedFile logSeals;

    /// @param directory of the voter
    /// @param group Ratis' directory in it
    RaftFiles(Path directory, Path group, Uuid clusterId, Uuid directoryId, CommitMark commitMark, VoteMark voteMark) {
        this.directory = directory;
        this.group = group;
        this.clusterId = clusterId;
        this.commitMark = commitMark;
        this.voteMark = voteMark;
        this.voters = new SealedFile(directory.resolve("voters.mark"), directoryId);
        this.logSeals = new SealedFile(directory.resolve("log.mark"), directoryId);
    }

    /// @return the snapshot that the log goes on from, null if there is none
    /// @throws IOException if the files do not hold all that was there
    ImageReader.@Nullable Loaded check() throws IOException {
        Path current = group.resolve("current");
        if (!StrictFiles.isDirectory(current)) {
            voteMark.read();
            voteMark.write(new VoteMark.Vote(0, ""));
            return null;
        }
        try {
            CommitMark.Mark mark = commitMark.read();
            // For their versions, before anything is repaired.
            voteMark.read();
            voters.read();
            List<Snapshot> damaged = new ArrayList<>();
            ImageReader.Loaded snapshot = newestSound(damaged);
            long covered = snapshot == null ? -1 : snapshot.index();
            RaftLogFiles.Contents log = RaftLogFiles.read(current, mark, covered, readSeals());
            checkNothingIsMissing(mark, covered, log, damaged);
            long term = Math.max(
                    Math.max(log.lastTerm(), mark == null ? 0 : mark.term()), snapshot == null ? 0 : snapshot.term());
            restoreVote(current.resolve("raft-meta"), term);
            if (log.first() == 0) {
                // Such a log has all changes of the voters.
                deleteEmptyVoters();
            }
            restoreVoters();
            // Ratis' copy of the first voters. It would refuse a corrected list of voters, or a corrupt copy.
            Files.deleteIfExists(current.resolve("raft-meta.bootstrap"));
            if (log.tail() instanceof RaftLogFiles.Tail tail) {
                // After a failed fsync these bytes are only in the page cache, and no other fsync would write them.
                DurableFiles.overwrite(tail.file(), tail.position(), tail.bytes());
            }
            setAside(damaged);
            deleteCovered(log.obsolete());
            restoreDigests(snapshot);
            writeSeals(log.seals());
            return snapshot;
        } catch (NewerFormatException e) {
            throw e;
        } catch (IOException e) {
            String remedy = FullDisk.isCauseOf(e)
                    ? "Free disk space there, then start this node again"
                    : QuorumDirectory.remedyFor(directory);
            throw new IOException(e.getMessage() + ". " + remedy, e);
        }
    }

    private void checkNothingIsMissing(
            CommitMark.@Nullable Mark mark, long covered, RaftLogFiles.Contents log, List<Snapshot> damaged)
            throws IOException {
        if (log.first() > covered + 1) {
            throw new IOException(
                    damaged.isEmpty()
                            ? "a metadata snapshot is missing in " + group.resolve("sm")
                                    + ": the log begins with entry "
                                    + log.first() + ", and " + (covered < 0 ? "there is no snapshot" : "the newest one")
                                    + (covered < 0 ? "" : " ends with entry " + covered)
                            : damaged.getFirst().path() + " is corrupt, and the log begins with entry " + log.first()
                                    + ", too late to do without it");
        }
        long end = Math.max(covered, log.last());
        if (mark != null && end < Math.max(mark.index(), mark.end())) {
            throw new IOException("the metadata log in " + group.resolve("current") + " ends with entry " + end
                    + ", but entry " + Math.max(mark.index(), mark.end())
                    + " was there: its newest file is missing, corrupt or an older one"
                    + (damaged.isEmpty() ? "" : ", and " + damaged.getFirst().path() + " is corrupt"));
        }
    }

    // ---- snapshots

    private ImageReader.@Nullable Loaded newestSound(List<Snapshot> damaged) throws IOException {
        for (Snapshot snapshot : snapshots()) {
            try (var in = new BufferedInputStream(Files.newInputStream(snapshot.path()), 1 << 16)) {
                ImageReader.Loaded loaded = ImageReader.read(in);
                if (loaded.index() == snapshot.index()
                        && loaded.term() == snapshot.term()
                        && isAsNoted(snapshot.path())
                        && (loaded.image().isEmpty()
                                || loaded.image().cluster().clusterId().equals(clusterId))) {
                    return loaded;
                }
                LOG.error(
                        "{} holds the metadata of cluster {} at offset {} and is ignored",
                        snapshot.path(),
                        loaded.image().cluster().clusterId(),
                        loaded.index());
            } catch (NewerFormatException e) {
                // The digest tells a newer version from a flipped bit.
                if (isAsNoted(snapshot.path())) {
                    throw e.in(snapshot.path());
                }
                LOG.error("{} is corrupt: its digest is wrong", snapshot.path());
            } catch (IOException | RuntimeException e) {
                LOG.error("{} is corrupt: {}", snapshot.path(), String.valueOf(e.getMessage()));
            }
            damaged.add(snapshot);
        }
        return null;
    }

    /// Whether the digest beside the snapshot is its own. One that differs in one place only is damaged itself.
    static boolean isAsNoted(Path snapshot) {
        try {
            MD5Hash stored = MD5FileUtil.readStoredMd5ForFile(snapshot.toFile());
            if (stored == null) {
                return true;
            }
            ByteBuffer noted = stored.getDigest();
            ByteBuffer found = MD5FileUtil.computeMd5ForFile(snapshot.toFile()).getDigest();
            int others = 0;
            for (int i = 0; i < found.limit(); i++) {
                others += noted.get(i) == found.get(i) ? 0 : 1;
            }
            return others <= 1;
        } catch (IOException | RuntimeException e) {
            LOG.debug("the digest of {} cannot be read", snapshot, e);
            return true;
        }
    }

    /// The newest first.
    private List<Snapshot> snapshots() throws IOException {
        List<Snapshot> found = new ArrayList<>();
        Path path = group.resolve("sm");
        if (StrictFiles.isDirectory(path)) {
            try (Stream<Path> files = Files.list(path)) {
                for (Path file : files.toList()) {
                    Matcher matcher = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
                    if (matcher.matches()) {
                        found.add(new Snapshot(
                                file, Integer.parseInt(matcher.group(1)), Long.parseLong(matcher.group(2))));
                    }
                }
            }
        }
        found.sort(Comparator.comparingLong(Snapshot::index).reversed());
        return found;
    }

    /// Ratis would take them. The newest stays, for a person to look at.
    private void setAside(List<Snapshot> damaged) throws IOException {
        if (damaged.isEmpty()) {
            return;
        }
        try (Stream<Path> files = Files.list(group.resolve("sm"))) {
            for (Path file : files.toList()) {
                if (String.valueOf(file.getFileName()).startsWith(SET_ASIDE)) {
                    Files.delete(file);
                }
            }
        }
        for (Snapshot snapshot : damaged) {
            Files.deleteIfExists(
                    MD5FileUtil.getDigestFileForFile(snapshot.path().toFile()).toPath());
            if (snapshot == damaged.getFirst()) {
                DurableFiles.rename(
                        snapshot.path(),
                        snapshot.path()
                                .resolveSibling(SET_ASIDE + snapshot.path().getFileName()));
            } else {
                Files.delete(snapshot.path());
            }
        }
        LOG.warn(
                "Loading the metadata from an older snapshot and the log, because {} is corrupt",
                damaged.getFirst().path());
    }

    /// A snapshot whose digest cannot be read would make Ratis do without any, and one with a wrong digest cannot
    /// be sent to others.
    private void restoreDigests(ImageReader.@Nullable Loaded newest) throws IOException {
        for (Snapshot snapshot : snapshots()) {
            MD5Hash stored;
            try {
                stored = MD5FileUtil.readStoredMd5ForFile(snapshot.path().toFile());
            } catch (IOException | RuntimeException e) {
                LOG.warn("The digest of {} is corrupt and is recomputed", snapshot.path(), e);
                stored = null;
            }
            boolean isNewest = newest != null && snapshot.index() == newest.index();
            if (stored == null || isNewest) {
                MD5Hash digest = MD5FileUtil.computeMd5ForFile(snapshot.path().toFile());
                if (!digest.equals(stored)) {
                    MD5FileUtil.saveMD5File(snapshot.path().toFile(), digest);
                }
            }
        }
    }

    /// Writes vote and voters of a log that begins after a snapshot, in a directory that has neither yet.
    void begin(long term, long index, RaftConfigurationProto configuration) throws IOException {
        Path current = group.resolve("current");
        DurableDirectories.create(current);
        voteMark.write(new VoteMark.Vote(term, ""));
        writeVote(current.resolve("raft-meta"), new Vote(term, ""));
        sealVoters(term, index, configuration);
        DurableFiles.replace(votersFile(), Objects.requireNonNull(voters.read()));
    }

    // ---- vote

    /// @param atLeast the term of something that is known to have been there
    private void restoreVote(Path file, long atLeast) throws IOException {
        Vote written = readVote(file);
        VoteMark.Vote sealed = voteMark.read();
        if (sealed == null) {
            if (written == null) {
                throw new IOException(
                        file + " is missing or corrupt, and so is vote.mark: this voter's last vote is unknown");
            }
            voteMark.write(new VoteMark.Vote(written.term(), written.candidate()));
            return;
        }
        long term = Math.max(Math.max(sealed.term(), atLeast), written == null ? 0 : written.term());
        String candidate = term == sealed.term()
                ? sealed.candidate()
                : written != null && written.term() == term ? written.candidate() : "";
        if (written == null || written.term() != term || !written.candidate().equals(candidate)) {
            LOG.warn("{} is corrupt or outdated and is rewritten: term={} votedFor={}", file, term, candidate);
            writeVote(file, new Vote(term, candidate));
        }
    }

    private static @Nullable Vote readVote(Path file) throws IOException {
        if (!StrictFiles.exists(file)) {
            return null;
        }
        var properties = new Properties();
        try {
            properties.load(new StringReader(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)));
            String candidate = properties.getProperty("votedFor");
            return candidate == null || properties.size() != 2
                    ? null
                    : new Vote(Long.parseLong(properties.getProperty("term", "")), candidate);
        } catch (IllegalArgumentException e) {
            LOG.debug("{} cannot be read", file, e);
            return null;
        }
    }

    /// As Ratis does.
    private static void writeVote(Path file, Vote vote) throws IOException {
        var properties = new Properties();
        properties.setProperty("term", Long.toString(vote.term()));
        properties.setProperty("votedFor", vote.candidate());
        var text = new java.io.StringWriter();
        try (var out = new BufferedWriter(text)) {
            properties.store(out, "");
        }
        DurableFiles.replace(file, ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8)));
    }

    // ---- voters

    /// Ratis has noted other voters, or the same in another term: notes them too. All that came later is in the log.
    synchronized void sealVoters(long term, long index, RaftConfigurationProto configuration) throws IOException {
        voters.replace(LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build()
                .toByteArray());
    }

    /// The voters that were last known to be committed; empty if there are none yet. Changes nothing.
    List<Voter> storedVoters() throws IOException {
        ByteBuffer sealed = voters.read();
        LogEntryProto stored = sealed == null ? readVoters(votersFile()) : LogEntryProto.parseFrom(sealed);
        return stored == null
                ? List.of()
                : ProtoUtils.toRaftPeers(stored.getConfigurationEntry().getPeersList()).stream()
                        .map(RatisQuorum::voter)
                        .toList();
    }

    /// A full disk at the first write of the voters leaves an empty file and no mark.
    void deleteEmptyVoters() throws IOException {
        if (voters.read() == null && StrictFiles.exists(votersFile()) && Files.size(votersFile()) == 0) {
            Files.delete(votersFile());
        }
    }

    private Path votersFile() {
        return group.resolve("current").resolve("raft-meta.conf");
    }

    void restoreVoters() throws IOException {
        Path file = votersFile();
        ByteBuffer sealed = voters.read();
        LogEntryProto written = readVoters(file);
        if (sealed == null) {
            if (written != null) {
                sealVoters(written.getTerm(), written.getIndex(), written.getConfigurationEntry());
            } else if (StrictFiles.exists(file)) {
                throw new IOException(file + " is corrupt, and so is voters.mark: the voters are unknown");
            }
            return;
        }
        LogEntryProto known = LogEntryProto.parseFrom(sealed);
        if (!known.equals(written)) {
            LOG.warn("{} is rewritten: it is corrupt, outdated, or was being written at a crash", file);
            DurableFiles.replace(file, ByteBuffer.wrap(known.toByteArray()));
        }
    }

    private static @Nullable LogEntryProto readVoters(Path file) throws IOException {
        if (!StrictFiles.exists(file)) {
            return null;
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(new ByteArrayInputStream(Files.readAllBytes(file)));
            return entry.hasConfigurationEntry() ? entry : null;
        } catch (org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException e) {
            LOG.debug("{} cannot be read", file, e);
            return null;
        }
    }

    // ---- log

    private List<RaftLogFiles.Seal> readSeals() throws IOException {
        ByteBuffer content = logSeals.read();
        List<RaftLogFiles.Seal> seals = new ArrayList<>();
        while (content != null && content.hasRemaining()) {
            seals.add(new RaftLogFiles.Seal(content.getLong(), content.getLong(), content.getLong()));
        }
        return seals;
    }

    private void writeSeals(List<RaftLogFiles.Seal> seals) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(seals.size() * 3 * Long.BYTES);
        for (RaftLogFiles.Seal seal : seals) {
            content.putLong(seal.start()).putLong(seal.end()).putLong(seal.digest());
        }
        logSeals.replace(content.array());
    }

    /// Checks the log as the next start will. Changes nothing.
    ///
    /// @param committed the last entry that was applied
    /// @param covered the last entry of the newest snapshot, -1 if there is none
    /// @throws IOException if that start would be refused
    RaftLogFiles.Contents verify(CommitMark.Mark committed, long covered) throws IOException {
        RaftLogFiles.Contents log = RaftLogFiles.read(group.resolve("current"), committed, covered, List.of());
        checkNothingIsMissing(committed, covered, log, List.of());
        return log;
    }

    /// Has the next start refuse a log that ends before the mark.
    void mark(CommitMark.Mark committed) throws IOException {
        commitMark.write(committed);
    }

    /// Notes what is in the log when nobody writes to it any more.
    void seal(CommitMark.Mark committed, RaftLogFiles.Contents log) throws IOException {
        writeSeals(log.seals());
        commitMark.write(new CommitMark.Mark(committed.term(), committed.index(), log.last(), committed.machineRun()));
    }

    /// For a log that a snapshot covers entirely.
    void deleteLog() throws IOException {
        deleteCovered(RaftLogFiles.files(group.resolve("current")));
    }

    /// @param files oldest first, so that a crash leaves no gap
    void deleteCovered(List<Path> files) throws IOException {
        for (Path file : files) {
            LOG.warn("{} is deleted: the log does not continue from it, and a snapshot covers it", file);
            Files.delete(file);
        }
        if (!files.isEmpty()) {
            DurableFiles.syncDirectory(group.resolve("current"));
        }
    }
}
