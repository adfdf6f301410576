package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.common.disk.DurableDirectories;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.quorum.StrictFiles;
import io.moldau.metadata.quorum.Voter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;

/// Gives a stopped controller the directory of a quorum of which it is the only voter: a snapshot and an empty
/// log.
///
/// The directory is written under another name and then renamed. An interruption leaves the old one, the new
/// one, or neither under the usual name; the old one is never deleted.
public final class RecoveredDirectory {
    private static final String NAME = "__cluster_metadata";
    private static final String UNFINISHED = NAME + ".new";
    private static final String KEPT = NAME + ".before-recovery.";

    private final Path data;

    /// @param data the controller's `metadata.log.dir`
    public RecoveredDirectory(Path data) {
        this.data = data;
    }

    /// The directory in use and those that earlier recoveries have kept, unless they lack a Raft folder.
    public List<Path> logs() throws IOException {
        try (Stream<Path> entries = Files.list(data)) {
            return entries.filter(entry -> {
                        String name = String.valueOf(entry.getFileName());
                        return (name.equals(NAME) || name.startsWith(KEPT)) && mayHaveLog(entry);
                    })
                    .sorted()
                    .toList();
        }
    }

    private static boolean mayHaveLog(Path directory) {
        try {
            return StrictFiles.isDirectory(directory.resolve("raft"));
        } catch (IOException _) {
            // Its reader reports the error. To throw here would also hide the logs that can be read.
            return true;
        }
    }

    /// The files that a controller locks while its log is open.
    public List<Path> lockFiles() throws IOException {
        Path raft = data.resolve(NAME).resolve("raft");
        if (!StrictFiles.isDirectory(raft)) {
            return List.of();
        }
        try (Stream<Path> groups = Files.list(raft)) {
            return groups.map(group -> group.resolve("in_use.lock"))
                    .filter(Files::exists)
                    .toList();
        }
    }

    /// The node that the directories belong to; -1 if none says.
    public int nodeId() throws IOException {
        var candidates = new ArrayList<>(List.of(data.resolve(NAME)));
        candidates.addAll(logs());
        return candidates.stream()
                .mapToInt(QuorumDirectory::nodeIdOf)
                .filter(id -> id >= 0)
                .findFirst()
                .orElse(-1);
    }

    /// Durable on return.
    ///
    /// @return where the previous directory is now, if there was one
    public Optional<Path> install(MetadataImage image, int nodeId, Uuid directoryId, RandomGenerator random)
            throws IOException {
        Path unfinished = data.resolve(UNFINISHED);
        FileUtils.deleteFully(unfinished);
        write(QuorumDirectory.open(unfinished, nodeId, image.cluster().clusterId(), directoryId, random), image);
        Path current = data.resolve(NAME);
        Optional<Path> kept = Optional.empty();
        if (StrictFiles.exists(current)) {
            int number = 1;
            while (StrictFiles.exists(data.resolve(KEPT + number))) {
                number++;
            }
            kept = Optional.of(data.resolve(KEPT + number));
            DurableFiles.rename(current, kept.get());
        }
        DurableFiles.rename(unfinished, current);
        return kept;
    }

    private static void write(QuorumDirectory directory, MetadataImage image) throws IOException {
        int term = image.provenance().epoch();
        directory.raiseStamp(image.features().moldauVersion());
        Path snapshots = directory.groupDirectory().resolve("sm");
        DurableDirectories.create(snapshots);
        Path snapshot = snapshots.resolve("snapshot." + term + "_" + image.offset());
        try (var out = new BufferedOutputStream(Files.newOutputStream(snapshot), 1 << 16)) {
            ImageWriter.write(image, image.offset(), term, out);
        }
        DurableFiles.force(snapshot);
        MD5FileUtil.saveMD5File(snapshot.toFile(), MD5FileUtil.computeMd5ForFile(snapshot.toFile()));
        DurableFiles.syncDirectory(snapshots);
        // The voter's address comes from its settings and its registration.
        var self = new Voter(directory.nodeId(), directory.directoryId(), "", 0);
        new RaftFiles(
                        directory.path(),
                        directory.groupDirectory(),
                        directory.clusterId(),
                        directory.directoryId(),
                        directory.commitMark(),
                        directory.voteMark())
                .begin(
                        term,
                        image.offset(),
                        RaftConfigurationProto.newBuilder()
                                .addPeers(RatisQuorum.peer(self).getRaftPeerProto())
                                .build());
        directory.markOpened();
        directory.markVoter(true);
    }
}
