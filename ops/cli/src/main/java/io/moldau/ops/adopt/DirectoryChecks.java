package io.moldau.ops.adopt;

import io.moldau.common.Uuid;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// Checks that the directories are those of one stopped KRaft node. Changes nothing.
final class DirectoryChecks {

    /// @param clusterId null if no directory names a usable one
    /// @param logDirs by their directory ids
    record Identity(@Nullable Uuid clusterId, Map<Uuid, Path> logDirs) {}

    private DirectoryChecks() {}

    static Identity check(KafkaNode node, Findings findings) throws IOException {
        String cluster = null;
        var ids = new HashMap<Uuid, Path>();
        if (node.roles().isEmpty()) {
            zooKeeper("The settings have no process.roles, so they are not those of a KRaft node.", findings);
        }
        for (Path directory : node.directories()) {
            checkStopped(directory, findings);
            Properties meta = identity(node, directory, findings);
            if (meta == null) {
                continue;
            }
            String own = meta.getProperty("cluster.id", "");
            String nodeId = meta.getProperty("node.id", "");
            if (!nodeId.equals(node.id()) || (cluster != null && !cluster.equals(own))) {
                findings.block(
                        "foreign_directory",
                        directory + " belongs to node " + nodeId + " of cluster " + own + ", but this is node '"
                                + node.id() + "'" + (cluster == null ? "" : " of cluster " + cluster) + ".",
                        "Use the server.properties that Kafka ran with on this node.");
            }
            cluster = cluster == null ? own : cluster;
            Uuid id = uuid(meta.getProperty("directory.id", ""));
            if (id == null) {
                findings.block(
                        "old_kafka",
                        directory + " has no directory.id in its meta.properties.",
                        "Upgrade the cluster to Apache Kafka 3.9 or later first.");
            } else if (node.logDirs().contains(directory)) {
                ids.put(id, directory);
            }
        }
        return new Identity(cluster == null ? null : clusterId(cluster, findings), ids);
    }

    static void checkStopped(Path directory, Findings findings) throws IOException {
        if (isLocked(directory.resolve(".lock")) || isLocked(directory.resolve("__cluster_metadata/.lock"))) {
            findings.block("running", directory + " is in use by a running node.", "Stop the node first.");
        }
    }

    private static boolean isLocked(Path file) throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        try (var channel = FileChannel.open(file)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException _) {
            return true;
        }
    }

    private static @Nullable Properties identity(KafkaNode node, Path directory, Findings findings) throws IOException {
        Path file = directory.resolve("meta.properties");
        if (!Files.exists(file)) {
            // A controller needs no log.dirs beside its metadata.log.dir.
            if (!node.isController() || node.isBroker() || directory.equals(node.metadataLogDir())) {
                findings.block(
                        "not_kafka",
                        directory + " is not a data directory of Kafka: it has no meta.properties.",
                        "Mount the disk, or set log.dirs and metadata.log.dir to the directories that Kafka used.");
            }
            return null;
        }
        if (!Files.isWritable(directory)) {
            findings.block(
                    "read_only", directory + " is not writable.", "Run the command as the user that runs the node.");
        }
        var meta = new Properties();
        try (var in = Files.newInputStream(file)) {
            meta.load(in);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is corrupt: " + e.getMessage(), e);
        }
        if (meta.getProperty("version", "0").equals("0")) {
            zooKeeper(directory + " belongs to a broker in ZooKeeper mode.", findings);
            return null;
        }
        return meta;
    }

    private static void zooKeeper(String problem, Findings findings) {
        findings.block(
                "zookeeper",
                problem,
                "Migrate the cluster to KRaft with Apache Kafka 3.9 first, or copy it with MirrorMaker 2.");
    }

    private static @Nullable Uuid clusterId(String text, Findings findings) {
        Uuid id = uuid(text);
        if (id == null || id.equals(Uuid.ZERO)) {
            findings.block(
                    "cluster_id",
                    "The cluster id '" + text + "' is not a UUID of 22 characters.",
                    "Stop Kafka and set cluster.id in every meta.properties of all nodes to one id from"
                            + " 'kafka-storage.sh random-uuid'.");
            return null;
        }
        if (!id.toString().equals(text)) {
            findings.warn(
                    "cluster_id",
                    "Moldau reports the cluster id " + text + " in its canonical spelling, " + id + ".",
                    "Update tools that compare the id as text.");
        }
        return id;
    }

    private static @Nullable Uuid uuid(String text) {
        try {
            return Uuid.fromString(text);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
