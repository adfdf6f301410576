package io.moldau.metadata.quorum.ratis;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.disk.DurableDirectories;
import io.moldau.common.disk.FileFormat;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.metadata.quorum.StrictFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a voter and the file that says whose it is.
///
///     quorum.properties   cluster id, node id, directory id, whether the log was ever opened here, whether it is a
///     voter's commit.mark         see CommitMark vote.mark           see VoteMark voters.mark         see RaftFiles
///     raft/               Ratis' own; it must hold nothing else
public final class QuorumDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumDirectory.class);

    private static final String CHECKSUM = "checksum=";
    private static final Set<String> KEYS =
            Set.of("version", "cluster.id", "node.id", "directory.id", "opened", "voter", "fixed", "checksum");

    private final Path path;
    private final Uuid clusterId;
    private final int nodeId;
    private final Uuid directoryId;
    private boolean opened;
    private volatile boolean voter;
    private volatile boolean fixedKey;
    private volatile String mountId = "";

    /// The level whose formats may be written here. It is stored as the version of `quorum.properties`, which
    /// every release checks. Written under this object's lock.
    private volatile MoldauVersion stamp = MoldauVersion.OLDEST;

    private boolean stampFailing;
    private boolean voterUnstored;

    private QuorumDirectory(Path path, Uuid clusterId, int nodeId, Uuid directoryId, boolean opened, boolean voter) {
        this.path = path;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.directoryId = directoryId;
        this.opened = opened;
        this.voter = voter;
    }

    /// Opens the directory, or prepares it if it is new.
    ///
    /// @param clusterId what the directory must belong to; null: whatever it says, and a random one if it is new
    /// @throws IOException if it belongs to another node or cluster, or its log is gone
    public static QuorumDirectory open(Path path, int nodeId, @Nullable Uuid clusterId, RandomGenerator random)
            throws IOException {
        return open(path, nodeId, clusterId, null, random);
    }

    /// The same with an id for the directory if it is new; null: a random one.
    public static QuorumDirectory open(
            Path path, int nodeId, @Nullable Uuid clusterId, @Nullable Uuid directoryId, RandomGenerator random)
            throws IOException {
        DurableDirectories.create(path);
        Path file = path.resolve("quorum.properties");
        if (!StrictFiles.exists(file)) {
            refuseOrphanedLog(path);
            var directory = new QuorumDirectory(
                    path,
                    clusterId == null ? Uuid.random(random) : clusterId,
                    nodeId,
                    directoryId == null ? Uuid.random(random) : directoryId,
                    false,
                    false);
            directory.store();
            return directory;
        }
        Properties properties = read(file);
        var directory = new QuorumDirectory(
                path,
                Uuid.fromString(required(properties, "cluster.id", file)),
                Integer.parseInt(required(properties, "node.id", file)),
                Uuid.fromString(required(properties, "directory.id", file)),
                Boolean.parseBoolean(required(properties, "opened", file)),
                // Earlier releases knew nothing but voters.
                Boolean.parseBoolean(properties.getProperty("voter", properties.getProperty("opened"))));
        directory.stamp = stamp(properties, file);
        directory.fixedKey = Boolean.parseBoolean(properties.getProperty("fixed"));
        if (directory.nodeId != nodeId) {
            throw new IOException(path + " belongs to node " + directory.nodeId + ", but this is node " + nodeId
                    + ": set node.id=" + directory.nodeId + " or give this node a directory of its own");
        }
        if (clusterId != null && !directory.clusterId.equals(clusterId)) {
            throw new IOException(path + " belongs to cluster " + directory.clusterId + ", but this node is of cluster "
                    + clusterId + ": use the directory of that cluster, or an empty one");
        }
        if (!directory.opened) {
            directory.removeHalfMadeLog();
        } else if (!StrictFiles.isDirectory(directory.groupDirectory())) {
            throw new IOException("the metadata log " + directory.groupDirectory() + " is gone, though " + file
                    + " says it was there: restore it, or move " + path
                    + " away to start as a voter that lost its disk and copies the log from the leader"
                    + orRecover(path));
        }
        return directory;
    }

    /// Names the current mount of the volume, before the log is opened.
    public void mountedAs(String mountId) {
        this.mountId = mountId;
    }

    /// Without the file nobody knows whose log it is, and a new identity would begin other metadata.
    private static void refuseOrphanedLog(Path path) throws IOException {
        Path raft = path.resolve("raft");
        if (!StrictFiles.isDirectory(raft)) {
            return;
        }
        try (Stream<Path> groups = Files.list(raft)) {
            for (Path group : groups.toList()) {
                if (wasUsed(group)) {
                    throw new IOException(path.resolve("quorum.properties")
                            + " is missing, but there is a metadata log in " + group + ". "
                            + remedy(path.resolve("quorum.properties")));
                }
            }
        }
    }

    private static Properties read(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        int end = text.lastIndexOf(CHECKSUM);
        boolean sound = end < 0 || text.substring(end).equals(checksum(text.substring(0, end)));
        var properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is corrupt: " + e.getMessage() + ". " + remedy(file), e);
        }
        String version = properties.getProperty("version", "");
        if (sound && version.matches("\\d{1,9}")) {
            // Before the keys: a newer version may have others.
            FileFormat.QUORUM_PROPERTIES.checkReadable(file, Integer.parseInt(version));
        }
        if (!sound || properties.isEmpty() || !KEYS.containsAll(properties.stringPropertyNames())) {
            throw new IOException(file + " is corrupt. " + remedy(file));
        }
        return properties;
    }

    private static MoldauVersion stamp(Properties properties, Path file) throws IOException {
        String version = required(properties, "version", file);
        return Arrays.stream(MoldauVersion.values())
                .filter(level -> version.equals(Integer.toString(FileFormat.QUORUM_PROPERTIES.version(level))))
                .findFirst()
                .orElseThrow(
                        () -> new IOException(file + " is corrupt: it has version " + version + ". " + remedy(file)));
    }

    /// Changes nothing. A missing or corrupt `quorum.properties` passes: [#open] refuses that.
    ///
    /// @throws NewerFormatException if the directory is of a level that this release does not know
    public static void checkStamp(Path path) throws NewerFormatException {
        Path file = path.resolve("quorum.properties");
        try {
            if (StrictFiles.exists(file)) {
                read(file);
            }
        } catch (NewerFormatException e) {
            throw e;
        } catch (IOException e) {
            LOG.debug("the stamp in {} cannot be read", file, e);
        }
    }

    /// Durable on return. A stamp never goes down.
    void raiseStamp(MoldauVersion level) throws IOException {
        if (!stamp.isAtLeast(level)) {
            synchronized (this) {
                if (!stamp.isAtLeast(level)) {
                    store(level);
                    stamp = level;
                }
            }
        }
    }

    /// [#raiseStamp] for a caller that tries again: a failure is logged once.
    synchronized void tryRaiseStamp(MoldauVersion level) {
        try {
            raiseStamp(level);
            stampFailing = false;
        } catch (IOException e) {
            if (!stampFailing) {
                LOG.warn("{} keeps its older formats until it can be written; check its disk", path, e);
            }
            stampFailing = true;
        }
    }

    private static String checksum(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + Long.toHexString(crc.getValue()) + "\n";
    }

    /// A process that ended while Ratis made the directory leaves one that Ratis does not take any more.
    private void removeHalfMadeLog() throws IOException {
        Path group = groupDirectory();
        if (!StrictFiles.isDirectory(group) || wasUsed(group)) {
            return;
        }
        try (Stream<Path> files = Files.walk(group)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /// Whether the folder has a vote, log entries or a snapshot. An incomplete restore may have only some of them.
    private static boolean wasUsed(Path group) throws IOException {
        try (Stream<Path> files = Files.walk(group)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .anyMatch(name ->
                            name.equals("raft-meta") || name.startsWith("log_") || name.startsWith("snapshot."));
        }
    }

    private static String required(Properties properties, String key, Path file) throws IOException {
        String value = properties.getProperty(key);
        if (value == null) {
            throw new IOException(file + " lacks " + key);
        }
        return value;
    }

    /// Remembers that a log exists here: from now on a missing one is an error.
    void markOpened() throws IOException {
        if (!opened) {
            opened = true;
            store();
        }
    }

    /// Whether the node was a voter when it last heard about it.
    boolean isVoter() {
        return voter;
    }

    /// If the write fails, the change holds in memory, and the next call writes again.
    synchronized void markVoter(boolean now) throws IOException {
        if (voter != now || voterUnstored) {
            voter = now;
            voterUnstored = true;
            store();
            voterUnstored = false;
        }
    }

    /// The directory id in this node's key as a voter: zero while it has the key that `controller.quorum.voters` gave
    /// it.
    /// Stored from level 2 on. The log cannot say this, since a new disk replays the entries that name the old key.
    public Uuid voterDirectoryId() {
        return fixedKey ? Uuid.ZERO : directoryId;
    }

    synchronized void markFixedKey(boolean now) throws IOException {
        if (fixedKey != now) {
            fixedKey = now;
            if (isAtLeast(MoldauVersion.LEVEL_2)) {
                store();
            }
        }
    }

    boolean isAtLeast(MoldauVersion level) {
        return stamp.isAtLeast(level);
    }

    private synchronized void store() throws IOException {
        store(stamp);
    }

    private void store(MoldauVersion level) throws IOException {
        String text =
                "version=" + FileFormat.QUORUM_PROPERTIES.version(level) + "\ncluster.id=" + clusterId + "\nnode.id="
                        + nodeId + "\ndirectory.id=" + directoryId + "\nopened=" + opened + "\nvoter=" + voter + "\n"
                        + (fixedKey && level.isAtLeast(MoldauVersion.LEVEL_2) ? "fixed=true\n" : "");
        DurableFiles.replace(
                path.resolve("quorum.properties"),
                ByteBuffer.wrap((text + checksum(text)).getBytes(StandardCharsets.UTF_8)));
    }

    /// Zero if the volume cannot be examined.
    long usableBytes() {
        return path().toFile().getUsableSpace();
    }

    public Path path() {
        return path;
    }

    public Uuid clusterId() {
        return clusterId;
    }

    public int nodeId() {
        return nodeId;
    }

    public Uuid directoryId() {
        return directoryId;
    }

    /// Where Ratis keeps log and snapshots.
    public Path raftDirectory() {
        return path.resolve("raft");
    }

    /// The cluster whose metadata log is in the directory; null if there is none. Changes nothing.
    ///
    /// @throws IOException if the file that says so is damaged, or is missing beside a log
    public static @Nullable Uuid clusterIdOf(Path path) throws IOException {
        Path file = path.resolve("quorum.properties");
        if (!StrictFiles.exists(file)) {
            refuseOrphanedLog(path);
            return null;
        }
        return Uuid.fromString(required(read(file), "cluster.id", file));
    }

    /// The node that the directory belongs to; -1 if its `quorum.properties` is missing or corrupt.
    static int nodeIdOf(Path path) {
        Path file = path.resolve("quorum.properties");
        try {
            return Integer.parseInt(required(read(file), "node.id", file));
        } catch (IOException | NumberFormatException e) {
            LOG.debug("the node id in {} cannot be read", file, e);
            return -1;
        }
    }

    /// Whether Ratis has ever started on this directory.
    synchronized boolean wasOpened() {
        return opened;
    }

    CommitMark commitMark() {
        return new CommitMark(path.resolve("commit.mark"), directoryId, mountId);
    }

    VoteMark voteMark() {
        return new VoteMark(path.resolve("vote.mark"), directoryId);
    }

    UUID groupId() {
        return new UUID(clusterId.mostSignificantBits(), clusterId.leastSignificantBits());
    }

    Path groupDirectory() {
        return raftDirectory().resolve(groupId().toString());
    }

    private static String remedy(Path file) {
        return remedyFor(file.resolveSibling(""));
    }

    static String remedyFor(Path directory) {
        return "Restore the file, or, while the other voters are up and have all metadata, move " + directory
                + " away and start this node again: it gets everything from them" + orRecover(directory);
    }

    private static String orRecover(Path directory) {
        return ". If no majority is left, as on a single node, run 'moldau quorum recover --data "
                + directory.toAbsolutePath().getParent() + "'";
    }
}
