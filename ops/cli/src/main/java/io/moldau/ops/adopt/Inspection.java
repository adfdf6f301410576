package io.moldau.ops.adopt;

import io.moldau.broker.config.KnownConfigValidator;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.AdoptionMark;
import io.moldau.common.Uuid;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.admission.AdoptedCopy;
import io.moldau.metadata.quorum.admission.AdoptedMetadata;
import io.moldau.ops.SettingsCheck;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a node of Kafka and runs every check on it. Changes nothing.
public final class Inspection {

    /// What would be adopted.
    ///
    /// @param replicas on this node
    public record Result(AdoptedMetadata metadata, AdoptionMark mark, int replicas) {}

    private final LogStorage storage;
    private final KafkaNode node;
    private final Findings findings;
    private final Consumer<String> progress;

    public Inspection(LogStorage storage, KafkaNode node, Findings findings, Consumer<String> progress) {
        this.storage = storage;
        this.node = node;
        this.findings = findings;
        this.progress = progress;
    }

    /// @param config null if Moldau refuses the settings
    /// @param settings what `moldau start` would say about them
    /// @param heapBytes of the node that will run here
    /// @return empty if the metadata cannot be read, which is then among the findings
    public Optional<Result> run(@Nullable NodeConfig config, SettingsCheck settings, long heapBytes)
            throws IOException {
        settings.errors().forEach(error -> findings.block("setting", error, ""));
        settings.warnings().forEach(warning -> findings.warn("setting", warning, ""));
        DirectoryChecks.Identity identity = DirectoryChecks.check(node, findings);
        Uuid clusterId = identity.clusterId();
        if (clusterId == null || !hasKraftLog()) {
            return Optional.empty();
        }
        // Taken first: whatever Kafka writes from now on invalidates the adoption.
        long fingerprint = AdoptionMark.fingerprint(storage, node.kraftLog());
        var replay = new KraftReplay(clusterId, findings);
        KraftLog.End end;
        try {
            end = new KraftLog(node.kraftLog(), replay, findings, progress).read();
        } catch (IOException e) {
            findings.block(
                    "corrupt_metadata",
                    "Kafka's metadata log cannot be read: " + e.getMessage() + ".",
                    "Repair it with Kafka, which copies the log from the other controllers, or restore it from a"
                            + " backup. Then adopt every node again.");
            return Optional.empty();
        }
        var validator = new KnownConfigValidator(config == null ? NodeConfig.fromProperties(Map.of()) : config);
        MetadataImage image = StoredSettingChecks.check(replay.finish(end.offset()), validator, findings);
        int nodeId = node.id().matches("\\d{1,9}") ? Integer.parseInt(node.id()) : -1;
        ClusterChecks.features(image, findings);
        ClusterChecks.topics(image, findings);
        ClusterChecks.heap(image, nodeId, heapBytes, findings);
        List<Integer> voters = end.voters();
        if (config != null) {
            voters = voters.isEmpty() ? configuredVoters(config) : voters;
            ClusterChecks.quorum(config, voters, findings);
            ClusterChecks.security(config, image, findings);
        }
        int replicas = node.isBroker() ? ReplicaChecks.check(nodeId, identity.logDirs(), image, findings, progress) : 0;
        return Optional.of(new Result(
                new AdoptedMetadata(new AdoptedCopy(clusterId, end.epoch(), end.offset(), voters), image),
                // A snapshot does not say where its last change was, but all of it is committed.
                new AdoptionMark(fingerprint, Math.max(replay.lastChangeOffset(), end.snapshotOffset() - 1)),
                replicas));
    }

    private List<Integer> configuredVoters(NodeConfig config) {
        if (config.voters().isEmpty() && config.isController()) {
            findings.block(
                    "voters",
                    "Neither Kafka's files nor the settings name the voters.",
                    "Set controller.quorum.voters as it was for Kafka.");
        }
        return config.voters().stream().map(NodeConfig.Voter::id).toList();
    }

    private boolean hasKraftLog() {
        if (!storage.isDirectory(node.kraftLog())) {
            findings.block(
                    "no_metadata",
                    "Kafka's metadata log " + node.kraftLog() + " does not exist.",
                    "Set log.dirs and metadata.log.dir as they were for Kafka. A directory that Kafka has only"
                            + " formatted, or that is Moldau's, needs no adoption.");
            return false;
        }
        return true;
    }
}
