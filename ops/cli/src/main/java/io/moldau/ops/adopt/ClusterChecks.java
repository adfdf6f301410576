package io.moldau.ops.adopt;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.metadata.controller.op.CreateTopics;
import io.moldau.metadata.image.FeaturesImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataWeight;
import io.moldau.metadata.image.VersionRange;
import io.moldau.ops.report.Words;
import java.util.List;
import java.util.Set;

/// Checks that a node with these settings can run the adopted cluster. Pure.
final class ClusterChecks {

    private ClusterChecks() {}

    static void features(MetadataImage image, Findings findings) {
        if (image.features().level(FeaturesImage.METADATA_VERSION) == 0) {
            findings.block(
                    "no_metadata",
                    "Kafka's metadata log is empty: this node has never been part of a running cluster.",
                    "Start it once with Kafka, or start Moldau on empty directories.");
        }
        image.features().finalizedLevels().forEach((name, level) -> {
            VersionRange supported = BrokerSettings.FEATURES.get(name);
            if (supported == null || level > supported.max()) {
                findings.block(
                        "feature",
                        "The cluster has finalized level " + level + " of " + name + ", which Moldau does not support.",
                        "Downgrade the feature with kafka-features.sh, or use MirrorMaker 2.");
            }
        });
    }

    static void topics(MetadataImage image, Findings findings) {
        if (image.topics().topic(CreateTopics.JOURNAL_NAME) != null) {
            findings.block(
                    "topic_name",
                    "The name of topic " + CreateTopics.JOURNAL_NAME + " is reserved for Moldau's own files.",
                    "Copy the topic to one with another name and delete it.");
        }
    }

    static void heap(MetadataImage image, int nodeId, long heapBytes, Findings findings) {
        long needed = MetadataWeight.of(image).bytesOf(nodeId);
        long enough = heapBytes;
        while (new MemoryBudget(enough, enough).share(MemoryUse.PARTITIONS).limit() < needed) {
            enough *= 2;
        }
        if (enough > heapBytes) {
            findings.block(
                    "heap",
                    "A heap of " + Words.bytes(heapBytes) + " is too small for this node's partitions and metadata.",
                    "Set MOLDAU_HEAP=" + Math.ceilDiv(enough, 1 << 20) + "m or more, for this command and the node.");
        }
    }

    /// @param voters of Kafka's quorum
    static void quorum(NodeConfig config, List<Integer> voters, Findings findings) {
        List<Integer> listed =
                config.voters().stream().map(NodeConfig.Voter::id).toList();
        if (!listed.isEmpty() && !Set.copyOf(listed).equals(Set.copyOf(voters))) {
            findings.block(
                    "voters",
                    "controller.quorum.voters lists " + listed + ", but Kafka's voters are " + voters + ".",
                    "List the voters that Kafka ran with: they have to compare their metadata.");
        } else if (listed.isEmpty()
                && config.isController()
                && Math.max(1, config.bootstrapServers().size()) < voters.size()) {
            findings.block(
                    "voters",
                    "Kafka's voters are " + voters + ", but controller.quorum.bootstrap.servers lists fewer.",
                    "List every controller there: they have to compare their metadata.");
        }
    }

    static void security(NodeConfig config, MetadataImage image, Findings findings) {
        if (!image.security().acls().entries().isEmpty() && !config.hasAuthorizer()) {
            findings.warn(
                    "acls_not_enforced",
                    "The cluster has ACLs, but this node has no authorizer and will not enforce them.",
                    "Set authorizer.class.name.");
        }
        if (!image.security().delegationTokens().tokens().isEmpty()
                && !config.texts().containsKey("delegation.token.secret.key")) {
            findings.warn(
                    "tokens_without_key",
                    "The cluster has delegation tokens, but this node has no key to verify them.",
                    "Set delegation.token.secret.key to the value that Kafka had.");
        }
    }
}
