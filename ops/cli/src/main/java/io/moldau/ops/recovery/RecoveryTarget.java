package io.moldau.ops.recovery;

import io.moldau.broker.lifecycle.DataDirectories;
import io.moldau.broker.lifecycle.RehearsalDirectories;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.common.Uuid;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.ratis.RecoveredDirectory;
import io.moldau.metadata.recovery.Rehearsal;
import io.moldau.ops.cli.ToolException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The data directory of the controller that becomes the only voter. Holds its locks until it is closed.
public final class RecoveryTarget implements Closeable {
    private static final String IDENTITY = "meta.properties";

    private final Path data;
    private final RecoveredDirectory directory;
    private final List<Closeable> locks = new ArrayList<>();

    /// Changes nothing.
    ///
    /// @throws ToolException if a node uses the directory
    public RecoveryTarget(Path data) throws IOException {
        this.data = data;
        this.directory = new RecoveredDirectory(data);
        lock();
    }

    private void lock() throws IOException {
        var files = new ArrayList<>(directory.lockFiles());
        files.add(data.resolve(".lock"));
        files.add(data.resolve("__cluster_metadata/.lock"));
        for (Path file : files) {
            try {
                if (Files.exists(file)) {
                    locks.add(new NioLogStorage().lock(file));
                }
            } catch (IOException e) {
                close();
                throw new ToolException(
                        data + " is in use, or cannot be locked (" + e.getMessage() + ").",
                        "Stop its node first, and run the command as the user that owns the directory.");
            }
        }
    }

    /// @param given by the operator
    /// @throws ToolException if neither the directory nor the operator says, or they disagree
    public int nodeId(@Nullable Integer given) throws IOException {
        String text = identity().getProperty("node.id", "").strip();
        int stored = text.matches("\\d{1,9}") ? Integer.parseInt(text) : directory.nodeId();
        if (given != null && stored >= 0 && given != stored) {
            throw new ToolException(
                    data + " belongs to node " + stored + ", not to node " + given + ".",
                    "Leave --node-id out, or name an empty directory.");
        }
        int id = given == null ? stored : given;
        if (id < 0) {
            throw new ToolException(
                    "The node id of " + data + " is not known.", "Give the new controller's node.id with --node-id.");
        }
        return id;
    }

    /// @param converted whether [#convertForRehearsal] is to precede the installation
    /// @throws ToolException if the node would refuse the directory with this metadata in it
    public void checkIdentity(int nodeId, Uuid clusterId, boolean converted) throws IOException {
        Uuid expected = converted
                ? RehearsalDirectories.clusterId(data)
                        .filter(own -> Rehearsal.id(own).equals(clusterId))
                        .orElse(clusterId)
                : clusterId;
        try {
            var _ = DataDirectories.clusterId(List.of(data), nodeId, expected.toString());
        } catch (StartException e) {
            throw new ToolException(
                    data + " cannot hold the metadata of cluster " + clusterId + ": " + e.getMessage(),
                    "Name a directory of this cluster, or an empty one, with --data.");
        }
    }

    /// Any other user than root cannot write another user's directory.
    ///
    /// @throws ToolException if the node could not write the files that this user creates
    public void checkOwner(String user) throws IOException {
        Path identity = data.resolve(IDENTITY);
        String owner = Files.getOwner(Files.exists(identity) ? identity : data).getName();
        if (user.equals("root") && !owner.equals(user)) {
            throw new ToolException(
                    data + " belongs to user " + owner
                            + ", whose node could not write a metadata log that root creates.",
                    "Run the command as " + owner + ", and let that user read the sources.");
        }
    }

    public void convertForRehearsal() throws IOException {
        RehearsalDirectories.convert(new NioLogStorage(), data);
    }

    /// @return where the previous metadata log is now, if there was one
    public Optional<Path> install(MetadataImage image, int nodeId, RandomGenerator random) throws IOException {
        if (!Files.exists(data.resolve(IDENTITY)) && directory.nodeId() < 0) {
            // The voter's name includes the directory's id. This takes the lock itself.
            close();
            var _ = DataDirectories.open(
                    List.of(data), data, nodeId, image.cluster().clusterId().toString(), random);
            lock();
        }
        String id = identity().getProperty("directory.id");
        Optional<Path> kept = directory.install(
                image, nodeId, id == null ? Uuid.random(random) : Uuid.fromString(id.strip()), random);
        if (Rehearsal.isRehearsal(image.cluster().clusterId())) {
            RehearsalDirectories.bind(new NioLogStorage(), data, image);
        }
        return kept;
    }

    /// Empty for a new directory, and for a `metadata.log.dir` that is none of `log.dirs`.
    private Properties identity() throws IOException {
        var properties = new Properties();
        if (Files.exists(data.resolve(IDENTITY))) {
            try (var in = Files.newInputStream(data.resolve(IDENTITY))) {
                properties.load(in);
            } catch (IllegalArgumentException e) {
                throw new IOException(data.resolve(IDENTITY) + " is corrupt", e);
            }
        }
        return properties;
    }

    @Override
    public void close() throws IOException {
        while (!locks.isEmpty()) {
            locks.removeLast().close();
        }
    }
}
