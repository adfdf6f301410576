package io.moldau.broker.controller;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.metadata.MetadataQuorumConfig;
import io.moldau.metadata.quorum.StrictFiles;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.AdmissionSettings;
import io.moldau.metadata.quorum.admission.AdoptedMetadata;
import io.moldau.metadata.quorum.admission.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a node's settings and log directories say about its controller's right to found a cluster.
public final class AdmissionSetup {

    /// Longer than the longest pause between a broker's requests for metadata.
    private static final long LISTEN_MS = 1500;

    private static final Pattern PARTITION = Pattern.compile(".+-\\d+");

    private AdmissionSetup() {}

    /// @param directory of the metadata log
    public static AdmissionSettings of(
            NodeConfig config,
            ControllerSeeds seeds,
            Path directory,
            MetadataQuorumConfig.@Nullable Address address,
            List<Voter> voters)
            throws IOException {
        // The usual single node starts at once: its own log directories are the ones that would remember a cluster.
        boolean standalone = config.isBroker()
                && voters.size() <= 1
                && config.bootstrapServers().isEmpty();
        return new AdmissionSettings(
                config.nodeId(),
                directory,
                address == null ? null : new PeerAddress(address.host(), address.port()),
                voters,
                seeds.bootstrap().stream()
                        .map(server -> new PeerAddress(server.host(), server.port()))
                        .toList(),
                // Of a dynamic quorum that was adopted, the controller with the newest metadata is the founder.
                !voters.isEmpty()
                        || seeds.isFirstBootstrapServer()
                        || StrictFiles.exists(directory.resolveSibling(AdoptedMetadata.FILE_NAME)),
                standalone ? 0 : LISTEN_MS,
                evidence(config.logDirs()));
    }

    /// Why the log directories show that a cluster has existed, or may have; empty if they do not.
    private static String evidence(List<Path> logDirs) {
        String doubt = "";
        for (Path logDir : logDirs) {
            try {
                if (!StrictFiles.isDirectory(logDir)) {
                    continue;
                }
                if (holdsPartitions(logDir)) {
                    return "its log directory " + logDir + " holds partitions";
                }
                if (StrictFiles.exists(logDir.resolve(PositionFile.NAME))) {
                    return "its log directory " + logDir + " has seen the metadata of a cluster";
                }
            } catch (IOException | UncheckedIOException e) {
                // It is taken offline later, and must not stop a controller that has its log.
                doubt = "its log directory " + logDir + " cannot be read and may hold partitions (" + e.getMessage()
                        + "). If the cluster is new, repair that directory or remove it from log.dirs, and restart that node";
            }
        }
        return doubt;
    }

    private static boolean holdsPartitions(Path logDir) throws IOException {
        try (Stream<Path> entries = Files.list(logDir)) {
            for (Path entry : entries.toList()) {
                if (PARTITION.matcher(String.valueOf(entry.getFileName())).matches()
                        && StrictFiles.isDirectory(entry)) {
                    return true;
                }
            }
            return false;
        }
    }
}
