package io.moldau.metadata.controller.op;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.ReplicaReports;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.partition.ReportedLogs;
import java.util.Map;

/// The settings that decide about elections: a topic's own, else the cluster's, else the controller's.
final class TopicRules {

    static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
    static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";
    static final String DURABILITY = "moldau.durability";
    private static final String FLUSHED = "flushed";

    private final MetadataImage image;
    private final PartitionRules ofCluster;
    private final boolean clusterFlushes;

    /// For changes that leave elections by reported logs to the next heartbeat.
    TopicRules(MetadataImage image, ControllerSettings settings) {
        this(image, settings, new ReplicaReports());
    }

    /// The same, with preferred elections.
    TopicRules(MetadataImage image, ControllerSettings settings, DisconnectedFollowers disconnected) {
        this(image, settings, new ReplicaReports(), disconnected);
    }

    TopicRules(MetadataImage image, ControllerSettings settings, ReplicaReports reports) {
        this(image, settings, reports, DisconnectedFollowers.NONE);
    }

    TopicRules(
            MetadataImage image,
            ControllerSettings settings,
            ReplicaReports reports,
            DisconnectedFollowers disconnected) {
        this.image = image;
        this.ofCluster = overridden(
                new PartitionRules(
                        image.features().hasEligibleLeaderReplicas(),
                        settings.minInsyncReplicas(),
                        settings.uncleanLeaderElection(),
                        new KnownDirectories(image.cluster(), image.backups().isRestoring(), disconnected),
                        // A restore fills the logs at different speeds, so a short one proves no loss.
                        (topicId, partitionId, partition) -> image.backups().isRestoring()
                                ? ReportedLogs.NONE
                                : reports.of(image, topicId, partitionId, partition, isFlushed(topicId)),
                        image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_10)),
                image.configs().overrides(ConfigResource.brokerDefault()));
        this.clusterFlushes =
                flushes(image.configs().overrides(ConfigResource.brokerDefault()), settings.flushedDurability());
    }

    /// @param restoring no replica may lead yet
    private record KnownDirectories(ClusterImage cluster, boolean restoring, DisconnectedFollowers disconnected)
            implements PartitionRules.Directories {

        @Override
        public boolean isOnline(int brokerId, Uuid directory) {
            return !restoring && cluster.hasOnlineDirectory(brokerId, directory);
        }

        @Override
        public boolean hasRoom(int brokerId, Uuid directory) {
            return cluster.hasRoom(brokerId, directory);
        }

        @Override
        public boolean shouldLead(int brokerId) {
            return cluster.mode(brokerId).shouldLead();
        }

        @Override
        public boolean reaches(int follower, int leader) {
            return !disconnected.includes(follower, leader);
        }
    }

    /// Whether replicas of the topic are known to have on disk what they have acknowledged.
    boolean isFlushed(String topic) {
        return isFlushed(image.configs().overrides(ConfigResource.topic(topic)));
    }

    boolean isFlushed(Map<String, String> overrides) {
        return flushes(overrides, clusterFlushes);
    }

    private boolean isFlushed(Uuid topicId) {
        TopicImage topic = image.topics().topic(topicId);
        return topic != null && isFlushed(topic.name());
    }

    static boolean flushes(Map<String, String> overrides, boolean otherwise) {
        String durability = overrides.get(DURABILITY);
        return durability == null ? otherwise : durability.strip().equals(FLUSHED);
    }

    PartitionRules of(String topic) {
        return of(image.configs().overrides(ConfigResource.topic(topic)));
    }

    PartitionRules of(Map<String, String> overrides) {
        return overrides.isEmpty() ? ofCluster : overridden(ofCluster, overrides);
    }

    private PartitionRules overridden(PartitionRules rules, Map<String, String> overrides) {
        String minIsr = overrides.get(MIN_INSYNC_REPLICAS);
        String unclean = overrides.get(UNCLEAN_ELECTION);
        return new PartitionRules(
                rules.eligibleLeaders(),
                minIsr == null ? rules.minInsyncReplicas() : minIsr(minIsr, rules.minInsyncReplicas()),
                // After a recovery every ISR is empty, and the first replica to return would win.
                !image.isRecoveryUnfinished()
                        && (unclean == null ? rules.uncleanElection() : Boolean.parseBoolean(unclean.strip())),
                rules.directories(),
                rules.reports(),
                rules.storesUncleanEpoch());
    }

    /// Values are checked before they get into the log; one that is not a number may come from another release.
    private static int minIsr(String text, int otherwise) {
        try {
            return Math.max(1, Integer.parseInt(text.strip()));
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}
